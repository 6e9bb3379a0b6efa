package v1alpha1

import (
	"fmt"
	"regexp"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// PeriodicList returns the periodic entries, or nil. The field is a pointer so that specs stay comparable.
func (s *ProducerSpec) PeriodicList() []PeriodicEntry { return orZero(s.Periodic) }

// PeriodicEntry makes a job at each time of a schedule. Its JSON is also what PUT /v1/periodic/{name} takes.
//
// +kubebuilder:validation:XValidation:rule="has(self.cron) != has(self.every)",message="set exactly one of cron and every, such as cron: '0 2 * * *' or every: 15s"
// +kubebuilder:validation:XValidation:rule="!has(self.timeZone) || !has(self.every)",message="timeZone is only for cron, because every follows real time"
// +kubebuilder:validation:XValidation:rule="(has(dyn(self).json) ? 1 : 0) + (has(self.text) ? 1 : 0) + (has(self.base64) ? 1 : 0) <= 1",message="set at most one of json, text and base64"
type PeriodicEntry struct {
	// Name of the entry, such as `digest`. The id of a run is this name and its due time, such as `digest@2027-03-01T01:00:00Z`.
	// +required
	// +kubebuilder:validation:MaxLength=100
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-zA-Z0-9][-a-zA-Z0-9._:]*$')",message="the name of an entry must be letters, digits, dashes, dots, colons or underscores, and begin with a letter or digit, such as digest"
	Name string `json:"name"`

	// The due times as a cron expression of five fields, such as `"0 2 * * *"`, or as a name such as `"@daily"`. Set either cron or every.
	// +optional
	Cron *string `json:"cron,omitempty"`

	// IANA time zone of cron, such as `Europe/Berlin`. Defaults to UTC.
	// +optional
	TimeZone *string `json:"timeZone,omitempty"`

	// Time between two runs, such as `15s`, `6h` or `7d`. A day is 24 hours. The first run is due that long after the entry was added.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([1-9][0-9]?|[12][0-9]{2}|3[0-5][0-9]|36[0-6])d$') || self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('8784h')",message="every must be a duration between 1s and 8784h, such as 15s, or whole days up to 366d"
	Every *metav1.Duration `json:"every,omitempty"`

	// The header `kind` of each run, which selects its handler and its lane.
	// +optional
	Kind string `json:"kind,omitempty"`

	// The payload as any JSON value, such as `{full: false}`. Set at most one of json, text and base64. Without them, the
	// payload is empty. It may have 64 KiB together with the headers. Put a text in quotes if YAML would take it for
	// something else, such as NO, on or 01234. A patch by kubectl removes the fields that are null.
	// +optional
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	JSON *runtime.RawExtension `json:"json,omitempty"`

	// The payload as a string.
	// +optional
	Text *string `json:"text,omitempty"`

	// The payload in base64.
	// +optional
	Base64 *string `json:"base64,omitempty"`

	// Media type of the payload. Defaults to `application/json` for json, and to `text/plain` for text.
	// +optional
	ContentType string `json:"contentType,omitempty"`

	// Headers for the handler, such as `{language: en}`.
	// +optional
	Header map[string]string `json:"header,omitempty"`

	// A run no longer starts this long after its due time, such as `30m`. A running one goes on. Defaults to no limit.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('8784h')",message="startBy must be a duration between 1s and 8784h, such as 30m"
	StartBy *metav1.Duration `json:"startBy,omitempty"`

	// A run is canceled this long after its due time unless it has ended, such as `30m`. Defaults to no deadline.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('8784h')",message="deadline must be a duration between 1s and 8784h, such as 30m"
	Deadline *metav1.Duration `json:"deadline,omitempty"`

	// Priority of each run: `high`, `normal` or `low`. Defaults to normal.
	// +optional
	Priority string `json:"priority,omitempty"`

	// Group of each run, such as a tenant's name.
	// +optional
	Group string `json:"group,omitempty"`

	// Lane of each run. Defaults to the lane that takes its kind.
	// +optional
	Lane string `json:"lane,omitempty"`

	// Tag of each run.
	// +optional
	Tag string `json:"tag,omitempty"`

	// A tag. Each run waits until no job with that tag is unfinished.
	// +optional
	After string `json:"after,omitempty"`

	// Maximum number of attempts of a run. Defaults to that of its lane.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000",message="maxAttempts must be between 1 and 1000"
	MaxAttempts *int32 `json:"maxAttempts,omitempty"`

	// Time limit of one attempt, such as `30s` or `2h`. Defaults to the jobTimeout of its lane.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('168h')",message="timeout must be a duration between 1s and 168h, such as 30s or 2h"
	Timeout *metav1.Duration `json:"timeout,omitempty"`
}

var wholeDays = regexp.MustCompile(`^([1-9][0-9]{0,2})d$`)

// UnmarshalJSON implements json.Unmarshaler. It also takes whole days in every, which metav1.Duration does not.
func (e *PeriodicEntry) UnmarshalJSON(data []byte) error {
	type plain PeriodicEntry
	entry := struct {
		*plain
		Every *string `json:"every"`
	}{plain: (*plain)(e)}
	if err := utiljson.Unmarshal(data, &entry); err != nil || entry.Every == nil {
		return err
	}
	text := *entry.Every
	if days := wholeDays.FindStringSubmatch(text); days != nil {
		n, _ := strconv.Atoi(days[1]) // it has only digits
		text = fmt.Sprint(24*n, "h")
	}
	every, err := time.ParseDuration(text)
	e.Every = &metav1.Duration{Duration: every}
	return err
}

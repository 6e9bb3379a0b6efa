package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// LaneList returns the lanes, or nil. The field is a pointer so that specs stay comparable.
func (s *ProducerSpec) LaneList() []Lane { return orZero(s.Lanes) }

// PausedLaneList returns the names of the paused lanes, or nil.
func (s *ProducerSpec) PausedLaneList() []string { return orZero(s.PausedLanes) }

// Lane is a part of a Producer's jobs with its own backlog, circuit breaker and limits.
type Lane struct {
	// Name of the lane, such as `mails`: letters, digits, dashes, dots or underscores. List the lane `default` only to
	// give it settings.
	// +required
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-zA-Z0-9][-a-zA-Z0-9._]*$')",message="the name of a lane must be letters, digits, dashes, dots or underscores, and begin with a letter or digit, such as mails"
	Name string `json:"name"`

	// The kinds of job that the lane takes, such as `[ocr, "shop.thumbnails.*"]`. A job's kind is its header `kind`, and
	// `*` stands for any text. Without kinds, the lane has only the jobs that name it.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=200
	Kinds []string `json:"kinds,omitempty"`

	// Further names by which jobs and pools choose the lane, such as its name before a rename, or a Django queue.
	// No pool follows an alias of the lane `default`, and pausedLanes needs the lane's own name.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:Pattern=`^[a-zA-Z0-9][-a-zA-Z0-9._]*$`
	Aliases []string `json:"aliases,omitempty"`

	// Whether the lane's jobs wait while no pool names it. With `false`, the pools without lanes get them then. If
	// unset, a lane is dedicated from the moment when a pool has named it.
	// +optional
	Dedicated *bool `json:"dedicated,omitempty"`

	// Maximum number of the lane's jobs that run at once, across all workers. Defaults to no limit.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000000",message="concurrency must be between 1 and 1000000; leave it out for no limit"
	Concurrency *int32 `json:"concurrency,omitempty"`

	// Limits how many of the lane's jobs start in an interval, which defaults to `1s`. The lanes without this field share delivery.rateLimit.
	// +optional
	RateLimit *RateLimit `json:"rateLimit,omitempty"`

	// Maximum number of attempts of a job. Defaults to delivery.maxAttempts.
	// +optional
	// +kubebuilder:validation:XValidation:rule="self >= 1 && self <= 1000",message="maxAttempts must be between 1 and 1000"
	MaxAttempts *int32 `json:"maxAttempts,omitempty"`

	// Delay before a failed job is retried. Defaults to delivery.backoff.
	// +optional
	Backoff *LaneBackoff `json:"backoff,omitempty"`

	// Time limit of one attempt, such as `30s` or `2h`. Defaults to delivery.jobTimeout.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('168h')",message="jobTimeout must be a duration between 1s and 168h, such as 30s or 2h"
	JobTimeout *metav1.Duration `json:"jobTimeout,omitempty"`
}

// DedicatedLane is a lane that only a pool which names it may serve.
type DedicatedLane struct {
	// Name of the lane.
	// +required
	Name string `json:"name"`

	// The pools that named it last.
	// +optional
	// +listType=atomic
	Pools []string `json:"pools,omitempty"`
}

// LaneBackoff is a lane's delay that doubles from Initial up to Max.
//
// +kubebuilder:validation:XValidation:rule="!has(self.initial) || !has(self.max) || !self.initial.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') || !self.max.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') || duration(self.initial) <= duration(self.max)",message="backoff.max must not be less than backoff.initial"
type LaneBackoff struct {
	// Delay after the first failed attempt, such as `10s`. Defaults to delivery.backoff.initial, or to max if that is shorter.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1ms') && duration(self) <= duration('24h')",message="backoff.initial must be a duration between 1ms and 24h, such as 1s"
	Initial *metav1.Duration `json:"initial,omitempty"`

	// Maximum delay, such as `1h`. Defaults to delivery.backoff.max, or to initial if that is longer.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ms|s|m|h))+$') && duration(self) >= duration('1ms') && duration(self) <= duration('24h')",message="backoff.max must be a duration between 1ms and 24h, such as 1m"
	Max *metav1.Duration `json:"max,omitempty"`
}

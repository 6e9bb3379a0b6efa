// Package joboption reads and writes job.Options: as the texts that clients send, and as the bytes that queues store.
package joboption

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/workpull/operator/job"
)

// Option describes one field of job.Options.
type Option struct {
	// Field is the name in a batch line, and Header the name in a request.
	Field, Header string
	// Wanted describes the valid values.
	Wanted string

	set func(o *job.Options, text string) bool
	get func(o job.Options) fmt.Stringer
}

// All lists the options.
func All() []Option { return []Option{Timeout()} }

// Timeout describes job.Options.Timeout.
func Timeout() Option {
	return Option{
		Field: "timeout", Header: "Workpull-Timeout", Wanted: "a duration from 1s to 168h with its unit, such as 30s, 5m or 1h30m",
		set: func(o *job.Options, text string) bool {
			return o.Timeout.UnmarshalText([]byte(text)) == nil && o.Timeout >= job.Duration(job.MinTimeout) && o.Timeout <= job.Duration(job.MaxTimeout)
		},
		get: func(o job.Options) fmt.Stringer { return o.Timeout },
	}
}

// IsBatchField reports whether a line of POST /v1/batch may have a field.
func IsBatchField(name string) bool {
	return slices.Contains([]string{"id", "json", "text", "base64", "contentType", "header"}, name) ||
		slices.ContainsFunc(All(), func(o Option) bool { return o.Field == name })
}

// Parse returns the options with this one set from a text, and reports whether the text is valid.
// It ignores white space around the text.
func (p Option) Parse(o job.Options, text string) (job.Options, bool) {
	ok := p.set(&o, strings.TrimSpace(text))
	return o, ok
}

// Text returns the text that Parse takes, or "" if the option is not set.
func (p Option) Text(o job.Options) string {
	if p.get(o) == p.get(job.Options{}) {
		return ""
	}
	return p.get(o).String()
}

// Check refuses a value that is out of range.
func Check(o job.Options) error {
	for _, option := range All() {
		text := option.Text(o)
		if _, ok := option.Parse(o, text); text != "" && !ok {
			return fmt.Errorf("%s is %s, wanted %s", option.Field, text, option.Wanted)
		}
	}
	return nil
}

// Encode returns the form that a queue stores.
func Encode(o job.Options) ([]byte, error) { return json.Marshal(o) }

// Decode returns the options from a result of Encode. It refuses an option of a later release,
// because a job must not run without it.
func Decode(data []byte) (job.Options, error) {
	var o job.Options
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&o); err != nil {
		return job.Options{}, fmt.Errorf("decode the options %.200q, which may need a later release: %w", data, err)
	}
	return o, nil
}

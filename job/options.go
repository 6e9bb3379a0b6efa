package job

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Bounds of a time-out.
const (
	MinTimeout = time.Second
	MaxTimeout = 168 * time.Hour
)

// Options change how one job is run. A zero field leaves the choice to the producer. The JSON names
// are those of a batch line.
type Options struct {
	// Timeout bounds one attempt, from the start of the handler.
	Timeout Duration `json:"timeout,omitzero"`
}

// Option describes one field of Options as a client writes it.
type Option struct {
	// Field is the name in a batch line, and Header the name in a request.
	Field, Header string
	// Wanted describes the valid values.
	Wanted string

	set func(o *Options, text string) bool
	get func(o Options) fmt.Stringer
}

// AllOptions lists the options.
func AllOptions() []Option { return []Option{TimeoutOption()} }

// IsBatchField reports whether a line of POST /v1/batch may have a field.
func IsBatchField(name string) bool {
	return slices.Contains([]string{"id", "json", "text", "base64", "contentType", "header"}, name) ||
		slices.ContainsFunc(AllOptions(), func(o Option) bool { return o.Field == name })
}

// TimeoutOption describes Options.Timeout.
func TimeoutOption() Option {
	return Option{
		Field: "timeout", Header: "Workpull-Timeout", Wanted: "a duration from 1s to 168h with its unit, such as 30s, 5m or 1h30m",
		set: func(o *Options, text string) bool {
			return o.Timeout.UnmarshalText([]byte(text)) == nil && o.validTimeout()
		},
		get: func(o Options) fmt.Stringer { return o.Timeout },
	}
}

func (o *Options) validTimeout() bool {
	return o.Timeout >= Duration(MinTimeout) && o.Timeout <= Duration(MaxTimeout)
}

// Set sets the option from a text, and reports whether the text is valid. It ignores white space
// around the text. An invalid text changes nothing.
func (p Option) Set(o *Options, text string) bool {
	changed := *o
	if !p.set(&changed, strings.TrimSpace(text)) {
		return false
	}
	*o = changed
	return true
}

// Text returns the text that Set takes, or "" if the option is not set.
func (p Option) Text(o Options) string {
	if p.get(o) == p.get(Options{}) {
		return ""
	}
	return p.get(o).String()
}

// Encode returns the form that a queue stores, or nil for the zero value. It refuses a value that is out of range.
func (o Options) Encode() ([]byte, error) {
	switch {
	case o == Options{}:
		return nil, nil
	case o.Timeout != 0 && !o.validTimeout():
		return nil, fmt.Errorf("the timeout is %s, wanted %s", o.Timeout, TimeoutOption().Wanted)
	}
	return json.Marshal(o)
}

// DecodeOptions returns the options from a result of Encode. It refuses an option of a later
// release, because a job must not run without it.
func DecodeOptions(data []byte) (Options, error) {
	var o Options
	if len(data) == 0 {
		return o, nil
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&o); err != nil {
		return Options{}, fmt.Errorf("decode the options %.200q, which may need a later release: %w", data, err)
	}
	return o, nil
}

// Duration is a time.Duration that is written as text, such as "90s" or "1h30m".
type Duration time.Duration

// String leaves out minutes and seconds that are zero.
func (d Duration) String() string {
	text := time.Duration(d).String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// MarshalText implements encoding.TextMarshaler.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler. It takes what time.ParseDuration takes.
func (d *Duration) UnmarshalText(text []byte) error {
	parsed, err := time.ParseDuration(string(text))
	if err == nil {
		*d = Duration(parsed)
	}
	return err
}

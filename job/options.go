package job

import (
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

// Package joboption reads and writes job.Options: as the texts that clients send, and as the bytes that queues store.
package joboption

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// Option describes one field of job.Options.
type Option struct {
	// Field is the name in a batch line, and Header the name in a request.
	Field, Header string
	// Wanted describes the valid values.
	Wanted string
	// Near are parts of the names that other job queues have for it, in lower case.
	Near []string

	set func(o job.Options, text string, now time.Time) (job.Options, bool)
	get func(o job.Options) string
}

// IsBatchField reports whether a line of POST /v1/batch may have a field.
func IsBatchField(name string) bool {
	return slices.Contains([]string{"id", "json", "text", "base64", "contentType", "header"}, name) ||
		slices.ContainsFunc(All(), func(o Option) bool { return o.Field == name })
}

// Parse returns the options with this one set from a text, and reports whether the text is valid.
// It ignores white space around the text. A time that is given as a duration counts from now.
func (p Option) Parse(o job.Options, text string, now time.Time) (job.Options, bool) {
	return p.set(o, strings.TrimSpace(text), now)
}

// Text returns the text that Parse takes, or "" if the option is not set.
func (p Option) Text(o job.Options) string { return p.get(o) }

// Normalize returns the options as Parse would give them. It refuses a value that is out of range, and a
// deadline or start-by time that is not after the run-at time.
func Normalize(o job.Options, now time.Time) (job.Options, error) {
	for i := range all {
		option := &all[i]
		text, ok := option.get(o), true
		if text != "" {
			o, ok = option.Parse(o, text, now)
		}
		if !ok {
			return o, fmt.Errorf("%s is %.64s, wanted %s", option.Field, text, option.Wanted)
		}
	}
	if o.Set = 0; o.Tag == "" {
		o.Parent = ""
	}
	if o.Source != "" && !ValidSource(o.Source) {
		return o, fmt.Errorf("source is %.64q, wanted %s", o.Source, WantedSource)
	}
	if len(o.Kind) > job.MaxKindBytes || strings.ContainsFunc(o.Kind, unprintable) {
		return o, fmt.Errorf("kind is %.64q, wanted at most %d bytes of printable UTF-8 text", o.Kind, job.MaxKindBytes)
	}
	return o, cmp.Or(CheckAfter(o, now), CheckDeadline(o, time.Time{}))
}

// CheckAfter refuses a job that would wait for itself. It also refuses a delay or a future time in place of a tag,
// because no job has that tag, and so the job would run at once.
func CheckAfter(o job.Options, now time.Time) error {
	if o.After == "" {
		return nil
	}
	if at, _ := parseTime(o.After, now); at.After(now) {
		return fmt.Errorf("after is %.64q, which is a time and no tag", o.After)
	}
	if o.After == o.Tag {
		return fmt.Errorf("the job has the tag %.64q that it waits for, so it would never run", o.Tag)
	}
	return nil
}

// WantedAfter is the advice for an error of CheckAfter.
const WantedAfter = "the tag of earlier jobs in after, or a time in runAt (the header Workpull-Run-At)"

// CheckDeadline refuses a deadline or a start-by time that leaves the job no time to start.
func CheckDeadline(o job.Options, now time.Time) error {
	switch at := o.Expires(); {
	case at.IsZero():
	case !at.After(now):
		return fmt.Errorf("the %s %s has passed: it is now %s", Expiry(o), formatTime(at), formatTime(now))
	case !at.After(o.RunAt):
		return fmt.Errorf("the %s %s is not after the run-at time %s", Expiry(o), formatTime(at), formatTime(o.RunAt))
	}
	return nil
}

// WantedDeadline is the advice for an error of CheckDeadline.
const WantedDeadline = "a time in the future and after the run-at time; a duration counts from now"

// Expiry names the option that job.Options.Expires returns.
func Expiry(o job.Options) string {
	if o.Expires().Equal(o.Deadline) {
		return "deadline"
	}
	return "start-by time"
}

// Encode returns the form that a queue stores. It is a JSON object, followed by the source.
func Encode(o job.Options) ([]byte, error) {
	if o == (job.Options{Source: o.Source}) { // as most messages are
		return []byte("{}" + o.Source), nil
	}
	if o == (job.Options{Source: o.Source, Kind: o.Kind}) && !strings.ContainsAny(o.Kind, `"\`) { // as most other jobs are
		return []byte(`{"kind":"` + o.Kind + `"}` + o.Source), nil
	}
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false) // with these escapes, the longest group and source would exceed a queue's limit
	err := encoder.Encode(o)
	return append(bytes.TrimSpace(text.Bytes()), o.Source...), err
}

// Decode returns the options from a result of Encode. It refuses an option of a later release,
// because a job must not run without it.
func Decode(data []byte) (job.Options, error) {
	var o job.Options
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&o); err != nil {
		return job.Options{}, fmt.Errorf("decode the options %.200q, which may need a later release: %w", data, err)
	}
	o.Source = string(bytes.TrimSpace(data[decoder.InputOffset():]))
	return o, nil
}

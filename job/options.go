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

const (
	// MaxAhead is how far in the future a run-at time, a start-by time or a deadline can be.
	MaxAhead = 366 * 24 * time.Hour
	// MaxAttempts is the highest value of Options.MaxAttempts.
	MaxAttempts = 1000
	// MaxGroupBytes is the greatest length of Options.Group.
	MaxGroupBytes = 128
	// MaxKeyBytes is the greatest length of Options.UniqueKey, Options.Tag and Options.After.
	MaxKeyBytes = 128
	// MaxKindBytes is the greatest length of Options.Kind.
	MaxKindBytes = 200
	// MaxSourceBytes is the greatest length of Options.Source.
	MaxSourceBytes = 300
)

// NoParent is the Options.Parent of a job that no handler submits.
const NoParent = "\x00"

// Options change how one job is run. A zero field leaves the choice to the producer. The JSON names
// are those of a batch line.
type Options struct {
	// Timeout bounds one attempt, from the start of the handler.
	Timeout Duration `json:"timeout,omitzero"`
	// RunAt is the earliest start, by the producer's clock. The job is Scheduled until then.
	RunAt time.Time `json:"runAt,omitzero"`
	// StartBy is the latest start of an attempt. A job that waits then, or would wait for a retry later, is dropped.
	// A running attempt goes on. It must be after RunAt.
	StartBy time.Time `json:"startBy,omitzero"`
	// Deadline is when the job is canceled, unless it has ended. It must be after RunAt.
	Deadline time.Time `json:"deadline,omitzero"`
	// MaxAttempts is the number of failed attempts after which the job is dead.
	MaxAttempts int `json:"maxAttempts,omitzero"`
	// Priority orders the waiting jobs. Empty is Normal.
	Priority Priority `json:"priority,omitzero"`
	// Group names a tenant, a customer or a host, in printable UTF-8. Groups take turns within each priority.
	Group string `json:"group,omitzero"`
	// Lane names the job's lane. Without it, the job's kind decides.
	Lane string `json:"lane,omitzero"`
	// UniqueKey names work that waits only once. Jobs with one key never run at the same time, and a further job
	// replaces the waiting one with its Kind, Group, Tag, Set and After.
	UniqueKey string `json:"uniqueKey,omitzero"`
	// Tag names a set of jobs, such as the rows of one import. Lists, counts and cancellations can select by it.
	Tag string `json:"tag,omitzero"`
	// After names a tag. The job waits until each job with that tag is confirmed, dropped or dead.
	After string `json:"after,omitzero"`
	// Set numbers the set of Tag to which the job belongs. The producer chooses it, and never uses a number again for
	// that tag. It is 0 for a job that v0.6.0 has accepted.
	Set uint64 `json:"set,omitzero"`
	// Parent is the id of the job whose handler submits this one, or NoParent. If that job has the same Tag, this one joins
	// its set. Empty means that the submitter does not know. It is not stored.
	Parent string `json:"-"`
	// Kind is the job's header "kind", which the producer copies here. Clients set the header.
	Kind string `json:"kind,omitzero"`
	// Source identifies the queue or table that the job came from, in printable UTF-8. The jobs of a source that
	// have no group take turns like one group, which has no limit of running jobs. Clients do not send it.
	Source string `json:"-"`
}

// Expires returns the earlier of StartBy and Deadline, from which on the job cannot start. It is zero without both.
func (o Options) Expires() time.Time {
	if o.StartBy.IsZero() || !o.Deadline.IsZero() && o.Deadline.Before(o.StartBy) {
		return o.Deadline
	}
	return o.StartBy
}

// Priority says which waiting jobs are dispatched first. One dispatch in ten takes a job of a lower priority.
type Priority string

// The priorities of a job.
const (
	High   Priority = "high"
	Normal Priority = "normal"
	Low    Priority = "low"
)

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

package job

import (
	"strings"
	"time"
)

// Limits of periodic entries.
const (
	// MinEvery is the shortest interval. The longest is MaxAhead.
	MinEvery = time.Second
	// MaxCronBytes is the greatest length of Schedule.Cron.
	MaxCronBytes = 256
	// MaxPeriodicBytes bounds the body and the headers of an entry's job together.
	MaxPeriodicBytes = 64 << 10
	// MaxPeriodic is the highest number of entries in a producer.
	MaxPeriodic = 100_000
)

// PeriodicKeyPrefix and the name of a periodic entry are the Options.UniqueKey of its runs.
const PeriodicKeyPrefix = "periodic:"

// WantedPeriodicName describes the names that ValidPeriodicName accepts.
const WantedPeriodicName = "1 to 100 letters, digits, dashes, dots, colons or underscores, beginning with a letter or digit"

// ValidPeriodicName reports whether a text can be the name of a periodic entry.
func ValidPeriodicName(name string) bool { return validName(name, "-._:", 100) }

func validName(name, marks string, maxBytes int) bool {
	for i, r := range name {
		if alphanumeric := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9'; !alphanumeric && (i == 0 || !strings.ContainsRune(marks, r)) {
			return false
		}
	}
	return name != "" && len(name) <= maxBytes
}

// RunID returns the id of the job that a periodic entry makes for a due time, such as digest@2027-03-01T01:00:00Z.
func RunID(name string, due time.Time) string { return name + "@" + due.UTC().Format(time.RFC3339Nano) }

// DueTime returns the due time in a result of RunID, and the zero time for any other id.
func DueTime(id string) time.Time {
	name, text, _ := strings.Cut(id, "@")
	if due, err := time.Parse(time.RFC3339Nano, text); err == nil && ValidPeriodicName(name) && strings.HasSuffix(text, "Z") {
		return due
	}
	return time.Time{}
}

// Schedule says when a periodic entry is due. It has either Cron or Every.
type Schedule struct {
	// Cron has five fields, or is a name such as @daily.
	Cron string `json:"cron,omitempty"`
	// TimeZone is the IANA name of the zone of Cron. Empty is UTC.
	TimeZone string `json:"timeZone,omitempty"`
	// Every is the time between two runs. The first is that long after the entry was made.
	Every Duration `json:"every,omitzero"`
}

// Periodic describes a periodic entry. It is the answer of GET /v1/periodic/{name}.
type Periodic struct {
	Name string `json:"name"`
	Schedule
	// Manifest is set for an entry of the Producer's spec.periodic. Clients cannot replace or remove it.
	Manifest bool `json:"manifest,omitempty"`
	// Kind is the kind of its runs, and Lane the lane that they are in.
	Kind string `json:"kind,omitempty"`
	Lane string `json:"lane"`
	// Next is the next due time. It is in the past while the producer cannot store that run.
	Next time.Time `json:"next,omitzero"`
	// Running and Waiting are the ids of its unfinished runs.
	Running string `json:"running,omitempty"`
	Waiting string `json:"waiting,omitempty"`
	// LastOutcome is zero until a run has failed or ended.
	LastOutcome RunOutcome `json:"lastOutcome,omitzero"`
	// LastSuccess is when a run was last confirmed.
	LastSuccess time.Time `json:"lastSuccess,omitzero"`
	// FailingSince is the first time since LastSuccess at which a run failed or expired, or was skipped without a good
	// reason. A good reason is an earlier run that has not yet taken twice as long as the last successful one.
	// It is also set while the entry has a Fault.
	FailingSince time.Time `json:"failingSince,omitzero"`
	// Skipped counts the runs that a later one has replaced before they started.
	Skipped uint64 `json:"skipped"`
	// Fault says why the entry does not run as it was written: it is invalid, or waits for a clock that was set back. An
	// invalid entry of the manifest that has never been valid has no Schedule.
	Fault string `json:"fault,omitempty"`
	// Warning says why Cron is probably due at other times than its author meant.
	Warning string `json:"warning,omitempty"`
}

// RunOutcome is what last happened to a run of a periodic entry.
type RunOutcome struct {
	ID string `json:"id"`
	// Outcome is one of the constants RunSucceeded to RunCanceled.
	Outcome string    `json:"outcome"`
	Time    time.Time `json:"time"`
	// Reason is at most 256 bytes of the error of a failed or dead run.
	Reason string `json:"reason,omitempty"`
}

// The values of RunOutcome.Outcome.
const (
	RunSucceeded = "succeeded"
	// RunFailed means that an attempt has failed. The run is retried, unless the next one replaces it.
	RunFailed   = "failed"
	RunDead     = "dead"
	RunExpired  = "expired"
	RunCanceled = "canceled"
)

// PeriodicPage is a part of the periodic entries, in the order of their names. It is the answer of GET /v1/periodic.
type PeriodicPage struct {
	Entries []Periodic `json:"entries"`
	// Next is the parameter after of the next page. It is empty in the last page.
	Next string `json:"next,omitempty"`
}

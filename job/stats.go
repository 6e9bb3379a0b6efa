package job

import (
	"fmt"
	"slices"
	"time"
)

// MaxStatsRows is the highest number of rows in Stats.
const MaxStatsRows = 10_000

// Grouping says which jobs share a row of Stats. The zero value gives one row for all.
type Grouping struct {
	// By has any of "kind", "lane" and "revision".
	By []string
	// Step divides the jobs by the times of their ends, into spans that begin at its multiples since 1970.
	Step time.Duration
}

// Validate returns a *FilterError if jobs cannot be grouped in this way.
func (g Grouping) Validate() error {
	for i, name := range g.By {
		if name != "kind" && name != "lane" && name != "revision" || slices.Index(g.By, name) < i {
			return &FilterError{fmt.Sprintf("jobs cannot be grouped by %.64q", g.By), "kind, lane or revision, each at most once"}
		}
	}
	if g.Step < 0 || g.Step%time.Second != 0 {
		return &FilterError{fmt.Sprintf("the step is %s", g.Step), "a number of whole seconds, minutes or hours, such as 1h"}
	}
	return nil
}

// Stats sums up finished jobs. It is the answer of GET /v1/stats.
type Stats struct {
	// Rows are ordered by time, kind, lane and revision.
	Rows []StatsRow `json:"rows"`
	// Since is the time before which ended jobs are missing. It is later than the history's beginning if the request ran out of time.
	Since time.Time `json:"since,omitzero"`
}

// StatsRow sums up the finished jobs that have the same values in the fields of a Grouping.
type StatsRow struct {
	// These are empty if the jobs are not grouped by them, or have no such value.
	Time     time.Time `json:"time,omitzero"`
	Kind     string    `json:"kind,omitempty"`
	Lane     string    `json:"lane,omitempty"`
	Revision string    `json:"revision,omitempty"`

	Confirmed int `json:"confirmed"`
	Dropped   int `json:"dropped"`
	// Failures counts the failed attempts of these jobs. Each counts for the revision under which it failed.
	Failures int `json:"failures"`
	// Waiting has the times of Info.Waited, and Running those of Info.Ran. Each is nil if no job has such a time.
	Waiting *Percentiles `json:"waitingSeconds,omitempty"`
	Running *Percentiles `json:"runningSeconds,omitempty"`
}

// Percentiles are the median and the 95th percentile of some times, in seconds. Their error is below a tenth, or a tenth of a millisecond.
type Percentiles struct {
	P50 float64 `json:"p50"`
	P95 float64 `json:"p95"`
}

// Waited returns how long a finished job's last attempt has waited since it was due. It reports whether that is known.
func (j *Info) Waited() (time.Duration, bool) {
	ready := j.Due
	if ready.IsZero() && j.Attempt == 1 && j.Interruptions == 0 {
		if ready = j.Accepted; j.RunAt.After(ready) {
			ready = j.RunAt
		}
	}
	return max(0, j.Started.Sub(ready)), !j.Started.IsZero() && !ready.IsZero() && !j.Due.After(j.Started) && !j.RunAt.After(j.Confirmed)
}

// Ran returns the time that the successful attempt of a confirmed job took. It reports whether that is known.
func (j *Info) Ran() (time.Duration, bool) {
	return max(0, j.Confirmed.Sub(j.Started)), j.State == Confirmed && !j.Started.IsZero()
}

package job

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// DefaultLimit and MaxLimit are the default and the highest number of jobs in a Page.
const (
	DefaultLimit = 100
	MaxLimit     = 1000
)

// FilterError says what is wrong with a Filter.
type FilterError struct{ Problem, Wanted string }

func (e *FilterError) Error() string { return e.Problem + "; wanted " + e.Wanted }

// Filter selects jobs. A job must match every field that is set.
type Filter struct {
	// State is any state. Without one, the filter selects no finished job.
	State State
	// Prefix is the beginning of the id.
	Prefix string
	// Group is the whole of Options.Group.
	Group string
	// Kind is the whole of Options.Kind.
	Kind string
	// Lane is the lane that the job is in.
	Lane string
	// Tag is the whole of Options.Tag.
	Tag string
	// Join is only for outcomes. It is the id of the join whose sets are read.
	Join string
	// Reason is a part of Info.Reason, as it is stored or as a list shows it. A space or " | " can stand for a line break.
	// Upper and lower case differ.
	Reason string
	// Pattern is the whole result of Info.Pattern. It may have " | " for all line breaks of the reason.
	Pattern string
	// Until leaves out the jobs whose last failure is later.
	Until time.Time

	// After is the Next of the page before, which had the same selection.
	After string
	// Limit is the highest number of jobs or reasons in the answer. 0 means DefaultLimit.
	Limit int
}

// Validate returns a *FilterError if no list can have this filter.
func (f *Filter) Validate() error {
	switch f.State {
	case "", Delayed, Dead:
	case Scheduled, Waiting, Running, Confirmed, Dropped:
		if f.Reason != "" || f.Pattern != "" {
			return &FilterError{fmt.Sprintf("a %s job has no reason", f.State), "the state delayed or dead with a reason or a pattern"}
		}
		if f.State.Finished() && !f.Until.IsZero() {
			return &FilterError{fmt.Sprintf("a %s job has no time of failure", f.State), "no until with this state"}
		}
	default:
		return &FilterError{fmt.Sprintf("the state %.64q is unknown", f.State), "scheduled, waiting, running, delayed, dead, confirmed or dropped"}
	}
	if f.Limit < 0 || f.Limit > MaxLimit {
		return &FilterError{fmt.Sprintf("the limit is %d", f.Limit), fmt.Sprintf("1 to %d", MaxLimit)}
	}
	return nil
}

// Matches reports whether the filter selects a job.
func (f *Filter) Matches(j *Info) bool {
	return (f.State == "" || j.State == f.State) && strings.HasPrefix(j.ID, f.Prefix) && (f.Group == "" || j.Group == f.Group) &&
		(f.Tag == "" || j.Tag == f.Tag) && (f.Kind == "" || j.Kind == f.Kind) && (f.Lane == "" || cmp.Or(j.Lane, DefaultLane) == f.Lane) &&
		reasonHas(j.Reason, f.Reason) && (f.Pattern == "" || j.hasPattern(f.Pattern)) &&
		(f.Until.IsZero() || !j.LastFailure().After(f.Until))
}

// Page is a part of a list. It is the answer of GET /v1/jobs.
type Page struct {
	// Jobs are in the order in which they were accepted. Finished jobs are in the reverse order of their ends.
	// A page can be empty and still have a Next.
	Jobs []Info `json:"jobs"`
	// Next is the Filter.After of the next page. It is empty in the last page.
	Next string `json:"next,omitempty"`
	// Since is set in a list of finished jobs from the history, which lacks those that ended before it.
	Since time.Time `json:"since,omitzero"`
}

// Changes is the answer of POST /v1/redrive and POST /v1/cancel.
type Changes struct {
	// Changed counts the jobs that the request has redriven or canceled.
	Changed int `json:"changed"`
	// Next is the Filter.After of the next request. It is empty if no selected job is left.
	Next string `json:"next,omitempty"`
}

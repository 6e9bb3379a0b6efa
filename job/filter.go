package job

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// DefaultLimit and MaxLimit are the default and the highest number of jobs in a Page.
const (
	DefaultLimit = 100
	MaxLimit     = 1000
)

// All is no state of a job. In a Filter, it selects the jobs of every state.
const All State = "all"

// FilterError says what is wrong with a Filter.
type FilterError struct{ Problem, Wanted string }

func (e *FilterError) Error() string { return e.Problem + "; wanted " + e.Wanted }

// Filter selects jobs. A job must match every field that is set.
type Filter struct {
	// State is any state, or All. Without one, the filter selects finished jobs only if it has From or To.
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
	// From and To select the jobs that were accepted, last ran or ended between them. Both are included, and either may be zero.
	From, To time.Time

	// After is the Next of the page before, which had the same selection.
	After string
	// Limit is the highest number of jobs or reasons in the answer. 0 means DefaultLimit.
	Limit int
}

// Validate returns a *FilterError if no list can have this filter.
func (f *Filter) Validate() error {
	switch f.State {
	case "", All, Delayed, Dead, Dropped:
	case Scheduled, Waiting, Running, Confirmed:
		if f.Reason != "" || f.Pattern != "" {
			return &FilterError{fmt.Sprintf("a %s job has no reason", f.State), "the state delayed, dead or dropped with a reason or a pattern"}
		}
	default:
		return &FilterError{fmt.Sprintf("the state %.64q is unknown", f.State), "scheduled, waiting, running, delayed, dead, confirmed, dropped or all"}
	}
	if f.State.Finished() && !f.Until.IsZero() {
		return &FilterError{fmt.Sprintf("until is only for unfinished jobs, and the state is %s", f.State), "to instead of until"}
	}
	if !f.To.IsZero() && f.To.Before(f.From) {
		return &FilterError{fmt.Sprintf("from is %s after to", f.From.Sub(f.To).Round(time.Millisecond)), "the earlier time first, as in from=2h and to=1h"}
	}
	if f.Limit < 0 || f.Limit > MaxLimit {
		return &FilterError{fmt.Sprintf("the limit is %d", f.Limit), fmt.Sprintf("1 to %d", MaxLimit)}
	}
	return nil
}

// Timed reports whether the filter has From or To.
func (f *Filter) Timed() bool { return !f.From.IsZero() || !f.To.IsZero() }

// AllStates reports whether the filter selects both finished and unfinished jobs.
func (f *Filter) AllStates() bool { return f.State == All || f.State == "" && f.Timed() }

// HasState reports whether the filter allows a state. A filter without one allows each.
func (f *Filter) HasState(s State) bool { return f.State == "" || f.State == All || f.State == s }

// Overlaps reports whether a part of a span lies between From and To.
func (f *Filter) Overlaps(s Span) bool {
	return !s.To.Before(f.From) && (f.To.IsZero() || !s.From.After(f.To))
}

func (f *Filter) hasTimes(j *Info) bool {
	activity := j.Activity()
	return slices.ContainsFunc(activity[:], f.Overlaps)
}

// Matches reports whether the filter selects a job.
func (f *Filter) Matches(j *Info) bool {
	return f.HasState(j.State) && strings.HasPrefix(j.ID, f.Prefix) && (f.Group == "" || j.Group == f.Group) &&
		(f.Tag == "" || j.Tag == f.Tag) && (f.Kind == "" || j.Kind == f.Kind) && (f.Lane == "" || cmp.Or(j.Lane, DefaultLane) == f.Lane) &&
		reasonHas(j.Reason, f.Reason) && (f.Pattern == "" || j.hasPattern(f.Pattern)) &&
		(f.Until.IsZero() || !j.LastFailure().After(f.Until)) && (!f.Timed() || f.hasTimes(j))
}

// Page is a part of a list. It is the answer of GET /v1/jobs.
type Page struct {
	// Jobs are in the order in which they were accepted. Finished jobs come last, in the reverse order of their ends.
	// A page can be empty and still have a Next.
	Jobs []Info `json:"jobs"`
	// Next is the Filter.After of the next page. It is empty in the last page.
	Next string `json:"next,omitempty"`
	// Since is set if the list reads the history. It lacks the jobs that have finished before that time.
	Since time.Time `json:"since,omitzero"`
}

// Changes is the answer of POST /v1/redrive and POST /v1/cancel.
type Changes struct {
	// Changed counts the jobs that the request has redriven or canceled.
	Changed int `json:"changed"`
	// Next is the Filter.After of the next request. It is empty if no selected job is left.
	Next string `json:"next,omitempty"`
}

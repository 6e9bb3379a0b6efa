// Package canary compares the jobs of a new template's pods, the canaries, with those of the last good template, kind by
// kind. The operator names the pods, the producer finds out what the jobs show, and the operator acts on that
// (docs/decisions/042-bad-releases.md).
package canary

import (
	"strings"
	"time"
)

// Set names the pods of one comparison, by their UIDs.
type Set struct {
	// Name identifies the comparison. A new name starts without evidence.
	Name               string
	Canaries, LastGood []string
	// Against names the template of the pods in LastGood. It is empty if the canaries are leaving.
	Against string
	// Successor names the comparison of the template that replaces the canaries, if they are leaving. It gets the jobs that it needs.
	Successor string
	// Returned is set if the pods in LastGood were started again for the comparison. They may need time to warm up, and may
	// not know the newest kinds of job.
	Returned bool
	// Provisional is set if that template was replaced before its proof. If it fails a kind too, an older one is tried.
	Provisional bool
	// Final is set once the pool cannot go back. The comparison then only watches.
	Final bool
	// Patience is how long a template that has confirmed no job may be unavailable until that counts as failing.
	Patience time.Duration
}

// Stage is how far the evidence against a template has come.
type Stage uint8

// The stages, from the least to the most serious.
const (
	// Clear: nothing speaks against the template.
	Clear Stage = iota
	// Doubted: the latest runs of a kind have failed at canaries, but not yet for long.
	Doubted
	// BothFail: a provisional last good template fails the kind too.
	BothFail
	// Suspect: the last good template should try the jobs. In a final comparison, a kind has only failed under the template.
	Suspect
	// Bad: the last good template finishes the jobs that the canaries fail.
	Bad
)

// Finding is what the jobs of one kind say about a template.
type Finding struct {
	Stage Stage
	Kind  string
	// Jobs counts the different jobs that have failed.
	Jobs int
	// Excused is set if the last good template has failed the kind for as long, which suggests an outage.
	Excused bool
	// Hangs is set if a canary has not finished a job for far longer than its kind takes. Kills is set if jobs have died.
	Hangs, Kills bool
}

// Doubts reports whether the canaries fail, and the last good template is not known to fail too.
func (f *Finding) Doubts() bool { return f.Stage > Clear && !f.Excused }

func (f *Finding) outweighs(other *Finding) bool {
	switch {
	case f.Stage != other.Stage:
		return f.Stage > other.Stage
	case f.Excused != other.Excused:
		return other.Excused
	}
	return f.Kind < other.Kind
}

// Tally is what a producer has seen of one comparison.
type Tally struct {
	// Confirmed and Failed count the runs at canaries.
	Confirmed, Failed uint64
	// LongestFailure is the longest of these failed runs, and Reason the latest reason, of the finding's kind if there is one.
	LongestFailure time.Duration
	Reason         string
	// Unexplained is set while the latest runs of some kind at canaries have failed, and no outage or bad job explains that.
	// Unlike a Finding, it does not lapse.
	Unexplained bool
	// Finding is the most serious one of all kinds.
	Finding
}

// Run is one run of a job.
type Run struct {
	Kind, Reason string
	// At is when it ended, or the present for one that goes on.
	At, Took time.Duration
	// Last is set for a last attempt, and Only if that is the job's first too. Such a job may not be safe to repeat.
	Last, Only bool
	// Dead is set if the handler has declared the job dead.
	Dead bool
	// Hurried is set if the job has a deadline, and Repeats if its failure cannot be spared, because it is requeued anyway.
	Hurried, Repeats bool
	// WorkedBefore is set if any pod has ever confirmed a job of the kind.
	WorkedBefore bool
}

// lacksHandler reports whether the worker has said that its code does not have the job's kind. The words are those of the
// dispatchers of all languages, and of the backend for Django.
func (r *Run) lacksHandler() bool {
	return strings.Contains(r.Reason, `unknown kind "`+r.Kind+`"`) || strings.Contains(r.Reason, "'"+r.Kind+"' is not declared as a task")
}

func (r *Run) began() time.Duration { return r.At - r.Took }

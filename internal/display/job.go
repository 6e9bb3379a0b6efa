package display

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
)

// Activity says what state a job is in, as a clause that follows a subject, such as the id. Settings are
// those of the producer's status, or nil.
func Activity(j *job.Info, settings map[string]string) (text string) {
	attempt := "attempt " + Attempt(j, settings)
	switch due := Span(time.Until(j.Due)); {
	case j.Detail == job.Erased:
		text = "was erased, and had been " + strings.Replace(string(j.State), string(job.Confirmed), "done", 1) + Optional(" %s", Ago(j.Ended))
	case j.State == job.Scheduled:
		text = "is scheduled" + Optional(" for %s", Exact(j.Due)) + Optional(", %s", In(j.Due))
	case j.State == job.Waiting && j.Detail == job.Buffered:
		text = "is buffered at a worker, and waits for " + attempt
	case j.Detail == job.AwaitsTag:
		text = fmt.Sprintf("waits until no job with the tag %q is unfinished", j.After)
	case j.Detail == job.KeyRunning:
		text = fmt.Sprintf("waits for the end of another job with the unique key %q", j.UniqueKey)
	case jobtext.WhyWaiting(j.Detail) != "":
		text = "waits for " + attempt + ", " + jobtext.WhyWaiting(j.Detail)
	case j.State == job.Waiting:
		text = "waits for a worker, for " + attempt
	case j.State == job.Running:
		text = "runs " + attempt + Optional(" on %s", j.Pod) + Optional(", for %s", Since(j.Started))
	case j.State == job.Delayed && j.Detail == job.Snoozed:
		text = "was snoozed, and waits for " + attempt + ", due in " + due
	case j.State == job.Delayed:
		text = "waits for " + attempt + ", due in " + due
	case j.State == job.Dead:
		text = "is dead after " + attempt
	case j.State == job.Confirmed:
		text = "was done" + Optional(" %s", Ago(j.Confirmed))
	case j.Detail == job.Expired:
		text = "has expired: it was dropped at its " + joboption.Expiry(j.Options) + Optional(", %s", Ago(j.Expires()))
	case j.Detail == job.Replaced:
		text = fmt.Sprintf("was replaced%s by a later job with the unique key %q%s", Optional(" %s", Ago(j.Confirmed)), j.UniqueKey, Optional(": %s", j.ReplacedBy))
	case j.Detail == job.Canceled:
		text = "was canceled" + Optional(" %s", Ago(j.Confirmed))
	case j.Detail == job.Failed:
		text = "failed" + Optional(" %s", Ago(j.Confirmed)) + ", and its handler has dealt with that"
	case j.Detail == job.Discarded:
		text = "was dead, and was dropped" + Optional(" %s", Ago(j.Confirmed))
	case j.State == job.Dropped:
		text = "was canceled or dropped" + Optional(" %s", Ago(j.Confirmed))
	default: // a later release
		text = "is " + string(j.State)
	}
	return text
}

// Job is Activity with further sentences about the job.
func Job(j *job.Info, settings map[string]string) string {
	text := Activity(j, settings)
	if j.State.Finished() && j.Attempt > 1 {
		text += ", after " + Counted(j.Attempt-1, "failed attempt")
	}
	text = text + "." + Optional(" It was accepted %s", Ago(j.Accepted)) + Optional(", and ended %s later", Took(j))
	if !j.Accepted.IsZero() {
		text += "."
	}
	if j.State.Finished() {
		text += lastRun(j)
	}
	if j.Kind != "" {
		text += fmt.Sprintf(" Its kind is %q.", j.Kind)
	}
	text += Optional(" It is in the lane %s.", j.Lane)
	if j.Group != "" {
		text += fmt.Sprintf(" Its group is %q.", j.Group) // in quotes, because a name can look like a sentence
	}
	text += ties(j)
	if text += Optional(" Its priority is %s.", string(j.Priority)); !j.State.Finished() {
		text += deadline(j)
	}
	if j.Canceling {
		text += " It is canceled, and its handler is told to stop."
	}
	switch timeout := timeoutOf(j, settings); {
	case timeout == 0 || j.State.Finished():
	case j.State == job.Running && !j.Started.IsZero() && time.Since(j.Started) > time.Duration(timeout):
		text += " It is past its time-out of " + timeout.String() + ". Its handler has not stopped yet."
	default:
		text += " An attempt times out after " + timeout.String() + "."
	}
	if n := len(j.Failures); n > 0 && j.Failures[n-1].Attempt == j.Attempt && j.State != job.Dead && !j.State.Finished() && !j.Canceling {
		text += " Its last failure used no attempt, because a new template may be the cause."
	}
	if j.Interruptions > 0 {
		text += " It had " + Counted(j.Interruptions, "interruption") + ", which used no attempt."
	}
	return text
}

// lastRun returns a sentence on the last attempt of a finished job, if it had one.
func lastRun(j *job.Info) string {
	if j.Started.IsZero() {
		return ""
	}
	text := " Its last attempt began " + Ago(j.Started) + Optional(" on %s", j.Pod) + Optional(" with the revision %s", j.Revision)
	if j.State == job.Confirmed {
		text += Optional(", and took %s", between(j.Started, j.Confirmed))
	}
	return text + "."
}

// ties returns sentences on the job's tag, unique key and awaited tag, unless its Activity names them.
func ties(j *job.Info) (text string) {
	if j.Tag != "" {
		text += fmt.Sprintf(" Its tag is %q.", j.Tag)
	}
	if j.UniqueKey != "" && j.Detail != job.KeyRunning && j.Detail != job.Replaced {
		text += fmt.Sprintf(" Its unique key is %q.", j.UniqueKey)
	}
	if j.After != "" && j.Detail != job.AwaitsTag {
		text += fmt.Sprintf(" It comes after the jobs with the tag %q.", j.After)
	}
	return text
}

// Took returns the time from a finished job's acceptance to its end, or a dash if that is unknown.
func Took(j *job.Info) string { return between(j.Accepted, j.Confirmed) }

func between(from, to time.Time) string {
	if from.IsZero() || to.IsZero() {
		return "-"
	}
	return Short(to.Sub(from))
}

// CompleteSince returns a sentence on how far an answer about finished jobs reaches back, or "" for the zero time.
func CompleteSince(since time.Time) string {
	return Optional("The history has the jobs that have finished since %s.", Exact(since))
}

// State returns a job's state in one word. For a dropped job, that is the cause if it is known.
func State(j job.Info) string {
	if j.State.Finished() && j.Detail != "" {
		return Cell(string(j.Detail), IDWidth)
	}
	return Cell(string(j.State), IDWidth)
}

// Progress returns the percentage and at most so many characters of the text, or a dash for nil.
func Progress(p *job.Progress, most int) string {
	if p == nil {
		return "-"
	}
	return strings.TrimSpace(jobtext.Percent(p) + " " + Plain(p.Text, most))
}

// Attempt returns a job's attempt with its own limit or else the producer's, as in "2 of 10".
func Attempt(j *job.Info, settings map[string]string) string {
	limit := settings[podenv.MaxAttempts]
	if j.MaxAttempts > 0 {
		limit = strconv.Itoa(j.MaxAttempts)
	}
	return strconv.Itoa(j.Attempt) + Optional(" of %s", limit)
}

// deadline returns a sentence on when an unfinished job expires, if it does.
func deadline(j *job.Info) string {
	o := j.Options
	if j.State == job.Running {
		o.StartBy = time.Time{}
	}
	switch its, at := " Its "+joboption.Expiry(o), o.Expires(); {
	case at.IsZero():
		return ""
	case time.Until(at) <= 0:
		return its + " passed " + Ago(at) + ", so it cannot run again."
	case j.Due.After(at):
		return its + " is " + In(at) + ", so it expires before it is due."
	default:
		return its + " is " + In(at) + "."
	}
}

// timeoutOf returns the time-out of a job's attempts, which is its own or else the producer's, or 0.
func timeoutOf(j *job.Info, settings map[string]string) job.Duration {
	fallback, _ := time.ParseDuration(settings[podenv.JobTimeout]) // 0 without one
	return cmp.Or(j.Timeout, job.Duration(fallback))
}

// Optional formats a value, unless that is unknown.
func Optional(format, value string) string {
	if value == "" || value == "-" {
		return ""
	}
	return fmt.Sprintf(format, Cell(value, IDWidth))
}

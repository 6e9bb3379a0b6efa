package core

import (
	"slices"
	"strings"
	"time"
)

// shortReason is how many bytes of a failure's reason are kept when the memory budget is used up.
const shortReason = 60

// Each job that the controller holds takes memory, also a scheduled or a dead one. These estimates include
// the queue's index, and the copies that exist while a restart loads the jobs.
const (
	jobBytes           = 256 // beside its id
	optionsBytes       = 160
	ownOptionsBytes    = 80
	keyBytes           = 32 // beside the key
	groupBytes         = 640
	historyBytes       = 416 // of a job that has run without success
	failureBytes       = 192 // beside its reason
	podFailureBytes    = 48
	queuedBytes        = 256 // in a queue in memory, beside the options
	queuedOptionsBytes = 64  // beside their names
)

// memoryEstimate estimates the memory of the held jobs, in bytes.
type memoryEstimate struct {
	bytes    int
	failures int  // the part that failures take
	plain    int  // the part that the jobs with light options take, apart from their histories and payloads
	queued   bool // a queue in memory has each job too
}

// count adds a job without its history if n is 1, and removes it if n is -1.
func (m *memoryEstimate) count(j *Job, withPayload bool, n int) {
	own, key := jobBytes+len(j.ID), j.uniqueKey()
	if key != "" {
		own += keyBytes + len(key)
	}
	m.bytes += n * own
	switch {
	case j.receipt.options() == nil || j.receipt.Options.light && (j.runAt() == 0 || key != ""):
		m.plain += n * own
	case j.expires() || j.receipt.Options.kind.name != j.kindName(): // hardly any other job shares its options
		m.bytes += n * (optionsBytes + ownOptionsBytes + len(j.kindName()))
	default:
		m.bytes += n * optionsBytes
	}
	if withPayload {
		m.bytes += n * len(j.Body().Value)
	}
	if m.queued {
		m.bytes += n * queuedBytes
	}
	if o := j.receipt.options(); m.queued && o != nil {
		m.bytes += n * (queuedOptionsBytes + len(j.kindName()) + len(key) + len(o.Group) + len(o.Tag) + len(o.After))
	}
}

// recount updates the estimate for a job's run history when the job changes to the state to.
func (m *memoryEstimate) recount(t *runHistory, to jobState) {
	m.bytes -= t.countedBytes
	m.failures -= int(t.countedFailed)
	if t.countedBytes, t.countedFailed = 0, 0; to != jobFinished {
		t.countedFailed = int32(t.bytesOfFailures())
		t.countedBytes = historyBytes + podFailureBytes*(len(t.podFailures)+len(t.openAttempts)) + int(t.countedFailed) + len(t.checkpoint)
	}
	m.failures += int(t.countedFailed)
	m.bytes += t.countedBytes
}

func (t *runHistory) bytesOfFailures() (bytes int) {
	for i, f := range t.failures {
		if bytes += failureBytes; i == 0 || f.Reason != t.failures[i-1].Reason {
			bytes += len(f.Reason)
		}
	}
	return bytes
}

// addFailure records a failure of a job. The arguments used and limit are the memory of all held jobs and its budget,
// in bytes. The histories of accepted jobs could outgrow that budget. So once half of the budget is used, a job keeps
// only its latest failure. Once all of it is used, the reason is shortened too. If whole is set, all
// failures are kept as they are.
func (t *runHistory) addFailure(f Failure, used, limit int, whole bool) {
	if used >= limit && !whole {
		f.Reason = ShortReason(f.Reason)
	}
	if last := len(t.failures) - 1; last >= 0 && t.failures[last].Reason == f.Reason {
		f.Reason = t.failures[last].Reason // they share its memory
	}
	if used >= limit/2 {
		if t.podFailures = slices.Clone(t.podFailures[max(0, len(t.podFailures)-2):]); !whole {
			t.failures = nil
		}
	}
	t.failures = keepLast(append(t.failures, f))
}

// ShortReason returns what is kept of a failure's reason when there is no room for all of it.
func ShortReason(reason string) string {
	if len(reason) <= shortReason {
		return reason
	}
	return strings.ToValidUTF8(reason[:shortReason], "") + "…"
}

// replaceReason replaces the reason of the failure that was charged to an attempt at a time. It reports whether the job may have that failure.
func (held *heldJobs) replaceReason(j *Job, attempt uint32, at time.Duration, reason string) bool {
	i := slices.IndexFunc(j.Failures(), func(f Failure) bool { return f.Attempt == attempt && f.At == at })
	switch {
	case i >= 0:
		j.runs.failures[i].Reason = reason
	case j.FailuresPaged() && attempt < j.Attempt:
		t := j.editRuns()
		t.failures = slices.Insert(t.failures, 0, Failure{Attempt: attempt, At: at, Reason: reason})
	default:
		return false
	}
	held.memory.recount(j.runs, j.state)
	return true
}

// Limits of the held jobs that have a run-at time. These jobs still count after they have become due. Otherwise a
// client could bypass the limit of the backlog with a run-at time one second ahead. A dead job counts only while it
// must keep its payload in memory.
const (
	MaxScheduled = 1_000_000
	// MaxScheduledBytes bounds their payloads, unless the queue returns payloads.
	MaxScheduledBytes = 256 << 20
)

// runAtUsage counts the held jobs that have a run-at time, and their payloads in memory.
type runAtUsage struct{ jobs, bytes int }

// count adds a job if n is 1, and removes it if n is -1.
func (u *runAtUsage) count(j *Job, withPayload bool, n int) {
	if j.runAt() == 0 || j.state == jobDead && !withPayload {
		return
	}
	u.jobs += n
	if withPayload {
		u.bytes += n * len(j.Body().Value)
	}
}

func (u *runAtUsage) full() bool { return u.jobs >= MaxScheduled || u.bytes >= MaxScheduledBytes }

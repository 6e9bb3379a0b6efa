package core

import (
	"slices"
	"strings"
)

// shortReason is the bytes of a reason that are kept when the budget is used up.
const shortReason = 60

// Each job that the controller holds takes memory, also a scheduled or a dead one. These estimates include
// the queue's index, and the copies that exist while a restart loads the jobs.
const (
	jobBytes        = 256 // beside its id
	optionsBytes    = 160
	groupBytes      = 640
	historyBytes    = 384 // of a job that has run without success
	failureBytes    = 192 // beside its reason
	podFailureBytes = 48
)

// memoryEstimate estimates the memory of the held jobs, in bytes.
type memoryEstimate struct{ bytes int }

// count adds a job without its history if n is 1, and removes it if n is -1.
func (r *memoryEstimate) count(j *Job, withPayload bool, n int) {
	r.bytes += n * (jobBytes + len(j.ID))
	if j.receipt.options() != nil {
		r.bytes += n * optionsBytes
	}
	if withPayload {
		r.bytes += n * len(j.Body().Value)
	}
}

// recount follows the history of a job that changes its state.
func (r *memoryEstimate) recount(t *runHistory, to jobState) {
	r.bytes -= t.countedBytes
	if t.countedBytes = 0; to != jobFinished {
		t.countedBytes = t.bytes()
	}
	r.bytes += t.countedBytes
}

func (t *runHistory) bytes() int {
	bytes := historyBytes + podFailureBytes*(len(t.podFailures)+len(t.openAttempts))
	for i, f := range t.failures {
		if bytes += failureBytes; i == 0 || f.Reason != t.failures[i-1].Reason {
			bytes += len(f.Reason)
		}
	}
	return bytes
}

// addFailure records a failure of a job. The histories of accepted jobs could outgrow the budget. So from half
// of it on, a job keeps only its latest failure, and at the end of it only the start of the reason.
func (p *Producer) addFailure(t *runHistory, f Failure) {
	if p.MemoryFull() && len(f.Reason) > shortReason {
		f.Reason = strings.ToValidUTF8(f.Reason[:shortReason], "") + "…"
	}
	if last := len(t.failures) - 1; last >= 0 && t.failures[last].Reason == f.Reason {
		f.Reason = t.failures[last].Reason // they share its memory
	}
	if p.JobBytes() >= p.Budget.Jobs/2 {
		t.failures, t.podFailures = nil, slices.Clone(t.podFailures[max(0, len(t.podFailures)-2):])
	}
	t.failures = keepLast(append(t.failures, f))
}

// JobBytes estimates the memory of the held jobs and their groups.
func (p *Producer) JobBytes() int { return p.memory.bytes + groupBytes*len(p.groups.byName) }

// MemoryFull reports whether the held jobs have used up their budget.
func (p *Producer) MemoryFull() bool { return p.JobBytes() >= p.Budget.Jobs }

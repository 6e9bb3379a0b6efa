package core

import (
	"fmt"
	"time"
)

// A handler whose work must not begin twice asks before it begins (docs/decisions/052-celery.md). The mark of that start is the
// job's checkpoint, so it is stored and fenced like one. The handler may begin once the queue has it.

// Start is the answer to such a handler.
type Start uint8

// The answers.
const (
	// StartLost means that the run does not hold its job, or that the job is canceled.
	StartLost Start = iota
	// StartFirst means that the run has the mark.
	StartFirst
	// StartAgain means that an earlier run has started, or has saved a checkpoint.
	StartAgain
)

// MarkStart marks a job as started by a run. A checkpoint of null is no mark, so
// a run can give back a job that it has not begun after all.
func (p *Producer) MarkStart(now time.Duration, id string, run RunID) Start {
	j := p.held.get(id)
	if p.stopped || j == nil || j.state != jobDispatched || j.canceled || run != p.runOf(j.binding, j) {
		return StartLost
	}
	switch mark := fmt.Sprintf(`{"startedBy":"%d-%d"}`, run.Epoch, run.Token); j.Checkpoint() {
	case mark:
	case "", "null":
		if !p.keepCheckpoint(j, run, mark) { // a later run has given the job back
			return StartLost
		}
		p.writeNext(now)
	default:
		return StartAgain
	}
	return StartFirst
}

// HoldsKey reports whether an unfinished job has a unique key.
func (p *Producer) HoldsKey(key string) bool {
	for range p.keys.unfinished(key) {
		return true
	}
	return false
}

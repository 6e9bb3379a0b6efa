package core

import "time"

// A handler can save its job's position as a checkpoint (docs/decisions/051-checkpoints.md). That travels like its
// progress, and with each outcome other than a success. The queue stores it with the job's attempts, and each later
// dispatch carries it. The queue also stores which run has saved it. So an older run never overwrites a newer one, even if a
// new producer has adopted it.

// movedReason explains the run in the job's timeline.
const movedReason = "it moved at a checkpoint, because its pod should leave"

// Checkpoint returns the latest checkpoint of the job that the producer knows, or "".
func (j *Job) Checkpoint() string {
	if j.runs == nil {
		return ""
	}
	return j.runs.checkpoint
}

// RunID names a run by the epoch and the token of its Delivery.
type RunID struct{ Epoch, Token uint64 }

func (r RunID) before(other RunID) bool {
	return r.Epoch < other.Epoch || r.Epoch == other.Epoch && r.Token < other.Token
}

// runOf returns the run that a binding has, or has just had, of a job.
func (p *Producer) runOf(b *binding, j *Job) RunID {
	if b.runsAdopted() && j.sequence == 1 {
		return RunID{b.adopted.Epoch, b.adopted.Token}
	}
	return RunID{p.lastingEpoch(), j.token}
}

// keepCheckpoint stores what a run has saved, and reports whether that is new. The job may be nil.
// A job that gets on is no culprit, however often its process ends.
func (p *Producer) keepCheckpoint(j *Job, by RunID, value string) bool {
	if j == nil || value == "" || j.canceled || value == j.Checkpoint() || j.runs != nil && by.before(j.runs.savedBy) {
		return false
	}
	t := j.editRuns()
	t.checkpoint, t.savedBy, t.crash = value, by, crashMark{}
	p.storage.markUnsaved(j)
	return true
}

// requeueMoved returns a job that has left its worker at a checkpoint to the head of the backlog. That uses no attempt.
func (p *Producer) requeueMoved(now time.Duration, j *Job) {
	p.totalsOf(j).count(jobsRequeued)
	j.editRuns().revision = Revision(p.clock.wall(now)) // so that the outcome is not applied again when its worker repeats it
	p.storage.markUnsaved(j)
	p.requeue(now, j)
}

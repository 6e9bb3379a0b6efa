package core

import "time"

// A handler can save its job's position as a checkpoint (docs/decisions/051-checkpoints.md). That travels like its
// progress, and with each outcome other than a success. The queue stores it with the job's attempts, and each later
// dispatch carries it. Only the binding that holds the job can replace it, so an older run never overwrites a newer one.

// movedReason explains the run in the job's timeline.
const movedReason = "it moved at a checkpoint, because its pod should leave"

// Checkpoint returns the latest checkpoint of the job that the producer knows, or "".
func (j *Job) Checkpoint() string {
	if j.runs == nil {
		return ""
	}
	return j.runs.checkpoint
}

// keepCheckpoint stores what the run with a token has saved, and reports whether that is new. The job may be nil.
// A job that gets on is no culprit, however often its process ends.
func (p *Producer) keepCheckpoint(j *Job, token uint64, value string) bool {
	if j == nil || value == "" || j.canceled || value == j.Checkpoint() || j.runs != nil && token < j.runs.savedBy {
		return false
	}
	t := j.editRuns()
	t.checkpoint, t.savedBy, t.crash = value, token, crashMark{}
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

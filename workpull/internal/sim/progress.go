package sim

import (
	"fmt"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// attemptName is the text of each report of progress, so that the report shows which attempt has made it.
func attemptName(id string, epoch, token uint64) string {
	return fmt.Sprintf("%s@%d.%d", id, epoch, token)
}

// reportProgress lets a worker report for the last job that its handler got, even if that has ended. It does so in one
// history in six, because the further messages change a history, and the seeds that have found faults must keep theirs.
func (w *World) reportProgress(v *process) {
	if d := &v.running; (w.opt.Seed%6 == 5 || w.opt.Moves) && d.ID != "" {
		p := described.Progress{Fraction: 1 / (1 + w.now.Seconds()), Text: attemptName(d.ID, d.Epoch, d.Token)}
		r := core.Report{Progress: &p}
		if w.opt.Seed%12 == 11 || w.opt.Moves {
			r.Checkpoint = p.Text
		}
		v.consumer.Progress(w.now, v.session, v.binding, d.Sequence, r)
		if w.opt.Moves && v.run != 0 && !v.stuck && !v.interrupted && !w.overdue(v) && v.consumer.ShouldMove(w.now) {
			w.finish(v, v.run, moved)
		}
	}
}

// judgeMoved checks that a job which has left its worker at a checkpoint can go on from there at once.
func (w *World) judgeMoved(j *job, en *entry, s *core.Explanation) {
	w.Seen[Moves]++
	if saved := w.core.Job(j.id).Checkpoint(); s.Attempt != en.attempt || s.State == core.StateDelayed || saved == "" {
		w.fail("a move costs nothing", "%s has moved in attempt %d, has the checkpoint %q, and is %+v", j.id, en.attempt, saved, *s)
	}
}

// judgeProgress checks that the progress which the producer shows for a job is that of its current attempt.
func (w *World) judgeProgress(j *job, s *core.Explanation) {
	if w.judgeCheckpoint(j); s.State != core.StateRunning {
		return
	}
	shown := w.core.Describe(w.core.Job(j.id)).Progress
	if shown == nil {
		return
	}
	w.Seen[ProgressShown]++
	b := w.bindingOf(s.Binding)
	want := attemptName(j.id, w.epoch, b.entry(s.Sequence).token)
	if b.adopted != nil && s.Sequence == 1 {
		w.Seen[AdoptedProgressShown]++
		want = attemptName(j.id, b.adopted.Epoch, b.adopted.Token)
	}
	if shown.Text != want {
		w.fail("progress belongs to the current attempt", "%s shows the progress of %s", want, shown.Text)
	}
}

// judgeCheckpoint checks that a job has only checkpoints of its own, and that none of an earlier run follows that of a later one.
func (w *World) judgeCheckpoint(j *job) {
	held := w.core.Job(j.id)
	if held == nil || held.Checkpoint() == "" {
		return
	}
	w.Seen[Checkpoints]++
	var epoch, token uint64
	if _, err := fmt.Sscanf(held.Checkpoint(), j.id+"@%d.%d", &epoch, &token); err != nil {
		w.fail("a checkpoint is fenced", "%s has the checkpoint %s", j.id, held.Checkpoint())
	}
	saved := savedRun{w.session, epoch, token}
	if last := j.saved; last.session == saved.session && (epoch < last.epoch || epoch == last.epoch && token < last.token) {
		w.fail("a checkpoint is fenced", "%s goes back from %+v to %+v", j.id, last, saved)
	}
	j.saved = saved
}

// savedRun names the run whose checkpoint a session has had last.
type savedRun struct{ session, epoch, token uint64 }

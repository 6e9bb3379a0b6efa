package ended

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// Timeline returns the timeline of a job from its description and its kept runs. Ready is when an unfinished job last
// began to wait for a worker, or zero.
func Timeline(j *job.Info, ready time.Time, kept []Run) job.Timeline {
	t := timeline{steps: []job.Step{}, at: j.Accepted, ready: j.RunAt, pause: job.StepScheduled, attempt: 1}
	for _, r := range withFailures(kept, j) {
		t.addRun(&r)
	}
	last := Run{Failure: job.Failure{Attempt: j.Attempt, Pod: j.Pod, Revision: j.Revision, Started: j.Started, Time: j.Confirmed}, Ready: ready}
	if j.State.Finished() {
		last.Ready = j.Due
	}
	switch {
	case j.Detail == job.Erased || j.State.Finished() && j.Attempt == 0: // only its end is known
		t.steps = t.steps[:0]
	case j.Detail == job.Failed: // its last step is the failed run
	case j.State == job.Confirmed:
		last.Outcome = job.RunSucceeded
		t.addRun(&last)
	case j.State == job.Running:
		t.addRun(&last)
	case j.State == job.Dropped && j.Started.After(t.at):
		last.Outcome = job.RunCanceled
		t.addRun(&last)
	case j.State == job.Dropped && !last.Ready.After(t.at) && t.pause != job.StepScheduled:
		t.add(job.Step{Kind: t.pause}, j.Confirmed)
	case j.State == job.Dropped, j.State == job.Waiting:
		t.addWait(&last, j.Confirmed)
	case j.State == job.Delayed && j.Detail == job.Snoozed && t.pause != job.StepSnoozed:
		t.add(job.Step{Kind: job.StepUnknown}, time.Time{})
	default:
		t.add(job.Step{Kind: t.pause}, time.Time{})
	}
	return job.Timeline{ID: j.ID, State: j.State, Detail: j.Detail, ReplacedBy: j.ReplacedBy, Steps: t.steps}
}

// withFailures adds the failures whose runs are not kept. A failure also has the better reason, if a crash was explained later.
func withFailures(kept []Run, j *job.Info) []Run {
	all := slices.Clone(kept)
	for n, f := range j.Failures {
		if i := slices.IndexFunc(all, func(r Run) bool { return r.Attempt == f.Attempt && r.Time.Sub(f.Time).Abs() < time.Millisecond }); i >= 0 {
			all[i].Reason = cmp.Or(f.Reason, all[i].Reason)
			continue
		}
		r := Run{Failure: f, Outcome: job.RunFailed}
		if n == len(j.Failures)-1 && (j.State == job.Dead || j.Detail == job.Discarded) {
			r.Outcome = job.RunDead
		}
		all = append(all, r)
	}
	slices.SortStableFunc(all, func(a, b Run) int { return a.Time.Compare(b.Time) })
	return all
}

// timeline is a job.Timeline up to a time.
type timeline struct {
	steps []job.Step
	at    time.Time
	// pause is what the job does from then on, and ready the end of that if no run says so.
	pause job.StepKind
	ready time.Time
	// attempt is the highest that the next run can have, unless a run is missing.
	attempt int
}

// add adds a step that ends at a time. It leaves out a wait or a pause that takes no time.
func (t *timeline) add(s job.Step, to time.Time) {
	if s.From, s.To = t.at, to; !to.IsZero() && !to.After(t.at) {
		if s.To = t.at; s.Attempt == 0 {
			return
		}
	}
	t.steps, t.at = append(t.steps, s), s.To
}

// knows reports whether the steps before a run are known.
func (t *timeline) knows(r *Run) bool {
	return !t.at.IsZero() && r.Attempt <= t.attempt && t.pause != job.StepUnknown &&
		(!r.Ready.IsZero() || t.pause == job.StepScheduled || t.pause == job.StepWaiting)
}

// addWait adds the pause and the wait before a run, up to a time.
func (t *timeline) addWait(r *Run, until time.Time) {
	ready := cmp.Or(r.Ready, t.ready)
	if !until.IsZero() && ready.After(until) {
		ready = until
	}
	pause := t.pause
	if !t.knows(r) || pause == job.StepScheduled && t.ready.IsZero() && !ready.IsZero() {
		pause = job.StepUnknown
	}
	switch {
	case !ready.IsZero() && ready.Before(time.Now()):
		t.add(job.Step{Kind: pause}, ready)
	case pause == job.StepUnknown && !until.IsZero():
		t.add(job.Step{Kind: pause}, until)
	}
	t.add(job.Step{Kind: job.StepWaiting}, until)
}

func (t *timeline) addRun(r *Run) {
	step := job.Step{Kind: job.StepRunning, Attempt: r.Attempt, Outcome: r.Outcome, Reason: r.Reason, Pod: r.Pod, Revision: r.Revision, HasLog: r.Log != ""}
	if r.Started.IsZero() {
		step.Kind = job.StepUnknown
	} else {
		t.addWait(r, r.Started)
	}
	t.add(step, r.Time)
	t.ready, t.attempt = time.Time{}, r.Attempt
	switch r.Outcome {
	case job.RunFailed:
		t.pause, t.attempt = job.StepBackoff, r.Attempt+1
	case job.RunDead:
		t.pause, t.attempt = job.StepDead, r.Attempt+1
	case job.RunSnoozed:
		t.pause = job.StepSnoozed
	default:
		t.pause = job.StepWaiting
	}
	if r.Omits {
		t.pause = job.StepUnknown
	}
}

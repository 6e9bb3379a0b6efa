package sim

import (
	"cmp"
	"time"

	described "github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// In some histories, jobs have run-at times, deadlines, limits of attempts and priorities.

const (
	neverEarly = "no job runs early"
	expires    = "a job expires at its deadline"
	byPriority = "a higher priority goes first"
	// deadlineEvery is the distance between the numbers of jobs that have a deadline.
	deadlineEvery = 7
)

// wall returns what the wall clock shows at a time of the world.
func wall(at time.Duration) time.Time { return time.Unix(1_800_000_000, int64(at)).UTC() }

// drawOptions returns the options of a job that is first submitted at a time.
func (w *World) drawOptions(n int32, at time.Duration) (o described.Options) {
	if w.opt.Load != nil {
		return w.opt.Load(n).options(at)
	}
	o.Timeout = described.Duration(w.ownTimeout(n))
	if o.Group = w.drawGroup(n); w.opt.Groups > 1 {
		o.Source = [...]string{"", "0", "mails"}[n/6%3] // one has the name of a group
	}
	if w.opt.Times && n%5 == 1 {
		at += time.Duration(n%9-1) * time.Second
		o.RunAt = wall(at)
	}
	if w.opt.Times && n%deadlineEvery == 0 {
		o.Deadline = wall(at + w.opt.Work/2 + time.Duration(n%4*(n%4))*time.Second/2)
	}
	if w.opt.StartBy && n%(2*deadlineEvery) == 0 { // every other of these keeps a deadline, which is later
		if o.StartBy, o.Deadline = o.Deadline, (time.Time{}); w.opt.Times && n%(4*deadlineEvery) == 0 {
			o.Deadline = o.StartBy.Add(time.Second)
		}
	}
	w.drawKind(n, &o)
	if w.opt.OwnAttempts {
		o.MaxAttempts = int(n % 5)
	}
	if w.opt.Priorities && n/20%3 > 0 { // the jobs between have one priority, so that workers buffer again
		o.Priority = [...]described.Priority{described.High, "", described.Low, described.High}[n%4]
	}
	return o
}

func (j *job) receipt() *core.Receipt {
	if j.options == (described.Options{}) {
		return &core.Receipt{}
	}
	return &core.Receipt{Options: core.NewOptions(j.options)}
}

func (w *World) attemptsOf(id string) int {
	return cmp.Or(w.jobs[jobNumber(id)].options.MaxAttempts, w.opt.Attempts)
}

func (j *job) pastDeadline(at time.Duration) bool {
	return !j.options.Expires().IsZero() && !j.options.Expires().After(wall(at))
}

// mayGoOn reports whether the job is at a worker, and has no deadline that has passed. Its start-by time may have.
func (j *job) mayGoOn(at time.Duration, s *core.Explanation) bool {
	return s.Binding != 0 && (j.options.Deadline.IsZero() || j.options.Deadline.After(wall(at)))
}

// noteExpired notes the jobs that the controller has canceled for their deadlines. From then on the rules
// of a cancellation apply. They also catch a job that is canceled before its deadline.
func (w *World) noteExpired() {
	step := deadlineEvery
	if w.opt.Load != nil {
		step = 1
	}
	for n := 0; w.opt.Times && !w.away() && n < len(w.jobs); n += step {
		j := &w.jobs[n]
		if j.state != jobHeld || j.cancellation != nil || j.completing || !j.pastDeadline(w.now) {
			continue
		}
		held := w.core.Job(j.id)
		if w.queue == nil { // it is finished at once
			held = j.asStored
		}
		s, _ := w.core.Explain(j.id)
		if held == nil || !s.Canceled && !held.Dropped() {
			continue
		}
		if s.Binding != 0 && w.bindingOf(s.Binding) == nil { // it was adopted in this turn, which sendCancel sees
			continue
		}
		if j.mayGoOn(w.now, &s) {
			w.fail(expires, "%s has started in time, and is %+v", j.id, s)
		}
		w.noteCanceled(int32(n), held, &s)
		if w.Seen[Expired]++; s.State == core.StateRunning {
			w.Seen[ExpiredRunning]++
		}
	}
}

// judgeOptions checks that a held job has its options, and that the last tick has obeyed its times.
func (w *World) judgeOptions(j *job, s *core.Explanation) {
	heldBack := j.loaded && w.lastTick < w.loadedAt+w.opt.Settle
	options := w.core.Describe(w.core.Job(j.id)).Options
	if j.loaded {
		options.Kind = cmp.Or(options.Kind, j.options.Kind)
	}
	switch {
	case j.options == described.Options{}:
	case options != j.options:
		w.fail("a job keeps its options", "%s has lost %+v", j.id, j.options)
	case j.state == jobHeld && j.pastDeadline(w.lastTick) && !s.Canceled && !heldBack && !j.mayGoOn(w.lastTick, s):
		w.fail(expires, "%s is %+v after its deadline", j.id, *s)
	case s.State != core.StateScheduled:
	case !j.options.RunAt.After(wall(w.lastTick)):
		w.fail("a scheduled job becomes due", "%s is still scheduled after the tick at %s", j.id, w.lastTick)
	case j.loaded:
		w.Seen[ResumedScheduled]++
	}
}

// judgeTimes checks a job that is dispatched.
func (w *World) judgeTimes(j *job) {
	if j.options.RunAt.After(wall(w.now)) {
		w.fail(neverEarly, "%s is dispatched before %s", j.id, j.options.RunAt.Sub(wall(0)))
	}
	if j.pastDeadline(w.now) {
		w.fail(expires, "%s is dispatched after its deadline", j.id)
	}
}

func (j *job) urgency() int {
	switch j.options.Priority {
	case described.High:
		return 1
	case described.Low:
		return -1
	}
	return 0
}

// judgePriority checks a job that is dispatched while one of a higher priority waits. Its worker must be idle.
// Unless it has to run alone, nine jobs must have had their turns since that last happened.
func (w *World) judgePriority(b *binding, j *job) {
	lane := w.heldIn(j)
	if w.turns == nil {
		w.turns = map[string]int{}
	}
	if w.turns[lane]++; !w.opt.Priorities || w.lastTick < w.loadedAt+w.opt.Settle { // loaded jobs are held back until a tick
		return
	}
	passes := false
	for i := range w.jobs {
		if other := &w.jobs[i]; other.state == jobHeld && other.urgency() > j.urgency() && w.heldIn(other) == lane {
			hasPlace := w.opt.GroupConcurrency == 0 || other.options.Group == "" || other.options.Group == j.options.Group
			passes = passes || hasPlace && w.waitsNew(other)
		}
	}
	if !passes {
		return
	}
	for i, en := range b.entries {
		if s, _ := w.core.Explain(w.jobs[en.job].id); s.Binding == b.id && s.Sequence == uint64(i+1) {
			w.fail(byPriority, "%s is buffered behind %s while a higher job waits", j.id, w.jobs[en.job].id)
		}
	}
	if s, _ := w.core.Explain(j.id); s.Alone {
		return
	}
	if w.Seen[LowerTurns]++; w.turns[lane] < 10 {
		w.fail(byPriority, "%s passes a higher job after only %d dispatches", j.id, w.turns[lane])
	}
	w.turns[lane] = 0
}

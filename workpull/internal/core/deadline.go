package core

import (
	"container/heap"
	"slices"
	"time"
)

// A job is canceled at its deadline, so the rules of cancel.go apply. A canceled job that is dropped after
// its deadline counts as expired. A dead job stays, because its failures are worth reading.

// deadlines is a heap, the soonest first. The entry of a finished job stays until it is the first, or
// until the heap has doubled.
type deadlines struct {
	entries   []timedJob
	tidied    int    // the length after finished jobs were last removed
	postponed []*Job // were held back at their deadlines
}

func (d *deadlines) Len() int           { return len(d.entries) }
func (d *deadlines) Less(i, j int) bool { return d.entries[i].at < d.entries[j].at }
func (d *deadlines) Swap(i, j int)      { d.entries[i], d.entries[j] = d.entries[j], d.entries[i] }
func (d *deadlines) Push(x any)         { d.entries = append(d.entries, x.(timedJob)) }

// Pop returns nothing, because callers read the first entry before.
func (d *deadlines) Pop() any {
	d.entries = slices.Delete(d.entries, d.Len()-1, d.Len())
	return nil
}

// watch adds a job's deadline, if it has one.
func (d *deadlines) watch(j *Job) {
	at := j.deadline()
	if at == 0 {
		return
	}
	if d.tidied = min(d.tidied, d.Len()); d.Len() > 2*d.tidied {
		d.entries = slices.DeleteFunc(d.entries, func(e timedJob) bool { return e.job.state == jobFinished })
		d.tidied = d.Len()
		heap.Init(d)
	}
	heap.Push(d, timedJob{at, j})
}

// resume watches the postponed jobs again.
func (d *deadlines) resume() {
	for _, j := range d.postponed {
		d.watch(j)
	}
	d.postponed = nil
}

func (j *Job) deadline() wallTime {
	if o := j.receipt.options(); o != nil {
		return wallTimeOf(o.Deadline)
	}
	return 0
}

func (p *Producer) pastDeadline(now time.Duration, j *Job) bool {
	at := j.deadline()
	return at != 0 && at <= p.wall(now)
}

// hasExpired reports whether the deadline is the cause of a job's end.
func (p *Producer) hasExpired(now time.Duration, j *Job) bool {
	return j.canceled && p.pastDeadline(now, j) && !j.readRuns().canceledDead
}

// expire cancels the jobs whose deadline has passed. It reports whether it has left some for a later turn.
func (p *Producer) expire(now time.Duration) (more bool) {
	d := &p.deadlines
	for n := 0; d.Len() > 0; n++ {
		j, passed := d.entries[0].job, d.entries[0].at <= p.wall(now)
		if n == timedPerTurn || !passed && j.state != jobFinished {
			return passed
		}
		heap.Pop(d)
		switch {
		case j.state == jobWaiting && j.loaded && p.holdsBack(): // a worker may have finished it in time
			d.postponed = append(d.postponed, j)
		case j.state != jobDead:
			p.cancel(now, j)
		}
	}
	return false
}

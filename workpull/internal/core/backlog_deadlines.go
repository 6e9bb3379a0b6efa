package core

import (
	"container/heap"
	"slices"
)

// deadlines is a heap of the held jobs that have a deadline or a start-by time, the soonest first. The entry of a finished job stays
// until it is the first, or until the heap has doubled.
type deadlines struct {
	entries   []timedJob
	tidied    int      // the length of the heap after finished jobs were last removed
	postponed []*Job   // jobs whose deadlines passed while they were held back
	spared    wallTime // the latest start-by time that has found its job dispatched
}

func (d *deadlines) Len() int { return len(d.entries) }

func (d *deadlines) Less(i, j int) bool { return d.entries[i].at < d.entries[j].at }

func (d *deadlines) Swap(i, j int) { d.entries[i], d.entries[j] = d.entries[j], d.entries[i] }

func (d *deadlines) Push(x any) { d.entries = append(d.entries, x.(timedJob)) }

// Pop implements heap.Interface. It returns nil, because callers read the first entry before they pop it.
func (d *deadlines) Pop() any {
	d.entries = slices.Delete(d.entries, d.Len()-1, d.Len())
	return nil
}

// watch adds the time at which a job expires, if it does.
func (d *deadlines) watch(j *Job) { d.add(j, j.expiry(jobWaiting)) }

// follow watches a job again that has outlasted its start-by time at a worker, and is about to wait.
func (d *deadlines) follow(j *Job, to jobState) {
	if j.state == jobDispatched && to < jobDead && j.hasStartBy() && j.expiry(to) <= d.spared {
		d.watch(j)
	}
}

func (d *deadlines) add(j *Job, at wallTime) {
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

// first returns the job of the first entry if that entry can be removed, and nil otherwise. An entry can be removed
// when its deadline has passed or its job has finished.
func (d *deadlines) first(now wallTime) (j *Job, passed bool) {
	if d.Len() == 0 {
		return nil, false
	}
	j, passed = d.entries[0].job, d.entries[0].at <= now
	if !passed && j.state != jobFinished {
		return nil, false
	}
	return j, passed
}

// popDeadline removes the first entry, and reports whether its job must be canceled now. A dead job is not canceled,
// because its failures are worth reading. The deadline of a held-back job is postponed, because a worker may have
// finished the job in time.
func (c *common) popDeadline() (cancel bool) {
	d := &c.deadlines
	j, at := d.entries[0].job, d.entries[0].at
	heap.Pop(d)
	if j.state == jobDispatched && j.deadline() != at { // it has started in time, so only its deadline still counts
		d.spared = max(d.spared, at)
		d.add(j, j.deadline())
		return false
	}
	if j.mayBeAdopted() && c.holdsBack() {
		d.postponed = append(d.postponed, j)
		return false
	}
	return j.state != jobDead
}

package core

import (
	"cmp"
	"slices"
	"time"
)

// Suspects and empty processes (docs/decisions/003-attempts-and-suspects.md has the reasons).
//
// Charges. Workers are in one process when they register from the same host and port. The
// producer learns of their ends one after the other. A job is charged only if it was the only
// one in the process: no other slot holds a job, and no slot that held one has ended since the
// job was dispatched. Once one worker is found gone, the other slots get no jobs until their
// workers send a message. A worker that is gone without a report is a sign that its process
// ended. If other slots held jobs, its job becomes a suspect and is not charged.
//
// Two kinds of workers are charged one by one. A worker that reports its own end has a process
// that lives on. A worker in the producer's process cannot end that process without ending the
// producer, which then charges no job.
//
// A worker's process may also hand its jobs to another one, such as an HTTP server. If that gives
// no answer, the worker says so. The job is a suspect if other slots held jobs, and is charged otherwise.
//
// Making room. A job that is a suspect twice needs a process without other jobs. A process that
// is empty anyway comes first. Otherwise the producer closes one: it recalls the jobs that have
// not started there, and dispatches none to it until the running ones are done. If another
// process becomes empty first, the closed one gets jobs again. makeRoom chooses the process on
// the producer's tick, twice a second by default. The tick looks at all workers anyway, so the
// choice adds no cost to a job. A process that runs a suspect counts as closed. At most half of
// the processes are closed, but one always may be.
//
// Ending the isolation. A long job that ran beside a poisonous one is a suspect as well. It has
// its process for itself until it has run there for twice as long as in any process that died,
// and a second more. It is then unlikely to be the cause, so the other slots take jobs again. If
// the process dies after all, no job is charged, and the job runs alone for longer the next time.

// firstEmptyTimeout is how long a process may take to run empty, even for suspects that have
// just begun to wait.
const firstEmptyTimeout = 10 * time.Second

// makeRoom lets processes run empty while suspects wait and no process is empty. It begins
// with the process that is expected to be empty first, and closes none while half of them
// are closed. It looks at every binding, so it is done once a tick and not for each job.
//
// A job is expected to end when the usual time of its worker is over. One that is late is
// expected to take as long again as it is late. A process is emptied only if it is expected
// to need no longer than the suspects have waited, so the slots beside a very long job go
// on working.
//
// A process that takes twice the expected time, and longer than patience, is given jobs
// again. The wait then counts from zero. From then on the job that kept the process busy is
// late by more than that wait, so its process is not emptied again before that job ends.
// The next process is given twice the patience, so that a suspect finds its place in the
// end, unless no job ever ends.
func (p *Producer) makeRoom(now time.Duration) {
	if p.isolated.open == 0 || p.holdsBack() {
		p.isolatedSince, p.emptyTimeout = now, firstEmptyTimeout
		return
	}
	type candidate struct {
		process *process
		rest    time.Duration
	}
	var open []candidate
	avoided := p.avoided(now, p.isolated.head())
	processes, closed, longer := 0, 0, time.Duration(0)
	for _, b := range p.ordered {
		if b == nil || b.process.bindings[0] != b {
			continue
		}
		h := b.process
		if h.emptying && now >= h.emptyBy {
			p.setEmptying(h, false)
			longer = max(longer, 2*h.emptyTimeout)
		}
		processes++
		if h.closed() {
			closed++
		} else if h.held > 0 && slices.ContainsFunc(h.bindings, (*binding).takesJobs) && !slices.Contains(avoided, b.pod) {
			open = append(open, candidate{h, h.timeToEmpty(now)})
		}
	}
	if longer > 0 { // a process failed to run empty
		p.isolatedSince, p.emptyTimeout = now, max(p.emptyTimeout, longer)
	}
	allowed := now - p.isolatedSince
	if p.emptyTimeout == firstEmptyTimeout { // none has failed since a suspect found its place
		allowed = max(allowed, firstEmptyTimeout)
	}
	slices.SortStableFunc(open, func(a, b candidate) int { return cmp.Compare(a.rest, b.rest) })
	for _, c := range open {
		if p.isolatedJobIsNext(now) || p.emptyingCount >= p.isolated.open || closed >= max(1, processes/2) || c.rest > allowed {
			break
		}
		p.setEmptying(c.process, true)
		c.process.emptyTimeout, c.process.emptyBy = p.emptyTimeout, now+max(p.emptyTimeout, 2*c.rest)
		closed++
	}
	for slot, ok := p.emptying.seek(0); ok; slot, ok = p.emptying.seek(slot + 1) {
		for _, b := range p.ordered[slot].process.bindings {
			p.recallBuffered(now, b)
		}
	}
}

// timeToEmpty is how long a process is expected to need until it is empty, if it gives back what
// it has not started.
func (h *process) timeToEmpty(now time.Duration) time.Duration {
	longest := time.Duration(0)
	for _, b := range h.bindings {
		if b.held > 0 {
			longest = max(longest, (b.serviceTime - (now - b.progressedAt)).Abs())
		}
	}
	return longest
}

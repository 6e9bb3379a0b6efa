package core

import (
	"cmp"
	"fmt"
	"iter"
)

// check recounts the indexes and the sums, and reports the first that is wrong.
func (held *heldJobs) check() error {
	if held.illegal.last != nil {
		return held.illegal.last
	}
	recount := heldJobs{payloads: payloads{cached: held.payloads.cached, keepsBodies: held.payloads.keepsBodies}, memory: memoryEstimate{queued: held.memory.queued}}
	for j := range held.jobs.All() {
		if !held.has(j) {
			return fmt.Errorf("job %s is not found by its id", j.ID)
		}
		recount.count(j, 1)
		recount.memory.bytes += j.readRuns().countedBytes
		recount.memory.failures += int(j.readRuns().countedFailed)
	}
	switch {
	case recount.memory != held.memory:
		return fmt.Errorf("the jobs have %d bytes, counted %d", held.memory.bytes, recount.memory.bytes)
	case recount.withRunAt != held.withRunAt:
		return fmt.Errorf("jobs with a run-at time: %+v, counted %+v", held.withRunAt, recount.withRunAt)
	}
	return cmp.Or(held.bySequence.check(held.jobs.Len()), held.payloads.check(held.jobs.All()))
}

// check verifies that the index has the held jobs in order, and at most as many finished ones.
func (x *sequenceIndex) check(held int) error {
	finished := 0
	for i, j := range x.jobs {
		if j.state == jobFinished {
			finished++
		}
		if i > 0 && j.StoreSequence <= x.jobs[i-1].StoreSequence || j.state == jobFinished && j.payload != nil {
			return fmt.Errorf("index by sequence: %s has sequence %d in place %d, in state %d", j.ID, j.StoreSequence, i, j.state)
		}
	}
	if finished != x.finished || len(x.jobs)-finished != held || finished > held {
		return fmt.Errorf("index by sequence: %d jobs, %d of them finished, counted %d; %d are held", len(x.jobs), x.finished, finished, held)
	}
	return nil
}

// check recounts the payloads in memory.
func (c *payloads) check(jobs iter.Seq[*Job]) error {
	var needed, spare int
	for j := range jobs {
		switch list := c.listFor(j.state); {
		case j.payload == nil:
		case list == &c.needed:
			needed += j.payload.weight()
		case list == &c.spare:
			spare += j.payload.weight()
		case c.cached && j.state != jobStored:
			return fmt.Errorf("job %s keeps its payload in the state %s", j.ID, j.state)
		}
	}
	if needed != c.needed.bytes || spare != c.spare.bytes {
		return fmt.Errorf("%d bytes of payloads are needed and %d spare, counted %d and %d", c.needed.bytes, c.spare.bytes, needed, spare)
	}
	return nil
}

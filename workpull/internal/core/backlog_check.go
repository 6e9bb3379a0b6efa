package core

import (
	"cmp"
	"fmt"
	"iter"
)

// check compares the lists and the counts with the states of the lane's jobs, and reports the first that is wrong.
func (bl *backlog) check(held *heldJobs, jobs iter.Seq[*Job]) error {
	if gate := bl.gate; gate != nil && gate.Jobs(bl.admissions.lane) != bl.counted() {
		return fmt.Errorf("the gate has %d jobs, counted %d", gate.Jobs(bl.admissions.lane), bl.counted())
	}
	for _, l := range bl.allLines() {
		if err := l.check(); err != nil {
			return err
		}
	}
	return cmp.Or(bl.checkLists(held, jobs), bl.scheduled.check(jobs), bl.ages.check(jobs), bl.groups.check(jobs))
}

// checkLists verifies that the lists have exactly the waiting and delayed jobs.
func (bl *backlog) checkLists(held *heldJobs, jobs iter.Seq[*Job]) error {
	var count [jobFinished + 1]int
	for j := range jobs {
		count[j.state]++
	}
	for g := bl.groups.all.head; g != nil; g = g.node.next {
		for _, s := range g.lists {
			if err := s.check(held, jobWaiting); err != nil {
				return err
			}
		}
	}
	if bl.length() != count[jobWaiting] || bl.dispatched != count[jobDispatched] {
		return fmt.Errorf("%d jobs wait and %d are dispatched, %d and %d are in these states", bl.length(), bl.dispatched, count[jobWaiting], count[jobDispatched])
	}
	for _, h := range []*delayHeap{&bl.delayed, &bl.withheld} {
		for i, j := range *h {
			if j.state != jobDelayed || bl.heapOf(j) != h || j.runs.heapIndex != i || !held.has(j) {
				return fmt.Errorf("delayed: %s is at %d, in state %d", j.ID, i, j.state)
			}
		}
	}
	if bl.delayedJobs() != count[jobDelayed] {
		return fmt.Errorf("%d jobs are delayed, %d are in that state", bl.delayedJobs(), count[jobDelayed])
	}
	return nil
}

// check verifies that a list has only held jobs in one state.
func (l *jobList) check(held *heldJobs, state jobState) error {
	n := 0
	for j := l.head; j != nil; j = j.next {
		if n++; j.state != state || !held.has(j) || n > l.length {
			return fmt.Errorf("%s is among %d %s jobs, in the state %s", j.ID, l.length, state, j.state)
		}
	}
	if n != l.length {
		return fmt.Errorf("a list has %d %s jobs, counted %d", l.length, state, n)
	}
	return nil
}

// check verifies that the list of dead jobs has them all.
func (c *common) check(held *heldJobs) error {
	dead := 0
	for j := range held.jobs.All() {
		if j.state == jobDead {
			dead++
		}
	}
	if dead != c.dead.length {
		return fmt.Errorf("%d jobs are dead, %d are in that state", c.dead.length, dead)
	}
	return c.dead.check(held, jobDead)
}

func (l *line) check() error {
	open := 0
	for s := l.turns.first(); s != nil; s = l.turns.after(s) {
		if g := s.group; s.length == 0 || g.limit > 0 && g.dispatched >= g.limit {
			return fmt.Errorf("group %q has a turn with %d jobs, while %d are dispatched", g.name, s.length, g.dispatched)
		}
		open += s.length
	}
	if open != l.open {
		return fmt.Errorf("a line has %d open jobs, counted %d", l.open, open)
	}
	return nil
}

// check verifies that the timetable has exactly the scheduled jobs.
func (t *timetable) check(jobs iter.Seq[*Job]) error {
	scheduled := 0
	for j := range jobs {
		if j.state != jobScheduled {
			continue
		}
		if scheduled++; *t.link(j) != j || dueBefore(j, t.first) {
			return fmt.Errorf("scheduled job %s is not in its place", j.ID)
		}
	}
	if scheduled != t.length {
		return fmt.Errorf("%d jobs are scheduled, counted %d", t.length, scheduled)
	}
	return nil
}

// check verifies that the cohorts count the waiting and buffered jobs, and no others.
func (a *ages) check(jobs iter.Seq[*Job]) error {
	var byPriority [priorities]int
	counted := make([]int, len(a.cohorts))
	for j := range jobs {
		unstarted := j.state == jobWaiting || j.state == jobDispatched && j.sequence > j.binding.started
		if unstarted != (j.cohort != 0) {
			return fmt.Errorf("job %s is in state %d and in cohort %d", j.ID, j.state, j.cohort)
		}
		if unstarted {
			counted[a.index(j)]++
			byPriority[j.priority()]++
		}
	}
	for i, c := range a.cohorts {
		if c.jobs != counted[i] {
			return fmt.Errorf("the cohort of %v has %d jobs, counted %d", c.since, c.jobs, counted[i])
		}
	}
	if byPriority != a.byPriority {
		return fmt.Errorf("unstarted jobs by priority: %v, counted %v", a.byPriority, byPriority)
	}
	return nil
}

// check recounts the jobs of each group, and the sums.
func (all *groups) check(jobs iter.Seq[*Job]) error {
	recounts := map[*group]*group{&all.none: {}}
	for j := range jobs {
		if g := all.of(j); 1<<j.state&inGroup != 0 {
			if recounts[g] == nil {
				recounts[g] = &group{}
			}
			recounts[g].count(j.state, 1)
		}
	}
	var sums groupSums
	for g := all.all.head; g != nil; g = g.node.next {
		if r := recounts[g]; r == nil || r.waiting != g.waiting || r.delayed != g.delayed || r.dispatched != g.dispatched {
			return fmt.Errorf("group %+v, counted %+v", *g, r)
		}
		sums.add(g, 1)
	}
	if sums != all.groupSums || len(recounts) != len(all.byName)+1 {
		return fmt.Errorf("%d groups have %+v, counted %d with %+v", len(all.byName), all.groupSums, len(recounts)-1, sums)
	}
	return nil
}

package core

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
)

// check recounts the jobs of each tag and each set.
func (ts *tags) check(held *heldJobs, jobs iter.Seq[*Job]) error {
	type counts struct{ holds, members, unfinished, live, dead, started int }
	ofTag, ofSet, joins := map[*tag]*counts{}, map[*set]*counts{nil: {}}, 0
	for _, t := range ts.byName {
		ofTag[t] = &counts{}
		for _, s := range t.sets {
			ofSet[s] = &counts{}
		}
	}
	for _, r := range ts.expiry.pending {
		ofTag[ts.byName[r.Tag]].holds++
	}
	for j := range jobs {
		s, jn, alive := ts.setOf(j), ts.joins[j], (1+sign(j.state != jobDead))/2
		if j.tag() != "" && (s == nil || j.StoreSequence <= s.span.After || j.StoreSequence > s.span.Last) || j.after() != "" && (jn == nil || ofSet[jn.own] == nil) {
			return fmt.Errorf("job %s is missing from its set", j.ID)
		}
		if s != nil {
			if ofTag[s.tag].holds++; j.state.started() {
				ofSet[s].started++
			}
			for _, n := range []*counts{ofTag[s.tag], ofSet[s]} {
				n.members, n.unfinished = n.members+1, n.unfinished+alive
			}
		}
		if jn != nil {
			joins, ofTag[jn.tag].holds = joins+1, ofTag[jn.tag].holds+1
			ofSet[jn.own].live, ofSet[jn.own].dead = ofSet[jn.own].live+alive, ofSet[jn.own].dead+1-alive
			if jn.late {
				ofTag[jn.tag].live += alive
			}
		}
	}
	for t, n := range ofTag {
		if *n != (counts{t.holds, t.members, t.unfinished, t.lateJoins, 0, 0}) || t.holds == 0 && t.loaded && !t.isIdle || !t.loaded && !slices.Contains(ts.wanted, t) {
			return fmt.Errorf("the tag %+v has the counts %+v", *t, *n)
		}
		for _, s := range t.sets {
			if *ofSet[s] != (counts{0, s.members, s.unfinished, s.liveJoins, s.deadJoins, s.started}) || s.withoutRoom.length > 0 && !slices.Contains(ts.crowded, s) ||
				s.unfinished == 0 && s.waiters.length > 0 || s != t.latest() && s.summary.Closed == 0 {
				return fmt.Errorf("the set %+v of the tag %q has the counts %+v", *s, t.name, *ofSet[s])
			}
			if err := cmp.Or(s.waiters.check(held, jobBlocked), s.withoutRoom.check(held, jobBlocked)); err != nil {
				return err
			}
		}
	}
	if joins != len(ts.joins) || len(ofSet)-1 != ts.sets {
		return fmt.Errorf("there are %d joins and %d sets, counted %d and %d", len(ts.joins), ts.sets, joins, len(ofSet)-1)
	}
	return cmp.Or(ts.ripe.check(held, jobBlocked), ts.closing.check(held, jobBlocked), ts.heldBack.check(held, jobBlocked))
}

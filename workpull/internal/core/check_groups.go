package core

import "fmt"

// checkGroups recounts the groups, their lines, and the starts that are not reported.
func (p *Producer) checkGroups() error {
	all, recounts := &p.groups, map[*group]*group{&p.groups.none: {}}
	for j := range p.jobs.All() {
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
	if gate := p.admissions.gate; gate != nil && gate.Jobs() != p.counted() {
		return fmt.Errorf("the gate has %d jobs, counted %d", gate.Jobs(), p.counted())
	}
	for _, l := range p.allLines() {
		if err := l.check(); err != nil {
			return err
		}
	}
	starting := 0
	for _, b := range p.ordered {
		if b != nil && b.starting {
			starting++
		}
	}
	if starting != p.rate.unreported {
		return fmt.Errorf("%d starts are not reported, counted %d", p.rate.unreported, starting)
	}
	return nil
}

func (l *line) check() error {
	open := 0
	for s := l.turns.head; s != nil; s = s.node.next {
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

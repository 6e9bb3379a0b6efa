package report

import (
	"cmp"
	"slices"

	"github.com/workpull/operator/job"
)

// MostStuck bounds the entries of Producer.Stuck for each cause, except in a Lane.
const MostStuck = 5

// HasStuck reports whether some kind is stuck for a cause.
func (p *Producer) HasStuck(cause job.StuckCause) bool {
	return slices.ContainsFunc(p.Stuck, func(s job.Stuck) bool { return s.Cause == cause })
}

// addStuck keeps the entries of each cause that have lasted longest, in that order.
func (p *Producer) addStuck(more []job.Stuck) {
	if len(more) == 0 {
		return
	}
	all := slices.Concat(p.Stuck, more)
	slices.SortStableFunc(all, func(a, b job.Stuck) int { return cmp.Compare(b.Seconds, a.Seconds) })
	seen := map[job.StuckCause]int{}
	p.Stuck = nil
	for _, s := range all {
		if seen[s.Cause]++; seen[s.Cause] <= MostStuck {
			p.Stuck = append(p.Stuck, s)
		}
	}
}

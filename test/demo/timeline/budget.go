package timeline

import (
	"fmt"
	"iter"
	"slices"
	"time"
)

// colors tell pools apart, also for readers with a color vision deficiency.
var colors = []string{"#0072b2", "#e69f00", "#009e73", "#cc79a7"}

// Part is one pool's part of a budget at one moment.
type Part struct {
	// Jobs counts the unfinished jobs of the pool's producer.
	Jobs int
	// Share is what the budget gives to the pool, Used what its workers request, and Ready the part of that whose workers
	// are ready. All are in the unit of the budget.
	Share, Used, Ready int
}

// Division is the state of a budget at one moment.
type Division struct {
	// At is the time since the start of the timeline.
	At time.Duration
	// Parts are in the order of Budget.Pools.
	Parts []Part
}

// Budget is one run of the pools of a WorkerBudget.
type Budget struct {
	// Unit names what is shared, such as "GPUs".
	Unit  string
	Limit int
	Pools []string
	// Samples are in the order of their time.
	Samples []Division
}

// Check returns an error if the pools ever used more than the limit.
func (b *Budget) Check() error {
	for at, used := range b.sums(0, len(b.Pools), func(p Part) int { return p.Used }) {
		if used > b.Limit {
			return fmt.Errorf("after %s, the pools used %d %s of %d", at, used, b.Unit, b.Limit)
		}
	}
	return nil
}

// SVG plots the jobs of each pool, the shares, and what the ready workers use. It returns ErrTooShort if the samples
// span no time.
func (b *Budget) SVG() ([]byte, error) {
	if len(b.Samples) == 0 || b.Samples[len(b.Samples)-1].At <= 0 {
		return nil, ErrTooShort
	}
	f := newFigure(3, b.Samples[len(b.Samples)-1].At)
	peak := 0
	for _, s := range b.Samples {
		for _, part := range s.Parts {
			peak = max(peak, part.Jobs)
		}
	}
	jobs := f.openPanel(peak)
	for i, pool := range slices.Backward(b.Pools) {
		jobs.steps(pool, fmt.Sprintf(`fill="none" stroke="%s" stroke-width="1.5"`, colors[i%len(colors)]), b.sums(i, i+1, func(p Part) int { return p.Jobs }))
	}
	jobs.close("unfinished jobs")

	shares := f.openPanel(b.Limit)
	b.stack(shares, func(p Part) int { return p.Share })
	shares.close("share, in " + b.Unit)

	used := f.openPanel(b.Limit)
	used.steps("not ready", `fill="#ccc"`, b.sums(0, len(b.Pools), func(p Part) int { return p.Used }))
	b.stack(used, func(p Part) int { return p.Ready })
	used.close(b.Unit + " in use")
	return f.close(), nil
}

// stack draws the counts of the pools on top of each other. Each area covers the lower part of the one before it.
func (b *Budget) stack(p *panel, count func(Part) int) {
	for i, pool := range slices.Backward(b.Pools) {
		p.steps(pool, fmt.Sprintf(`fill="%s"`, colors[i%len(colors)]), b.sums(0, i+1, count))
	}
}

// sums returns for each sample its time, and the sum of a count over Pools[from:to].
func (b *Budget) sums(from, to int, count func(Part) int) iter.Seq2[time.Duration, int] {
	return func(yield func(time.Duration, int) bool) {
		for _, s := range b.Samples {
			sum := 0
			for _, part := range s.Parts[from:to] {
				sum += count(part)
			}
			if !yield(s.At, sum) {
				return
			}
		}
	}
}

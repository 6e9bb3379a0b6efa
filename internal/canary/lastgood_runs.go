package canary

import "time"

// The runs at the last good template answer doubts.

// LastGoodConfirmed counts a job that the last good template has confirmed.
func (c *Comparison) LastGoodConfirmed(m *Mark, r Run) {
	if m.FailedIn() != c {
		m = &Mark{}
	}
	k := c.kind(r.Kind)
	c.lastGoodWorks, k.lastGoodWorks = true, true
	if d := k.doubtOf(m); d != nil {
		d.rescued(&r, k.enough(d, m), m.failures == many)
	}
}

// LastGoodFailed counts a failed run at the last good template. If it is not to be charged, the result is how long the job waits.
func (c *Comparison) LastGoodFailed(m *Mark, r Run) (wait time.Duration) {
	k, ours := c.kind(r.Kind), m.FailedIn() == c
	d := &k.all
	if ours && k.doubtOf(m) == &k.some {
		d = &k.some
	}
	d.lastGood.fail(r.At)
	d.failedToo(r.At)
	trusted := !c.provisional(k) && (!c.Returned || d.warm || d.lastGood.lasts(2, c.patience(c.lastGoodWorks)))
	mayWait, dies := !r.Only && !r.Repeats, r.Last || r.Dead
	switch {
	case ours && trusted:
		c.clear(k, d, m)
	case ours:
		if m.set(canariesTurn, true); mayWait && (dies || m.is(witness)) {
			wait = m.Spare(MaxSpares)
		}
	case c.Returned && mayWait && dies && m.in == nil: // the job may be of a kind that only the canaries know
		wait = m.Spare(MaxSpares)
		fallthrough
	default:
		m.set(cleared, m.is(cleared) || trusted)
	}
	if m.is(cleared) {
		k.clearedAt = r.At
	}
	c.excuse(k, d)
	return wait
}

// clear takes a job out of the evidence, because both templates have failed it.
func (c *Comparison) clear(k *kind, d *doubt, m *Mark) {
	if m.set(cleared, true); d == &k.some {
		k.bad++
	}
	if d.open() && m.doubt == d.id {
		if d.jobs--; d.jobs == 0 && !d.hangs {
			d.canaries, d.died = streak{}, 0
		}
	}
}

// LastGoodRefused counts a run at the last good template whose handler was unavailable.
func (c *Comparison) LastGoodRefused(r Run) {
	k := c.kind(r.Kind)
	d := &k.all
	d.lastGood.refuse(r.At)
	d.failedToo(r.At)
	c.excuse(k, d)
}

// LastGoodRuns notes a run that goes on at the last good template.
func (c *Comparison) LastGoodRuns(r Run, hangs bool) {
	k := c.kind(r.Kind)
	switch d := &k.all; {
	case !hangs:
		d.expectNews(r.At)
	case hangs && d.hangs && (d.done == 0 || r.began() > d.doneAt):
		d.lastGood.hang(&r)
		d.failedToo(r.At)
		c.excuse(k, d)
	}
}

// noBetter reports whether the last good template has failed the jobs of a doubt for as long as a cold start could take.
func (c *Comparison) noBetter(d *doubt) bool {
	return d.lastGood.lasts(2, c.patience(c.lastGoodWorks)) || !c.Returned && d.lastGood.runs() >= many
}

// excuse ends a doubt if the last good template is no better.
func (c *Comparison) excuse(k *kind, d *doubt) {
	if c.noBetter(d) && !c.provisional(k) {
		d.restart()
		d.excuses, d.tainted, d.warm = true, true, true
	}
}

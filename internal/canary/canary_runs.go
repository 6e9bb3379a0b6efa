package canary

import "time"

// The runs at canaries raise and end doubts.

// CanaryConfirmed counts a job that a canary has confirmed.
func (c *Comparison) CanaryConfirmed(m *Mark, r Run) {
	c.tally.Confirmed++
	k := c.kind(r.Kind)
	if k.confirmed, k.confirmedAt = k.confirmed+1, r.At; k.all.open() || k.all.tainted || k.all.excuses {
		k.all = doubt{answer: answer{warm: k.all.warm}}
	}
	if m.FailedIn() == c && k.doubtOf(m) == &k.some {
		k.recovered, k.some = k.recovered+1, doubt{}
	}
}

// CanaryFailed counts a failed run at a canary. If it is not to be charged, the result is how long the job waits.
func (c *Comparison) CanaryFailed(m *Mark, r Run) (wait time.Duration) {
	if c.Against != "" && r.lacksHandler() { // a revert or a release has removed the kind, which the older template must not undo
		return 0
	}
	k := c.kind(r.Kind)
	if m.is(cleared) && (c.Final || k.confirmed > 0 || !r.WorkedBefore || r.At-k.clearedAt < clearedFor) {
		return 0 // otherwise it may have been cleared in an outage
	}
	c.tally.Failed++
	c.tally.LongestFailure, c.tally.Reason = max(c.tally.LongestFailure, r.Took), r.Reason
	c.adopt(k, m)
	m.failures = min(m.failures+1, many)
	m.set(singledOut, m.is(singledOut) || m.confirmed != uint16(k.confirmed))
	d := k.doubtOf(m)
	if d != nil {
		c.count(k, d, m, &r)
		d.canaries.fail(r.At)
		d.failed(r.began())
	}
	if wait = c.spare(k, d, m, &r); wait == 0 && (r.Dead || r.Last) && !r.Repeats && d != nil {
		d.died, d.theirTurn = d.died+1, true
	}
	return wait
}

// adopt makes a job evidence in the comparison, unless it is already.
func (c *Comparison) adopt(k *kind, m *Mark) {
	if m.in != c {
		*m = Mark{in: c, confirmed: uint16(k.confirmed), spares: m.spares}
	}
	m.set(cleared, false)
}

func (c *Comparison) count(k *kind, d *doubt, m *Mark, r *Run) {
	c.begin(k, d, r)
	if m.doubt != d.id {
		m.doubt, d.jobs = d.id, d.jobs+1
	}
}

func (c *Comparison) begin(k *kind, d *doubt, r *Run) {
	if !d.open() {
		c.doubts = max(c.doubts+1, 1)
		d.id, k.workedBefore = c.doubts, r.WorkedBefore
	}
	d.reason = r.Reason
}

// spare decides about the failure of a job that only canaries have failed. It is spared if the job would die of it, is a
// witness, or is known to be innocent.
func (c *Comparison) spare(k *kind, d *doubt, m *Mark, r *Run) time.Duration {
	if c.Final || r.Only || r.Dead || r.Repeats || m.is(singledOut) && k.failsAnyway() {
		m.set(witness, m.is(witness) && r.Repeats)
		return 0
	}
	lasts, hadTurn := d != nil && c.lasts(k, d), m.is(canariesTurn)
	if !m.is(witness) && c.Against != "" && !r.Hurried && k.takeWitness(r.At) {
		m.set(witness, true)
		hadTurn = true
	}
	m.set(canariesTurn, !lasts && m.is(witness))
	if !m.IsWitness() && !r.Last && (!lasts || d.enoughAt == 0) {
		return 0
	}
	wait := m.Spare(MaxSpares)
	if hadTurn && lasts && c.ready { // the last good template must meet the same world
		return min(wait, time.Second)
	}
	return wait
}

// CanaryRefused counts a run at a canary whose handler was unavailable.
func (c *Comparison) CanaryRefused(r Run) {
	c.tally.Failed++
	k := c.kind(r.Kind)
	c.begin(k, &k.all, &r)
	k.all.canaries.refuse(r.At)
	k.all.failed(r.began())
}

// CanaryRuns notes a run at a canary that is within the usual time of its kind.
func (c *Comparison) CanaryRuns(r Run) { c.kind(r.Kind).all.runningAt = r.At }

// CanaryHangs notes a run at a canary that has far outlasted that time. It counts unless canaries have confirmed such a job since it began.
func (c *Comparison) CanaryHangs(m *Mark, r Run) {
	k := c.kind(r.Kind)
	if k.confirmed > 0 && r.began() <= k.confirmedAt {
		return
	}
	d := &k.all
	c.adopt(k, m)
	c.count(k, d, m, &r)
	m.flags = hung | witness
	d.canaries.hang(&r)
	d.failed(r.At - refutedWithin) // hung jobs end one after the other when an outage does
	d.hangs = true
}

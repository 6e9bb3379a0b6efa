package canary

import (
	"slices"
	"time"
)

// Comparison follows the runs at the pods of a Set. Its methods take constant time, except Use, Ready and Tally.
type Comparison struct {
	Set
	tally Tally
	kinds map[string]*kind
	// whole is set if the comparison began while the pool could go back, so that it knows what the template has done since.
	whole bool
	// A pod of the last good template can take jobs, and a canary can.
	ready, canariesReady bool
	lastGoodWorks        bool   // it has confirmed a job
	summoner             string // the returned pod for which jobs were last summoned
	doubts               uint16
}

// Use gives the comparison its pods. The zero Set ends it.
func (c *Comparison) Use(set Set) {
	if set.Against != c.Against {
		c.lastGoodWorks, c.ready = false, false
		for _, k := range c.kinds {
			k.all.answer, k.some.answer, k.lastGoodWorks = answer{newsAt: k.all.newsAt}, answer{newsAt: k.some.newsAt}, false
		}
	}
	if c.Set, c.whole = set, c.whole || !set.Final; set.Name == "" {
		c.kinds = nil
	}
}

// Ready says which of the templates have a pod that can take jobs. It reports whether the last good one has just returned.
// The caller should then offer the failed jobs to Summon.
func (c *Comparison) Ready(now time.Duration, canaries, lastGood bool) (returned bool) {
	c.ready, c.canariesReady = lastGood, canaries
	if returned = lastGood && c.Returned && !slices.Contains(c.LastGood, c.summoner); returned {
		c.summoner, c.lastGoodWorks = c.LastGood[0], false
		for _, k := range c.kinds {
			k.all.forgetAnswer(now)
			k.some.lastGood, k.some.warm, k.witnesses = streak{}, false, 0
			k.all.expectNews(now)
			k.some.expectNews(now)
		}
	}
	return returned
}

// Summon reports whether a job that waits for a retry should run now, for a pod that has returned. Canaries get the first
// try, which tells a bad template from an outage that has ended.
func (c *Comparison) Summon(now time.Duration, m *Mark, name string) bool {
	k := c.kind(name)
	if d := k.doubtOf(m); d == nil || !c.lasts(k, d) || m.spares >= MaxSpares || !m.is(witness) && !k.takeWitness(now) {
		return false
	}
	m.set(witness|canariesTurn, true)
	return true
}

func (c *Comparison) kind(name string) *kind {
	k := c.kinds[name]
	if k == nil {
		if k = (&kind{name: name}); c.kinds == nil {
			c.kinds = map[string]*kind{}
		}
		c.kinds[name] = k
	}
	return k
}

// lasts reports whether a doubt is old enough for a verdict. Dying jobs shorten that, unless the canaries may be cold.
func (c *Comparison) lasts(k *kind, d *doubt) bool {
	return d.canaries.lasts(k.pattern(), c.patience(c.tally.Confirmed > 0)) || d.died >= many && c.tally.Confirmed > 0
}

// patience returns how long a template may be unavailable. One that has confirmed a job is not loading a model.
func (c *Comparison) patience(works bool) time.Duration {
	if works {
		return WarmUp
	}
	return max(c.Patience, WarmUp)
}

// provisional reports whether the last good template may have the same fault in a kind.
func (c *Comparison) provisional(k *kind) bool { return c.Provisional && !k.lastGoodWorks }

// Kills reports whether canaries have let many jobs of a kind die, and have confirmed no job at all.
func (c *Comparison) Kills(name string) bool {
	return c.Against != "" && !c.Final && c.tally.Confirmed == 0 && c.kind(name).all.died >= many && !c.kind(name).all.excuses
}

// Prefers returns the pods at which a job's next run gives the most evidence, or nil if any will do.
func (c *Comparison) Prefers(now time.Duration, m *Mark, name string, only bool) []string {
	if c.Against == "" || c.Final || m.is(cleared) && !c.Returned {
		return nil
	}
	if m.FailedIn() == c {
		if m.is(canariesTurn) {
			return c.Canaries
		}
		return c.LastGood
	}
	switch k := c.kind(name); {
	case k.all.hangs && (k.all.jobs > 1 && !k.mayBeLongJobs(&k.all) || now-k.all.runningAt < refutedWithin): // otherwise a canary may show that one long job was an exception
		return c.LastGood
	case k.all.theirTurn, only && k.all.jobs > k.all.died, k.all.jobs >= many && now-k.all.canaries.last < refutedWithin:
		return c.LastGood
	case k.confirmed == 0, k.all.open(), c.Returned:
		return c.Canaries
	}
	return nil
}

// Tally returns what the comparison has found.
func (c *Comparison) Tally(now time.Duration) Tally {
	t := c.tally
	for _, k := range c.kinds {
		for _, d := range [...]*doubt{&k.all, &k.some} {
			f := Finding{Stage: c.judge(now, k, d), Kind: k.name, Jobs: d.jobs, Excused: d.excuses, Hangs: d.hangs, Kills: d.died > 0}
			if f.Stage > Clear && f.outweighs(&t.Finding) {
				t.Finding, t.Reason = f, d.reason
			}
		}
		t.Unexplained = t.Unexplained || k.all.canaries.failures > 0 && !k.all.excuses
	}
	return t
}

// judge returns the stage of a doubt.
func (c *Comparison) judge(now time.Duration, k *kind, d *doubt) Stage {
	lasts := c.lasts(k, d)
	switch {
	case c.Final && c.whole && d == &k.all && k.regressed(now):
		return Suspect
	case c.Final, d == &k.some && k.failsAnyway(), k.mayBeLongJobs(d), !d.open() && (!d.overlooked || d.lapsed(now)):
		return Clear
	case lasts && d.unrefuted(now) && (d.relapsed || d.followed || d.overlooked || !d.tainted && k.confirmed == 0):
		return Bad
	case lasts && d.unrefuted(now): // the canaries must fail for another minute
		d.restart()
		d.overlooked, d.newsAt = true, now
	case d.lapsed(now) && (c.ready || len(c.LastGood) == 0):
		return Clear
	case c.noBetter(d):
		return BothFail
	case lasts, c.Kills(k.name):
		return Suspect
	case k.confirmed > 0 && d == &k.all && d.canaries.runs() < repeated && !d.overlooked: // some kind's last run has always failed
		return Clear
	}
	return Doubted
}

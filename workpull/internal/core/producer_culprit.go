package core

import (
	"fmt"
	"time"
)

// A job that crashes or breaks its process while it is alone there is a culprit (docs/decisions/003-attempts-and-suspects.md).
// It rests after each time, so that other jobs get the new process first. Their success shows that the job is at
// fault, and not an outage. It is then dead after a few times, whatever attempts it has left.

// MaxCrashes is how often a job may crash or break its process while it is alone there.
const MaxCrashes = 3

var culpritNote = fmt.Sprintf("it has crashed or broken its process %d times, while other jobs succeeded: ", MaxCrashes)

// crashMark is what a job remembers of the processes that have ended while they held it.
type crashMark struct {
	first, last uint64        // the tokens of the latest dispatches at those times
	restsSince  time.Duration // or 0
	alone       uint8         // the times that it was alone
	lag         uint8         // the seconds by which its rest is longer
	// convicts is set if a crash of its present run would be no sign of an outage. See crew.hasProved.
	convicts, guilty bool
}

// note records the end of a process.
func (m *crashMark) note(lastToken uint64) {
	if m.last = lastToken; m.first == 0 {
		m.first = lastToken
	}
}

// countCrash notes that a job has ended its process while it was alone there. It is not guilty if the run began
// during an outage, although that may be over by now.
func (p *Producer) countCrash(now time.Duration, j *Job) {
	l, m := p.lanes.of(j), &j.editRuns().crash
	if m.alone == 0 || l.harmful() { // one job cannot make its lane rest
		p.lanes.countHarm(now, l, crashRest)
	}
	m.note(p.workers.lastToken)
	if m.alone = min(m.alone+1, MaxCrashes); m.alone > 1 || j.isolated {
		m.restsSince = now
	}
	c := l.set.crew
	c.noteCrash(m)
	m.guilty = m.alone == MaxCrashes && m.convicts && c.hasProved(m)
}

// noteDispatch prepares countCrash for a job's next run.
func (j *Job) noteDispatch(c *crew) {
	if j.runs != nil {
		j.runs.crash.convicts = c.hasProved(&j.runs.crash)
	}
}

// reason returns the reason of a job's failure, which says so if the job is dead as a culprit.
func (m *crashMark) reason(text string) string {
	if m.guilty {
		return culpritNote + text
	}
	return text
}

// restsUntil returns the earliest end of a job's rest, or 0.
func (c *ProducerConfig) restsUntil(j *Job) time.Duration {
	if j.runs.crash.restsSince == 0 || j.expires() {
		return 0
	}
	return j.runs.crash.restsSince + min(crashRest, c.LastBackoff)
}

// rests reports whether a job whose delay has ended must wait another second for the success of another one. The time in which other
// jobs wait for a process does not count.
func (p *Producer) rests(now time.Duration, j *Job) bool {
	l, m := p.lanes.of(j), &j.runs.crash
	if p.cfgOf(j).restsUntil(j) == 0 {
		return false
	}
	waiting := l.set.sums.waiting > 0
	if waiting && l.set.crew.usable == 0 {
		m.restsSince = now
	}
	if l.set.crew.provenToken > m.last || now-m.restsSince >= min(longestRest, l.cfg.LastBackoff) || !waiting && l.backlog.delayedJobs() == 0 {
		if m.lag == 0 {
			m.restsSince = 0
			return false
		}
		m.lag--
	}
	return true
}

package canary

import "time"

const (
	// WarmUp is how long pods must fail until that counts. It covers a cold start, a hiccup and a run of bad luck.
	WarmUp = time.Minute
	// repeated is the number of failures, or of confirmations, from which they are taken for a pattern.
	repeated = 3
	// many is the number of failed jobs, or of one job's failures, that chance does not explain.
	many = 5
	// refutedWithin is how long canaries have to confirm a job after the last good template has. An outage may have ended.
	refutedWithin = 15 * time.Second
	// atOnce is the longest time between two runs that met the same world.
	atOnce = 5 * time.Second
	// A doubt lapses after two of its usual gaps without a run, within these bounds.
	shortestLapse, longestLapse = 2 * time.Minute, 30 * time.Minute
)

// streak is the failures of one template since its last confirmation.
type streak struct {
	failures, refusals int
	since, last        time.Duration
}

// fail adds a failure. The time for which the handler was unavailable before does not count.
func (s *streak) fail(at time.Duration) {
	if s.failures++; s.failures == 1 {
		s.since = at
	}
	s.last = max(s.last, at)
}

func (s *streak) refuse(at time.Duration) {
	if s.runs() == 0 {
		s.since = at
	}
	s.refusals, s.last = s.refusals+1, at
}

// hang counts a run as a series of failures since its start.
func (s *streak) hang(r *Run) {
	s.fail(r.began())
	s.failures, s.since, s.last = max(min(s.failures, many), repeated), min(s.since, r.began()), r.At
}

func (s *streak) runs() int { return s.failures + s.refusals }

// lasts reports whether a cold start cannot explain the streak.
func (s *streak) lasts(failures int, patience time.Duration) bool {
	span := s.last - s.since
	return s.failures >= failures && span >= WarmUp || s.refusals > 1 && span >= patience
}

// doubt is the evidence that canaries cannot do some jobs. It ends when a canary confirms one of them.
type doubt struct {
	id         uint16
	canaries   streak
	jobs, died int
	reason     string
	hangs      bool
	theirTurn  bool          // a job has died, and the last good template has had none since
	runningAt  time.Duration // when a canary last ran such a job in its usual time
	answer
	// overlooked is set once the last good template has done the jobs, but the end of an outage could explain that.
	overlooked bool
}

// answer is what the last good template has made of the jobs of a doubt.
type answer struct {
	lastGood streak
	warm     bool          // its pod has confirmed such a job, or has had the time to
	excuses  bool          // it has failed them for long, and has confirmed none since
	done     int           // its confirmations, less its failures since the first
	doneAt   time.Duration // the first of them
	enoughAt time.Duration // when there were enough of them, or 0
	newsAt   time.Duration // when it last worked towards that
	relapsed bool          // a run that began after doneAt has failed at a canary
	followed bool          // it has confirmed a job right after a canary failed it
	tainted  bool          // it has failed too, so an outage may have ended
}

func (d *doubt) open() bool { return d.canaries.runs() > 0 }

// restart forgets the canaries' failures, and what the last good template has done since.
func (d *doubt) restart() {
	*d = doubt{id: d.id, overlooked: d.overlooked, answer: answer{warm: d.warm, excuses: d.excuses}}
}

// forgetAnswer leaves the canaries' failures, which need the answer of a pod that has just returned. It may have given
// that already.
func (d *doubt) forgetAnswer(now time.Duration) {
	if d.done == 0 || now-d.doneAt > atOnce {
		d.answer = answer{excuses: d.excuses, tainted: d.tainted}
	}
}

// failed notes a run that has failed at a canary, or hangs there.
func (d *doubt) failed(began time.Duration) {
	d.relapsed = d.relapsed || d.done > 0 && began > d.doneAt
}

// rescued notes a confirmation of the last good template. repeats says whether canaries have failed this job repeatedly.
func (d *doubt) rescued(r *Run, enough int, repeats bool) {
	d.lastGood, d.warm, d.excuses, d.theirTurn = streak{}, true, false, false
	if !d.open() {
		d.tainted = false
		return
	}
	if d.done++; d.done == 1 {
		d.doneAt = r.At
	}
	d.followed = d.followed || repeats && r.began()-d.canaries.last < atOnce
	if d.expectNews(r.At); d.enoughAt == 0 && d.done >= enough {
		d.enoughAt = r.At
	}
}

// failedToo notes that a run of the last good template has failed. That cancels one confirmation, because some runs
// may always fail.
func (d *doubt) failedToo(at time.Duration) {
	if d.done = max(d.done-1, 0); d.done == 0 {
		d.enoughAt, d.relapsed, d.followed = 0, false, false
	}
	d.tainted, d.theirTurn = true, false
	d.expectNews(at)
}

// expectNews keeps a doubt from lapsing while the last good template works on an answer.
func (d *doubt) expectNews(now time.Duration) {
	if d.open() && d.enoughAt == 0 {
		d.newsAt = now
	}
}

// lapsed reports whether jobs have stopped coming, so that no verdict is to be expected.
func (d *doubt) lapsed(now time.Duration) bool {
	gap := (d.canaries.last - d.canaries.since) / time.Duration(max(d.canaries.runs()-1, 1))
	return now-max(d.canaries.last, d.newsAt) > min(max(2*gap, shortestLapse), longestLapse)
}

// unrefuted reports whether the last good template has done enough of the jobs, and canaries have had time to do one.
func (d *doubt) unrefuted(now time.Duration) bool {
	return d.enoughAt > 0 && (d.relapsed || now-max(d.enoughAt, d.runningAt) >= refutedWithin)
}

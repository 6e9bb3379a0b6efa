package canary

import "time"

const (
	// witnessEvery is how often a kind gets another witness, once it has had many.
	witnessEvery = 2 * time.Minute
	// reportedFor is how long a final comparison reports a kind after its last failure.
	reportedFor = 24 * time.Hour
	// clearedFor is how long jobs that both templates have failed are no evidence against a kind that canaries have never done.
	clearedFor = 5 * time.Minute
)

// kind is the evidence from one kind of job.
type kind struct {
	name          string
	confirmed     uint64 // by canaries
	confirmedAt   time.Duration
	workedBefore  bool // another template had confirmed such a job before canaries failed the first
	lastGoodWorks bool // the last good template has confirmed one
	// all is the doubt that canaries can do any job of the kind. some is the doubt about the jobs that they fail repeatedly
	// while they confirm others. It finds the kinds that have no header.
	all, some doubt
	// Of the latter jobs, canaries have confirmed recovered in the end, and the last good template has failed bad.
	recovered, bad int

	witnesses int
	witnessAt time.Duration
	clearedAt time.Duration // when the last good template last cleared a job
}

// doubtOf returns the doubt for which a job is evidence, or nil.
func (k *kind) doubtOf(m *Mark) *doubt {
	switch {
	case !m.is(singledOut):
		return &k.all
	case m.failures < many || k.failsAnyway():
		return nil
	}
	return &k.some
}

// failsAnyway reports whether the kind is known to have bad jobs, or a handler that fails at random. Its single jobs then
// start no more old code.
func (k *kind) failsAnyway() bool { return k.recovered+k.bad >= repeated && k.some.done == 0 }

// mayBeLongJobs reports whether canaries have done the kind, and too few of its jobs hang to rule out honest long ones.
func (k *kind) mayBeLongJobs(d *doubt) bool { return d.hangs && k.confirmed > 0 && d.jobs < repeated }

// pattern returns how many runs with the same outcome are no chance. It takes fewer if the kind has worked until the release.
func (k *kind) pattern() int {
	if k.workedBefore && k.confirmed == 0 && k.all.died > 0 {
		return repeated - 1
	}
	return repeated
}

// enough returns how many confirmations of the last good template answer a doubt, if a job is the latest of them.
func (k *kind) enough(d *doubt, m *Mark) int {
	switch {
	case d == &k.some:
		return 2 + repeated*k.recovered
	case m.beyondChance():
		return 1
	}
	return k.pattern() // a job that is dead or still hangs runs nowhere else, so other jobs stand in for it
}

// takeWitness reports whether the kind may have another witness, and counts it.
func (k *kind) takeWitness(now time.Duration) bool {
	if k.witnesses >= many && now-k.witnessAt < witnessEvery {
		return false
	}
	k.witnesses, k.witnessAt = k.witnesses+1, now
	return true
}

// regressed reports whether a kind that used to work has only failed under the template. One dead job may be a bad one.
func (k *kind) regressed(now time.Duration) bool {
	s := &k.all.canaries
	return k.workedBefore && k.confirmed == 0 && s.failures > min(k.all.died, 1) && now-s.since >= WarmUp && now-s.last < reportedFor
}

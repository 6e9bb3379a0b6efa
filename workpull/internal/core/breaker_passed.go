package core

// jobsPerSuccess is how many jobs of a backlog one success can show to be bad, once the breaker has opened. Even in an
// outage a rare job succeeds, because it does not need the service.
const jobsPerSuccess = 1000

// passedJobs are the jobs that a successful probe has passed. They count as bad if they fail, so that the rest of a run of
// bad jobs does not open the breaker again. The zero value has none.
type passedJobs struct {
	successes int    // since the breaker opened
	unsure    bool   // they are too few for the backlog, so no job becomes bad
	token     uint64 // of the success that closed the breaker last

	// These are store sequences, or 0.
	upTo   uint64 // the youngest probe that has succeeded
	failed uint64 // the youngest of them that has failed
	// goodFrom is the oldest probe that has succeeded beyond that. The jobs from there on are probably good, so their
	// failures are evidence of an outage.
	goodFrom uint64
}

func (pj *passedJobs) any() bool { return pj.upTo > 0 }

// awaits reports whether a success counts even if the job was dispatched before the streak began. Quick bad jobs begin
// the next streak at once, and there may be no further good job.
func (pj *passedJobs) awaits(j *Job) bool { return pj.unsure && j.token > pj.token }

// noteFailure reports whether a job that has failed counts as bad.
func (pj *passedJobs) noteFailure(j *Job) bool {
	if j.StoreSequence > pj.upTo {
		return false
	}
	pj.failed = max(pj.failed, j.StoreSequence)
	return pj.goodFrom == 0 || j.StoreSequence < pj.goodFrom
}

// noteSuccess notes that the service works. No outage then explains a failure among the jobs that seemed good.
func (pj *passedJobs) noteSuccess(j *Job, wasOpen bool, backlog int) {
	if wasOpen {
		pj.token = j.token
	}
	if wasOpen || pj.any() {
		pj.successes++
		pj.unsure = backlog > pj.successes*jobsPerSuccess
	}
	if wasOpen || pj.failed >= pj.goodFrom {
		pj.goodFrom = 0
	}
}

// extend notes a probe that has succeeded.
func (pj *passedJobs) extend(j *Job) {
	s := j.StoreSequence
	if pj.upTo = max(pj.upTo, s); s > pj.failed && (pj.goodFrom == 0 || s < pj.goodFrom) {
		pj.goodFrom = s
	}
}

// middle returns the place between the bad and the good jobs at which a probe tells most, or 0.
func (pj *passedJobs) middle() uint64 {
	if pj.goodFrom <= pj.failed+1 {
		return 0
	}
	return pj.failed + (pj.goodFrom-pj.failed)/2
}

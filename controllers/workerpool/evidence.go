package workerpool

import (
	"fmt"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/display"
)

const (
	// jobsToProve is how many jobs a template must confirm. As many confirmations outweigh one failed run.
	jobsToProve = 20

	manyFailures, jobsToCompare = canary.ManyFailures, canary.JobsToCompare
)

// evidence is what the outcomes of jobs say about a template, whenever they came.
type evidence canary.Tally

// countRefusals takes the runs of an unavailable handler for failures whose jobs are not followed further.
func (e *evidence) countRefusals() {
	e.Failed = max(e.Failed, e.Refused)
	e.Died = max(e.Died, manyFailures)
}

// onlyFails reports whether the template has failed a job, and has confirmed none.
func (e *evidence) onlyFails() bool { return e.Failed > 0 && e.Confirmed == 0 }

func (e *evidence) failsOften() bool { return e.Failed*jobsToProve > e.Confirmed }

// works is what a template needs to become the last good one if it is replaced before its proof.
func (e *evidence) works() bool { return e.Confirmed > 0 && !e.failsOften() }

// suspect reports whether the last good template should try the jobs.
func (e *evidence) suspect() bool {
	stuck := e.Stuck > e.Recovered+e.Cleared+e.RescuedStuck
	return stuck && e.failsOften() || e.onlyFails() && (max(e.Failed, e.Died) >= manyFailures || e.RescuedStuck > 0)
}

// good reports whether the template has confirmed enough jobs, and its failures are rare or are those of the jobs.
func (e *evidence) good() bool {
	explained := e.Recovered + e.Cleared
	return e.Confirmed >= jobsToProve && (!e.failsOften() || explained >= jobsToCompare && explained > e.RescuedStuck)
}

// bad reports whether the template keeps failing jobs that the last good one confirms. A dead job runs nowhere else,
// so other jobs stand in for it.
func (e *evidence) bad() bool {
	if e.Confirmed > 0 {
		return e.Relapses > 0 && e.RescuedStuck >= jobsToCompare && e.RescuedStuck > 4*e.Recovered && e.GoodConfirmed > 4*e.GoodFailed
	}
	return e.Relapses > 0 && e.Rescued >= jobsToCompare || e.Died >= manyFailures && e.GoodConfirmed >= jobsToCompare && e.GoodFailed == 0
}

// lastGoodFails reports whether the last good template is no better. If its pods are busy, they may be about to confirm a job.
func (e *evidence) lastGoodFails(busy bool) bool {
	return e.GoodStreak >= manyFailures || e.GoodFailed > 0 && e.GoodConfirmed == 0 && !busy
}

// message is that of a template which has failed.
func (e *evidence) message(pool *v1alpha1.WorkerPool) string {
	return fmt.Sprintf("the workers of spec.template failed %s and confirmed %s, while the last good template finishes such jobs; "+
		display.WentBack+"; to see the last error, run: %s", display.Counted(int(e.Failed), "attempt"),
		display.Counted(int(e.Confirmed), "job"), display.TopCommand(pool.Namespace, pool.Spec.ProducerRef.Name))
}

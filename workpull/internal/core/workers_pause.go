package core

import (
	"slices"
	"time"
)

// A pod that fails jobs which other pods confirm is paused
// (docs/decisions/021-broken-workers.md has the reasons).
//
// A streak is the failures of a pod since its last confirmation. The evidence against the pod is
// the jobs of its streak that other pods have confirmed. With enough evidence, the next job that
// the pod is given and fails pauses it. So does each failure after a pause, for twice as long.
// The confirmation of one later job ends all of that.

const (
	// longStreak is how many failures make a pod a failing one, and how many of these jobs
	// other pods must confirm before it is paused.
	longStreak = 5
	// probation is how many jobs a pod must confirm, after another pod has confirmed one of its
	// failures, before its confirmations are evidence again. Pods that fail alike at random
	// thus are not paused because of each other.
	probation = 3

	firstPause, lastPause = 5 * time.Second, 5 * time.Minute
)

// failureStreak is what is known against a pod.
type failureStreak struct {
	streak        int
	began, failed time.Duration // the first and the last failure of the streak
	evidence      int
	// afterToken is the token of the latest dispatch when the evidence was complete or the last pause
	// began. Only a later job can pause the pod: an earlier one may have met an outage of all pods.
	afterToken uint64
	trial      bool          // its next job decides on a pause, and may be one that it has failed
	pauses     int           // in this streak
	until      time.Duration // the end of the pause, 0 if there is none
}

func (o *failureStreak) paused() bool { return o.until != 0 }

// has reports whether a failure at this pod is one of its streak.
func (o *failureStreak) has(m podFailure) bool { return o.streak > 0 && m.at >= o.began }

// failedAt notes that a job has failed or got no answer at a pod, and pauses the pod if that is
// due. A job that other pods have failed too may be a bad one, and pauses none.
func (w *workers) failedAt(now time.Duration, o *pod, j *Job) {
	t := j.editRuns()
	elsewhere := slices.ContainsFunc(t.podFailures, func(m podFailure) bool { return m.pod != o.name })
	t.notePodFailure(o.name, now)
	if o.streak++; o.streak == 1 {
		o.began = now
	}
	o.failed = now
	o.failures++
	if o.evidence < longStreak || j.token <= o.afterToken || elsewhere {
		return
	}
	o.afterToken, o.until = w.lastToken, now+min(lastPause, firstPause<<min(o.pauses, 16))
	o.pauses++
	w.indexPod(o)
}

// confirmedAt notes that a pod has confirmed a job. That ends its streak. If the pod has been
// doing well, it is also evidence against the pods that failed the job.
func (w *workers) confirmedAt(now time.Duration, o *pod, j *Job) {
	if o.pauses > 0 && j.token <= o.afterToken { // a long job may have begun before the pod broke
		return
	}
	o.failures, o.worked = 0, true
	trusted := o.probation == 0 && o.streak == 0
	if o.streak >= longStreak {
		o.recovered = now
	}
	if !trusted {
		w.endStreak(o)
		o.probation = max(0, o.probation-1)
	}
	if j.runs == nil {
		return
	}
	var counted []*pod
	for _, m := range slices.Backward(j.runs.podFailures) {
		other := w.pods[m.pod]
		if other == nil || other == o || slices.Contains(counted, other) {
			continue
		}
		counted = append(counted, other)
		other.probation = probation
		if trusted && other.has(m) && m.at >= o.recovered { // else both failed alike
			if other.evidence++; other.evidence == longStreak {
				other.afterToken, other.trial = w.lastToken, true
			}
		}
	}
}

// endStreak forgets a pod's failures, and ends its pause.
func (w *workers) endStreak(o *pod) {
	wasPaused := o.pauses > 0
	o.failureStreak = failureStreak{}
	if wasPaused {
		w.indexPod(o)
	}
}

// expirePause gives a pod jobs again once its pause is over, and forgets old failures.
func (w *workers) expirePause(now time.Duration, o *pod) {
	if o.streak > 0 && now-o.failed > podMemory {
		w.endStreak(o)
	}
	if o.paused() && now >= o.until {
		o.until, o.trial = 0, true
		w.indexPod(o)
	}
}

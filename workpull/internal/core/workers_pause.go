package core

import (
	"slices"
	"time"
)

// A pod that fails jobs which other pods confirm is paused
// (docs/decisions/021-broken-workers.md has the reasons).
//
// A pod's streak is its failures since its last confirmation. A job of the streak becomes evidence against the pod when
// another pod confirms it. Once there is enough evidence, the pod is paused if it fails a job that was dispatched
// afterwards. Each failure after a pause pauses the pod again, for twice as long. When the pod confirms a job, the
// streak and its evidence are forgotten. After a pause, that must be a job dispatched since the pause began.

const (
	// longStreak is the number of failures in a row after which a pod counts as failing. It is also how many of these
	// jobs other pods must confirm before the pod can be paused.
	longStreak = 5
	// probation is how many jobs a pod must confirm before its confirmations count as evidence against other pods
	// again. Probation begins when another pod confirms a job that this pod has failed. It keeps pods that all fail at
	// random from pausing each other.
	probation = 3

	firstPause, lastPause = 5 * time.Second, 5 * time.Minute
)

// failureStreak records a pod's failures since its last confirmation, and the pauses that they have caused.
type failureStreak struct {
	streak
	openers   []opener
	suspected bool // one of them has been in a process that ended
	evidence  int
	// afterToken is the token of the latest dispatch when the evidence was complete or the last pause
	// began. Only a later job can pause the pod: an earlier one may have met an outage of all pods.
	afterToken uint64
	trial      bool          // the pod is on trial: its next job decides on a pause, and may be one that it has failed
	pauses     int           // in this streak
	until      time.Duration // the end of the pause, 0 if there is none
}

func (o *failureStreak) paused() bool { return o.until != 0 }

// has reports whether a failure at this pod is one of its streak.
func (o *failureStreak) has(m podFailure) bool { return o.failures > 0 && m.at >= o.began }

// failedAt notes that a job has failed or got no answer at a pod. It pauses the pod if there is enough evidence. A job
// that other pods have failed too pauses no pod, because the job itself may be at fault.
func (w *workers) failedAt(now time.Duration, b *binding, j *Job, answered bool) {
	o, t := b.pod, j.editRuns()
	again := slices.ContainsFunc(t.podFailures, func(m podFailure) bool { return m.pod == o.name && o.has(m) })
	elsewhere := slices.ContainsFunc(t.podFailures, func(m podFailure) bool { return m.pod != o.name })
	if answered && !again { // a process that gives no answer restarts anyway
		o.meet(len(t.podFailures) == 0)
		o.noteOpener(b, j, len(t.podFailures) > 0)
	}
	t.notePodFailure(o.name, now)
	o.extend(now, b.ranFor(now, j))
	o.sinceSuccess++
	if o.evidence < longStreak || j.token <= o.afterToken || elsewhere {
		return
	}
	w.pause(now, o)
}

// pauseKiller pauses a canary at which job after job dies. No other pod can confirm these jobs, so they are no evidence.
func (w *workers) pauseKiller(now time.Duration, o *pod, j *Job) {
	if o.pauses == 0 || j.token > o.afterToken {
		o.failures, o.failed = max(o.failures, 1), now
		w.pause(now, o)
	}
}

func (w *workers) pause(now time.Duration, o *pod) {
	o.afterToken, o.until = w.lastToken, now+min(lastPause, firstPause<<min(o.pauses, 16))
	o.pauses++
	w.indexPod(o)
}

// confirmedAt notes that a pod has confirmed a job, which ends the pod's streak of failures. If the pod had no streak
// and was not on probation, the confirmation is also evidence against the pods that failed the job.
func (w *workers) confirmedAt(now time.Duration, b *binding, j *Job, took time.Duration) {
	o := b.pod
	if o.pauses > 0 && j.token <= o.afterToken || o.failures >= longStreak && took > max(now-o.began, o.promisingAge()) {
		return // a long job may have begun before the pod broke
	}
	b.crew().countSuccess(now, j)
	o.sinceSuccess, o.worked = 0, true
	trusted := o.probation == 0 && o.failures == 0
	if o.failures >= longStreak {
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
		if trusted && other.has(m) && m.at >= o.recovered { // otherwise both pods may have met the same outage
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
	if o.failures > 0 && now-o.failed > podMemory {
		w.endStreak(o)
	}
	if o.paused() && now >= o.until {
		o.until, o.trial = 0, true
		w.indexPod(o)
	}
}

// ranFor returns for how long the job that the worker has just failed is known to have run.
func (b *binding) ranFor(now time.Duration, j *Job) time.Duration {
	if j.state != jobDispatched || j.sequence != b.started {
		return 0
	}
	return now - b.startedAt
}

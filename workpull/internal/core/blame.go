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
// One confirmation ends all of that.

const (
	// longStreak is how many failures make a pod a failing one, and how many of these jobs
	// other pods must confirm before it is paused.
	longStreak = 5
	// probation is how many jobs a pod must confirm, after another pod has confirmed one of its
	// failures, before its confirmations are evidence again. Pods that fail alike at random
	// thus do not blame each other.
	probation = 3
	// maxSamples is how many jobs of one streak are retried before the backlog.
	maxSamples = 2 * longStreak

	firstPause, lastPause = 5 * time.Second, 5 * time.Minute
)

// blame is what is known against a pod.
type blame struct {
	streak        int
	began, failed time.Duration // the first and the last failure of the streak
	samples       int
	evidence      int
	// after is the highest token of all jobs when the evidence was complete or the last pause
	// began. Only a later job can pause the pod: an earlier one may have met an outage of all pods.
	after     uint64
	pauses    int           // in this streak
	until     time.Duration // the end of the pause, 0 if there is none
	probation int           // confirmations that are no evidence yet
}

func (o *blame) paused() bool { return o.until != 0 }

// has reports whether a failure at this pod is one of its streak.
func (o *blame) has(f Failure) bool { return o.streak > 0 && f.At >= o.began }

// failedAt notes that a job was charged at a pod, and pauses the pod if that is due.
func (p *Producer) failedAt(now time.Duration, o *pod, j *Job) {
	if o.streak++; o.streak == 1 {
		o.began = now
	}
	o.failed = now
	if o.evidence < longStreak || j.token <= o.after {
		return
	}
	o.after, o.until = p.tokens, now+min(lastPause, firstPause<<min(o.pauses, 16))
	o.pauses++
	p.indexPod(o)
}

// confirmedAt notes that a pod has confirmed a job. That ends its streak. If the pod has been
// doing well, it is also evidence against the pods that failed the job.
func (p *Producer) confirmedAt(o *pod, j *Job) {
	trusted := o.probation == 0 && o.streak == 0
	if !trusted {
		blamed := o.pauses > 0
		o.blame = blame{probation: max(0, o.probation-1)}
		if blamed {
			p.indexPod(o)
		}
	}
	var counted []*pod
	for _, f := range slices.Backward(j.Failures()) {
		other := p.pods[podName(f.Worker)]
		if other == nil || other == o || slices.Contains(counted, other) {
			continue
		}
		counted = append(counted, other)
		other.probation = probation
		if trusted && other.has(f) {
			if other.evidence++; other.evidence == longStreak {
				other.after = p.tokens
			}
		}
	}
}

// endPause gives a pod jobs again once its pause is over.
func (p *Producer) endPause(now time.Duration, o *pod) {
	if o.paused() && now >= o.until {
		o.until = 0
		p.indexPod(o)
	}
}

// sample reports whether a job whose backoff is over goes before the backlog, and counts it. The
// first jobs of a failing pod do. Otherwise the pod could fail the whole backlog before there is
// any evidence against it.
func (p *Producer) sample(j *Job) bool {
	t := j.trouble
	if t.snoozed || len(t.failures) != 1 {
		return false
	}
	o := p.pods[podName(t.failures[0].Worker)]
	if o == nil || !o.has(t.failures[0]) || o.streak < longStreak || o.samples == maxSamples {
		return false
	}
	o.samples++
	return true
}

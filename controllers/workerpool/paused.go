package workerpool

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/internal/canary"
)

// pausesToReplace is the pause at which a pod is replaced. The pauses before it last 35 s together. A pod that has failed
// from its start may be warming up, and gets 155 s.
const pausesToReplace, pausesOfColdPod = 4, 6

// paused has the pods that the producer has paused, because they fail jobs that other pods finish.
type paused struct {
	pods map[types.UID]pausedPod
	// backoff delays the next replacements, because new pods may fail jobs too.
	backoff backoff
}

type pausedPod struct {
	since     time.Time // when its first pause was seen
	limit     int       // the pause at which it is replaced
	announced bool      // an Event has named it
	// replaced pods leave, also if they confirm a job or the producer restarts. Their replacement may exist already.
	replaced bool
	why      reason // for the Event of its deletion, if the producer has not paused it
}

// advance follows the producer's report, and chooses the pods to replace.
func (p paused) advance(s *state) paused {
	next := p
	next.pods = map[types.UID]pausedPod{}
	for _, w := range s.workers {
		uid := w.pod.UID
		pod, known := p.pods[uid]
		pauses := s.report.Pauses[uid]
		if !w.present() || pauses == 0 && !pod.replaced {
			continue
		}
		if !known {
			pod.since, pod.limit = s.now, pausesToReplace
			if s.now.Sub(readySince(w.pod)) < canary.WarmUp {
				pod.limit = pausesOfColdPod
			}
		}
		if !pod.replaced && s.producerAnswers() && !s.before(p.backoff.until) && (pauses >= pod.limit || !s.before(s.confirmBy(pod))) {
			pod.replaced, next.backoff = true, p.backoff.fail(s.now, replaceBackoffFirst, replaceBackoffCap)
		}
		next.pods[uid] = pod
	}
	return next
}

// replace has a pod leave like one that was paused too often. Its template is the cause, so no Event names the pod.
func (p *paused) replace(w worker, why reason) {
	p.pods[w.pod.UID] = pausedPod{announced: true, replaced: true, why: why}
}

// confirmBy returns by when a pod has to confirm a job. If other pods suffice, it may get no job and no further pause.
func (s *state) confirmBy(pod pausedPod) time.Time {
	return pod.since.Add(seconds(*s.pool.Spec.StartupDeadlineSeconds))
}

// failsJobs reports whether the producer has paused a worker, and it has confirmed no job since.
func (s *state) failsJobs(w worker) bool {
	_, fails := s.paused.pods[w.pod.UID]
	return fails
}

// replacedForJobs reports whether a worker leaves because it fails jobs.
func (s *state) replacedForJobs(w worker) bool { return s.paused.pods[w.pod.UID].replaced }

// keepsPlace reports whether such a worker still counts, because the producer has yet to retire it. An order that precedes
// the producer's first answer has not been carried out. A silent producer is not waited for.
func (s *state) keepsPlace(w worker) bool {
	unheard := s.asks && s.report.Pods == nil && !s.report.Silent
	return s.replacedForJobs(w) && (!s.retired(w) || unheard)
}

// announce returns the pods that no Event has named yet, with their nodes.
func (p *paused) announce(workers []worker) (names []string) {
	for _, w := range workers {
		if pod, is := p.pods[w.pod.UID]; is && !pod.announced {
			pod.announced = true
			p.pods[w.pod.UID] = pod
			names = append(names, w.pod.Name+" on node "+w.pod.Spec.NodeName)
		}
	}
	return names
}

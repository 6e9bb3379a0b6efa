package workerpool

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/podstate"
)

// starts measures how long pods take from their creation to readiness. The wait for a node counts, and that for the
// producer does not.
type starts struct {
	mean    time.Duration      // the last start counts for a quarter; zero before the first
	onNode  time.Duration      // the same without the wait for a node
	waiting map[types.UID]bool // pods that have never been ready
}

func (last starts) advance(s *state) starts {
	next := starts{mean: last.mean, onNode: last.onNode, waiting: map[types.UID]bool{}}
	for _, w := range s.workers {
		uid := w.pod.UID
		if w.neverStarted() || last.waiting[uid] && w.class == starting {
			next.waiting[uid] = true
		}
		if w.class != ready || !last.waiting[uid] || s.producerSince.After(w.pod.CreationTimestamp.Time) {
			continue
		}
		next.mean = withStart(next.mean, readySince(w.pod).Sub(w.pod.CreationTimestamp.Time))
		if c := podstate.Condition(w.pod, corev1.PodScheduled); c != nil && !c.LastTransitionTime.IsZero() {
			next.onNode = withStart(next.onNode, readySince(w.pod).Sub(c.LastTransitionTime.Time))
		}
	}
	return next
}

func withStart(mean, took time.Duration) time.Duration {
	took = max(took, time.Second) // a pod's times are in whole seconds
	mean = cmp.Or(mean, took)
	return mean + (took-mean)/4
}

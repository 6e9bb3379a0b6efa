package workerpool

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// starts measures how long pods take from their creation to readiness. The wait for a node counts, and that for the
// producer does not.
type starts struct {
	mean    time.Duration      // the last start counts for a quarter; zero before the first
	waiting map[types.UID]bool // pods that have never been ready
}

func (last starts) advance(s *state) starts {
	next := starts{mean: last.mean, waiting: map[types.UID]bool{}}
	for _, w := range s.workers {
		uid := w.pod.UID
		if w.neverStarted() || last.waiting[uid] && w.class == starting {
			next.waiting[uid] = true
		}
		if w.class != ready || !last.waiting[uid] || s.producerSince.After(w.pod.CreationTimestamp.Time) {
			continue
		}
		took := max(readySince(w.pod).Sub(w.pod.CreationTimestamp.Time), time.Second) // both times are in whole seconds
		if next.mean == 0 {
			next.mean = took
		}
		next.mean += (took - next.mean) / 4
	}
	return next
}

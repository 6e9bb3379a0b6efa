package workerpool

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/scaling"
)

// askInterval is the time between two questions to workers while the producer has no room. The producer may get the room of
// one worker meanwhile.
const askInterval = 10 * time.Second

// asking is when workers were asked whether they run a job.
type asking struct {
	last time.Time
	pods map[types.UID]time.Time
}

// askWorker returns a registered worker that says it runs no job, or "". Without a producer it cannot get one. It may have
// finished jobs that are not confirmed and then run again. So workers are asked only when the producer has been without room
// for a minute, and those that were idle come first.
func (r *Reconciler) askWorker(ctx context.Context, s *state, asked *asking) types.UID {
	if !s.producerLacksRoom {
		*asked = asking{}
		return ""
	}
	running := podsThat(s.workers, func(w worker) bool { return w.present() && !s.cannotHoldJob(w) })
	if len(running) == 0 || !s.settled || s.now.Sub(s.producerLeft) < scaling.StuckAfter || s.now.Sub(asked.last) < askInterval {
		return ""
	}
	w := slices.MinFunc(running, func(a, b worker) int {
		return cmp.Or(asked.pods[a.pod.UID].Compare(asked.pods[b.pod.UID]), s.idleFirst(a, b))
	})
	if asked.pods == nil {
		asked.pods = map[types.UID]time.Time{}
	}
	if asked.last, asked.pods[w.pod.UID] = s.now, s.now; !r.RunsNoJob(ctx, w.pod) {
		return ""
	}
	return w.pod.UID
}

// yieldToProducer deletes the pods that cannot run a job while the producer has no room. No worker can work without the
// producer, and a pending one would take the next room that is free. It returns the pods that stay.
func (p *plan) yieldToProducer(s state, workers []worker) (rest []worker) {
	if !s.producerLacksRoom {
		return workers
	}
	for _, w := range workers {
		if s.cannotHoldJob(w) || w.pod.UID == s.jobless {
			p.delete = append(p.delete, departure{w, becauseProducer})
		} else {
			rest = append(rest, w)
		}
	}
	return rest
}

// cannotHoldJob reports whether a worker does not run, or has never registered. A worker that was never ready may still have
// registered, unless the producer's last report lacks it or it started after the producer had left.
func (s *state) cannotHoldJob(w worker) bool {
	if w.neverStarted() || w.class == crashing || w.class == finished {
		return true
	}
	if _, registered := s.report.Pods[w.pod.UID]; registered || w.class != starting && w.class != overdue || !s.report.Silent {
		return false
	}
	return s.report.Pods != nil || allMain(w.pod, func(c *corev1.ContainerStatus) bool {
		return c != nil && c.State.Running != nil && c.State.Running.StartedAt.After(s.producerLeft)
	})
}

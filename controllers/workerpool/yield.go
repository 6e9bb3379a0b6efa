package workerpool

import corev1 "k8s.io/api/core/v1"

// yieldToProducer deletes the pods that cannot hold a job while the producer has no room. No worker can work without the
// producer, and a pending one would take the next room that is free. It returns the pods that stay.
func (p *plan) yieldToProducer(s state, workers []worker) (rest []worker) {
	if !s.producerLacksRoom {
		return workers
	}
	for _, w := range workers {
		if s.cannotHoldJob(w) {
			p.delete = append(p.delete, departure{w, becauseProducer})
		} else {
			rest = append(rest, w)
		}
	}
	return rest
}

// cannotHoldJob reports whether a worker does not run, or has never registered. One that was never ready may have registered
// all the same, unless the producer's last report lacks it or it started after the producer had left.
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

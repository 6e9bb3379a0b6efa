package workerpool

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

// cannotHoldJob reports whether a worker does not run, or has never registered. A registered worker is ready, or in the
// producer's last report. That report is complete once the producer counts as silent.
func (s *state) cannotHoldJob(w worker) bool {
	if w.neverStarted() || w.class == crashing || w.class == finished {
		return true
	}
	_, registered := s.report.Pods[w.pod.UID]
	return (w.class == starting || w.class == overdue) && s.report.Silent && !registered
}

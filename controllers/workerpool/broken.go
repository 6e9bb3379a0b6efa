package workerpool

import (
	"time"

	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/nodes"
)

// replaceBroken deletes pods that do no work, so that scaleUp makes others in their place. Those of an older template or
// on an ending or unreachable node go at once. The others go when the backoff is over. Until then they count, so that a
// template that crashes does not multiply pods.
func (p *plan) replaceBroken(s state, workers []worker) (rest []worker) {
	open := !s.now.Before(s.replace.until)
	for _, w := range workers {
		atOnce := w.outdated && !s.fallsBack() || w.node >= nodes.Ending
		if !s.needsReplacement(w) || !s.producer || !atOnce && !open {
			rest = append(rest, w)
			continue
		}
		p.delete = append(p.delete, departure{w, becauseBroken})
		p.replaced = p.replaced || !atOnce
	}
	return rest
}

// needsReplacement reports whether a pod is broken, or cannot start on its node.
func (s *state) needsReplacement(w worker) bool {
	if s.fallsBack() && !w.outdated && w.class != finished && s.lastGoodLacksRoom() {
		return false // an older pod would get its room, and the template no further try
	}
	at := s.movesAt(w)
	return w.broken() && !s.busyThoughOverdue(w) || !at.IsZero() && !s.now.Before(at)
}

// busyThoughOverdue reports whether a worker has a job although a probe of the user fails.
func (s *state) busyThoughOverdue(w worker) bool {
	return w.class == overdue && s.report.Pods[w.pod.UID] == elastic.Busy
}

// overstays reports whether a worker is retired, because it has not been ready for too long and has no job.
func (s *state) overstays(w worker) bool {
	at := s.recoverBy(w)
	return !at.IsZero() && !s.now.Before(at) && (s.order.Leaving[w.pod.UID] || s.producerAnswers() && s.hasNoJob(w) && !s.mute())
}

// recoverBy returns by when a worker that is not ready has to be ready again, or the zero time. The time in which the
// producer is away does not count.
func (s *state) recoverBy(w worker) time.Time {
	if w.class != unready || s.producerWaits != "" || !s.producer {
		return time.Time{}
	}
	since := w.since(s.producerSince)
	if s.producerSince.After(since) {
		since = s.producerSince
	}
	return since.Add(seconds(*s.pool.Spec.StartupDeadlineSeconds))
}

package workerpool

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/apply"
)

const (
	// evictableAfter is how long a worker with eviction.safe: OnUpgrade has to be idle before node autoscalers may
	// evict it. It limits the writes to two a minute for a pod.
	evictableAfter = time.Minute
	// evictableAfterEach is that time for each worker of a pool, if the sum is longer. It limits the writes to four a second for a pool.
	evictableAfterEach = 500 * time.Millisecond
	// markAgainAfter is the pause after a pod could not be annotated.
	markAgainAfter = 30 * time.Second
)

// mark is a pod whose annotations for node autoscalers are to change.
type mark struct {
	pod       *corev1.Pod
	evictable bool
}

// marking is what earlier reconciles saw and did for these annotations.
type marking struct {
	idleSince map[types.UID]time.Time
	patched   map[types.UID]string // the version of a pod that was patched, while the cache still shows it
	retryAt   time.Time            // until when no pod is annotated
	failure   string               // the refusal of the last attempt, or ""
}

// advance returns the marking for the workers of a state.
func (m marking) advance(s *state) marking {
	next := marking{idleSince: map[types.UID]time.Time{}, patched: map[types.UID]string{}, retryAt: m.retryAt, failure: m.failure}
	for _, w := range s.workers {
		uid := w.pod.UID
		if version, known := m.patched[uid]; known && version == w.pod.ResourceVersion {
			next.patched[uid] = version
		}
		if s.pool.Spec.EvictionSafe() != v1alpha1.EvictionSafeOnUpgrade || !s.hasNoJob(w) {
			continue
		}
		if next.idleSince[uid] = m.idleSince[uid]; next.idleSince[uid].IsZero() {
			next.idleSince[uid] = s.now
		}
	}
	return next
}

// hasNoJob reports whether the producer says that a worker is idle or not registered.
func (s *state) hasNoJob(w worker) bool {
	activity, registered := s.report.Pods[w.pod.UID]
	return !s.report.Silent && (activity == elastic.Idle || !registered && s.report.Complete)
}

// evictable reports whether node autoscalers may evict a worker.
func (s *state) evictable(w worker) bool {
	switch safe := s.pool.Spec.EvictionSafe(); {
	case safe != v1alpha1.EvictionSafeOnUpgrade:
		return safe == v1alpha1.EvictionSafeAlways
	case !s.asks, s.report.Silent, s.report.Pods[w.pod.UID] == elastic.Busy:
		return false
	case children.MarkedEvictable(w.pod, true): // also while a new operator waits for the first answer
		return true
	default:
		since, idle := s.marking.idleSince[w.pod.UID]
		return idle && !s.within(since, max(evictableAfter, time.Duration(len(s.workers))*evictableAfterEach))
	}
}

// planMarks finds the pods whose annotations are out of date. After a full batch, the next reconcile annotates the rest.
func (p *plan) planMarks(s state, workers []worker) {
	if s.before(s.marking.retryAt) {
		return
	}
	for _, w := range workers {
		_, patched := s.marking.patched[w.pod.UID]
		evictable := s.evictable(w)
		if w.class != terminating && !patched && !children.MarkedEvictable(w.pod, evictable) && len(p.mark) < createBatch {
			p.mark = append(p.mark, mark{w.pod, evictable})
		}
	}
}

// markPods annotates pods. A failure does not fail the reconcile: a policy may forbid changes of pods for good.
func (r *Reconciler) markPods(ctx context.Context, s state, p plan, book *ledger, out *outcome) {
	if s.settled && !s.now.Before(s.marking.retryAt) {
		book.marking.failure = ""
	}
	for _, m := range p.mark {
		pod := m.pod.DeepCopy()
		pod.Annotations = children.EvictionAnnotations(s.pool, pod.Annotations, m.evictable)
		err := r.Client.Patch(ctx, pod, client.MergeFromWithOptions(m.pod, client.MergeFromWithOptimisticLock{}))
		if err != nil && !apply.Overtaken(err) {
			out.markErr, book.marking.retryAt = err, s.now.Add(markAgainAfter)
			if apply.Refused(err) {
				book.marking.failure = apply.RefusalMessage([]error{err})
			}
			if apply.Refused(err) && !apply.WebhookFailed(err) {
				continue // a policy may refuse only this pod
			}
			return
		}
		book.marking.patched[m.pod.UID] = m.pod.ResourceVersion
	}
}

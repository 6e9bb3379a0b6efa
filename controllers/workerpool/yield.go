package workerpool

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/metrics"
	"github.com/workpull/operator/controllers/room"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/controllers/workerbudget"
)

// yielding is what a pool does for a pod that waits for room.
type yielding struct {
	room.Order
	retry     client.Object // the producer's workload, if that is to try its pod again
	seat      workerbudget.Seat
	neighbors map[string]int // the operator's other pods on the nodes of the workers
}

func (y *yielding) holds() bool { return y.HeldFor != "" }

// leaves reports whether a worker is to give up its room.
func (y *yielding) leaves(uid types.UID) bool {
	_, judged := y.Verdicts[uid]
	return judged
}

// why returns the reason for which a worker gives up its room.
func (y *yielding) why(uid types.UID) reason { return reason{y.Verdicts[uid].Why, metrics.Surplus} }

func (s *state) producerKey() types.NamespacedName {
	return types.NamespacedName{Namespace: s.pool.Namespace, Name: s.pool.Spec.ProducerRef.Name}
}

// observeYielding tells the room makers about the pool, and reads what it has to do.
func (r *Reconciler) observeYielding(ctx context.Context, s *state) error {
	key, y := client.ObjectKeyFromObject(s.pool), &s.yield
	if len(s.invalid) > 0 {
		r.rooms.Forget(key)
		return nil
	}
	if y.Order = r.rooms.Order(key); !s.settled {
		return nil
	}
	producer, workload, err := r.observeProducer(ctx, s)
	if err != nil {
		return err
	}
	s.jobless = r.askWorkers(ctx, s)
	if r.Producers != nil {
		s.order, _ = r.Producers.Order(key, s.pool.UID)
	}
	template, _ := s.templateOfNewPods(s.fallsBack())
	pool := room.Pool{Producer: producer, Desired: int(s.pool.Status.DesiredReplicas), Claim: s.ownClaim(), Template: &corev1.Pod{Spec: template.Spec.Template.Spec}}
	if pool.Template.Namespace = key.Namespace; y.Again > 0 { // its workers may have to move, which their volumes can prevent
		r.readVolumes(ctx, pool.Template, s.now)
	}
	pool.KeepsIdle = s.order.Decision.IdleTimeoutSeconds > v1alpha1.DefaultIdleTimeoutSeconds
	if s.budgeted {
		y.seat = r.accounts().Seat(key)
		pool.Budget, pool.Minimum, pool.Short = s.pool.Spec.Budget.Name, y.seat.Minimum, y.seat.Short
	}
	pool.Workers = s.tenants()
	y.Order, y.neighbors = r.rooms.Observe(key, pool, s.now), r.rooms.Neighbors(key)
	wanted, by := r.rooms.Wanted(key)
	s.ceding = s.ceding.advance(s, wanted, by)
	if s.lookAgain(y.Again); y.RetryProducer {
		y.retry = workload
	}
	if y.RetryWorker && s.refusal != nil {
		s.refusal.backoff.until = s.now
	}
	return nil
}

// tenants returns the pods that take room, or wait for it.
func (s *state) tenants() []room.Worker {
	out := make([]room.Worker, 0, len(s.workers))
	// The pool counts on one pending pod if it has no other.
	served := slices.ContainsFunc(s.workers, func(w worker) bool { return w.class > unscheduled })
	for _, w := range s.workers {
		if w.class == finished {
			continue
		}
		uid := w.pod.UID
		t := room.Worker{Pod: w.pod, Starting: w.class == starting, Ending: freesRoom(w.pod, s.now)}
		t.Empty = t.Ending || w.present() && (s.order.Delete[uid] || s.cannotHoldJob(w) || s.jobless.ever(uid))
		t.CanLeave = t.Empty || w.present() && s.producerAnswers()
		t.Dispensable = !w.present() || s.expectedPhase(w) == scaling.Failing || s.abandoned() || s.order.Leaving[uid] || s.order.Delete[uid] ||
			w.class == unscheduled && served
		served = served || w.class == unscheduled
		if !t.Empty {
			t.Remaining = s.remaining(w)
		}
		switch {
		case w.class == starting:
			t.TurnEnds = s.now.Add(s.yield.seat.Turn)
		case w.class == ready && (t.Remaining > 0 || !s.yield.seat.Surplus):
			t.TurnEnds = readySince(w.pod).Add(s.yield.seat.Turn)
		}
		out = append(out, t)
	}
	return out
}

// remaining guesses how long a worker's jobs will still run. A job that has outlasted the usual ones may do so by as much again.
func (s *state) remaining(w worker) time.Duration {
	activity, registered := s.report.Pods[w.pod.UID]
	if activity == elastic.Idle || !registered && !w.serving() {
		return 0
	}
	return max((s.report.JobTime - s.report.Running[w.pod.UID].Age).Abs(), time.Second)
}

// keepsRoom reports whether a retired worker stays, so that no other pod takes its room before all that is needed is free.
func (s *state) keepsRoom(w worker) bool { return s.yield.leaves(w.pod.UID) && !s.pool.Spec.Suspend }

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

// Package workerpool reconciles a WorkerPool into pods that the operator
// manages itself: only so can it choose which worker leaves.
//
// This package is the operator's own, and is not meant for other programs.
package workerpool

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/metrics"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/internal/podevents"
	"github.com/workpull/operator/controllers/internal/readiness"
	"github.com/workpull/operator/controllers/room"
	"github.com/workpull/operator/controllers/untyped"
)

// conflictInterval is how often a name that somebody else has, or a refused child, is tried again.
const conflictInterval = 30 * time.Second

// NodeStates knows the nodes, as nodes.Watch does.
type NodeStates interface {
	room.Nodes
	StateOf(pod *corev1.Pod) nodes.State
	ReadVolumes(ctx context.Context, pod *corev1.Pod, now time.Time)
}

// Reconciler keeps the pods of WorkerPools as they should be.
type Reconciler struct {
	// Client reads from the cache and writes.
	Client client.Client
	// Live reads from the API server.
	Live client.Reader
	// Recorder takes events.
	Recorder events.EventRecorder
	// Clock tells the time.
	Clock clock.PassiveClock
	// Image is the stock image, which runs the agents of pools with a handler.
	Image children.StockImage
	// ImagePullSecrets are names of Secrets that workers pull their images with, besides
	// those of their ServiceAccount.
	ImagePullSecrets []string
	// Producers says which workers have jobs, and how many workers a pool with autoscaling needs.
	// Without it, busy and idle workers are not counted, and each pool has spec.replicas workers.
	Producers *elastic.Reconciler
	// Nodes says which nodes workers are to leave. Without it, workers stay until they are evicted.
	Nodes *nodes.Watch
	// NodeStates is asked for the states of the nodes. The default is Nodes.
	NodeStates NodeStates
	// Metrics exports the state of the pools. It may be nil.
	Metrics *metrics.Collector
	// RunsNoJob asks a worker without a producer whether it is idle. The default is readiness.RunsNoJob.
	RunsNoJob func(context.Context, *corev1.Pod) bool
	// PortIsOpen tries to connect to a port of a pod. The default is readiness.PortIsOpen.
	PortIsOpen func(context.Context, *corev1.Pod, int32) bool

	// objects reads Producers and WorkerPools without a type.
	objects client.Reader
	// indexed is the cache with the index byPool. It is nil without a manager.
	indexed client.Reader
	books   *ledgers
	rooms   *room.Makers
	notes   podevents.Notes
	unready readiness.Asker
	hung    readiness.Asker
	answers apply.Answers
}

// Reconcile observes, plans, executes and writes one status.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	var pool v1alpha1.WorkerPool
	unreadable, err := untyped.Get(ctx, r.objects, req.NamespacedName, v1alpha1.WorkerPoolKind, &pool)
	if apierrors.IsNotFound(err) {
		r.books.close(req.NamespacedName)
		r.rooms.Forget(req.NamespacedName)
		r.notes.Forget(req.NamespacedName)
		r.unready.Forget(req.NamespacedName)
		r.hung.Forget(req.NamespacedName)
		r.answers.Forget(req.NamespacedName)
		r.Metrics.ForgetPool(req.NamespacedName)
		if r.Producers != nil {
			r.Producers.Forget(req.NamespacedName)
		}
		again, err := r.leaveBudget(ctx, req.NamespacedName)
		return ctrl.Result{RequeueAfter: again}, err
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	if pool.DeletionTimestamp != nil {
		r.rooms.Forget(req.NamespacedName)
		r.Metrics.ForgetPool(req.NamespacedName)
		if r.Producers != nil {
			r.Producers.End(req.NamespacedName)
		}
		again, err := r.leaveBudget(ctx, req.NamespacedName)
		if err != nil {
			return ctrl.Result{}, err
		}
		return ctrl.Result{RequeueAfter: again}, r.releaseRevisions(ctx, &pool) // the garbage collector deletes the pods
	}
	if wait := r.answers.Behind(&pool, r.Clock.Now()); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	book := r.books.open(&pool)

	s, err := r.observe(ctx, &pool, unreadable, book)
	if err != nil {
		return ctrl.Result{}, err
	}
	book.kills = book.kills.advance(&s)
	r.reportKills(ctx, &s, book.kills)
	if s.undecided {
		return ctrl.Result{RequeueAfter: expectationTimeout}, nil // the decision has the pool reconciled sooner
	}
	if len(s.orphans()) > 0 {
		if exists, err := apply.StillExists(ctx, r.Live, &pool, v1alpha1.WorkerPoolKind); !exists {
			return ctrl.Result{}, err
		}
	}
	s.progress, s.marking = s.progress.advance(&s), s.marking.advance(&s)
	r.retryFailed(ctx, &s)
	p := makePlan(s)
	out, executeErr := r.execute(ctx, s, p, book)
	r.nameCreated(s, p, book)
	status := makeStatus(s, out)
	r.recordMetrics(&pool, &status, out)
	wait, err := r.writeStatus(ctx, s, status)
	if err != nil {
		r.announceWrites(s.pool, out)
		return ctrl.Result{}, errors.Join(executeErr, apply.WarnOfRefusal(r.Recorder, s.pool, err))
	}
	r.announce(s, status, out, book)
	if executeErr != nil {
		return ctrl.Result{}, executeErr
	}
	if wait == 0 {
		wait = max(s.stalling(out).Due(status.Conditions).Sub(s.now), 0)
	}
	return ctrl.Result{RequeueAfter: next(s, p, out, book, wait)}, nil
}

// writeStatus writes the status when it changed, at most once. Server-side
// apply of the whole status cannot conflict with edits of labels or spec.
// Counts and messages alone wait a little; it returns for how long.
func (r *Reconciler) writeStatus(ctx context.Context, s state, after v1alpha1.WorkerPoolStatus) (time.Duration, error) {
	before := s.pool.Status
	if apiequality.Semantic.DeepEqual(before, after) {
		return 0, nil
	}
	if wait := r.answers.DetailsDue(s.pool, s.now); wait > 0 && mayWait(before, after) {
		return wait, nil
	}
	return 0, r.answers.Status(ctx, r.Client, s.pool, v1alpha1.WorkerPoolKind, &before, &after, s.now)
}

// next is when to look again without an event.
func next(s state, p plan, out outcome, book *ledger, wait time.Duration) time.Duration {
	after := wait
	sooner := func(d time.Duration) {
		if d > 0 && (after == 0 || d < after) {
			after = d
		}
	}
	sooner(s.wake.Sub(s.now))
	if out.refusal != nil {
		sooner(out.refusal.backoff.until.Sub(s.now))
	}
	_, _, graceEnd := withoutGraced(s, out)
	sooner(graceEnd.Sub(s.now))
	sooner(book.marking.retryAt.Sub(s.now))
	sooner(book.refused.due(s.now))
	if len(out.conflicts) > 0 || len(book.refused) > 0 {
		sooner(conflictInterval)
	}
	if book.kills.pending() {
		sooner(killPause)
	}
	if out.skipped {
		sooner(time.Millisecond) // no event follows, since no pod was created in that slot
	}
	if !s.settled || !book.verified || len(book.created) > 0 || len(p.adopt) > 0 { // no event comes for an orphan
		sooner(expectationTimeout)
	}
	return after
}

// Package elastic listens to producers: only they know which workers have jobs. It keeps one
// connection to the active pod of each Producer.
//
// It decides which workers a pool loses and has the producer retire them. For pools with autoscaling
// it also decides how many workers there are. The reconcilers of the pools create and delete the pods.
//
// This package is the operator's own, and is not meant for other programs.
package elastic

import (
	"context"
	"crypto/tls"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/workerbudget"
	"github.com/workpull/operator/runtime/control"
)

// longestReason is how many bytes of a reason are logged. A user's own program may have sent it.
const longestReason = 1 << 10

// Reconciler keeps the connections to producers. It has a WorkerPool reconciled when one of its
// pods has become busy or idle.
type Reconciler struct {
	// Client reads pods from the cache.
	Client client.Reader
	// Clock is that of the pools' reconcilers. They count by it how long a producer has been silent.
	Clock clock.PassiveClock
	// TLS returns the configuration for the pods of a Producer that have mutual TLS.
	TLS func(producer types.NamespacedName) *tls.Config
	// Budgets has the state of the WorkerBudgets. Setting up the reconciler creates it.
	Budgets *workerbudget.Accounts

	producers, pools *feed
	statuses         *feed // of the Producers' own controller
	dial             Dialer
	// localPods replaces Client outside of Kubernetes.
	localPods func(producer types.NamespacedName) []corev1.Pod

	mu         sync.Mutex
	links      map[types.NamespacedName]*link
	scalers    map[types.NamespacedName]*scaler              // by Producer
	producerOf map[types.NamespacedName]types.NamespacedName // by WorkerPool
}

// Report returns what a Producer last said of its workers, and of a pool's jobs. Before it was asked, that is the
// zero Report.
func (r *Reconciler) Report(producer types.NamespacedName, pool string) Report {
	r.mu.Lock()
	l := r.links[producer]
	r.mu.Unlock()
	if l == nil {
		return Report{}
	}
	return l.report(pool)
}

// Reconcile listens to the active pod of a Producer and decides how many workers it needs.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	producer := req.NamespacedName
	l := r.link(producer)
	l.reportEnds(ctx)
	l.reportUnready(ctx, r.unreadyPods(producer))
	r.compareCanaries(ctx, producer, l)
	scales := r.scales(producer)
	decides := l.attend(scales)
	// Published before the pods are listed: the pool of a pod that the cache shows only later
	// reads the new report.
	before, report, trouble := l.publish(time.Now())

	// There may be thousands of workers, and a decision does not need their pods.
	pods, err := r.listPods(ctx, producer, !scales || !report.same(before))
	if err != nil {
		r.unlink(producer) // the next report is the first again, which every pool is told
		return ctrl.Result{}, err
	}
	workers := workersByPool(pods)
	active := activePod(pods)
	if len(workers) == 0 && !scales && active == nil {
		r.unlink(producer)
		return ctrl.Result{}, nil
	}
	for pool, own := range workers {
		if report.differs(before, own) {
			r.pools.add(types.NamespacedName{Namespace: producer.Namespace, Name: pool}, 0)
		}
	}
	if report.Cause != before.Cause {
		r.wakePools(producer)
	}
	if err := l.follow(r.producers.running, active, r.dialerFor(producer, active)); err != nil {
		return ctrl.Result{}, err
	}
	var asked types.UID
	if active != nil {
		asked = active.UID
	}
	explain, again := l.silence.observe(asked, report.Silent, time.Now())
	if explain {
		ctrl.LoggerFrom(ctx).Info("Cannot get the state of workers from the producer", "reason", control.Cut(trouble.Error(), longestReason))
	}
	if !decides {
		return ctrl.Result{RequeueAfter: again}, nil
	}
	n := l.knowledge()
	r.scale(ctx, producer, n)
	if n.stale(time.Now()) {
		again = restInterval // no answer brings the next decision
	}
	return ctrl.Result{RequeueAfter: again}, nil
}

// wakePools has all pools of a Producer reconciled, also those without pods.
func (r *Reconciler) wakePools(producer types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for pool, of := range r.producerOf {
		if of == producer {
			r.pools.add(pool, 0)
		}
	}
}

// link returns the link of a Producer, which it makes if need be.
func (r *Reconciler) link(producer types.NamespacedName) *link {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.links[producer]
	if l == nil {
		l = newLink(r.Clock, func(pause time.Duration) { r.producers.add(producer, pause) },
			func(pause time.Duration) { r.statuses.add(producer, pause) })
		if r.links == nil {
			r.links = map[types.NamespacedName]*link{}
		}
		r.links[producer] = l
	}
	return l
}

func (r *Reconciler) unlink(producer types.NamespacedName) {
	r.mu.Lock()
	l := r.links[producer]
	delete(r.links, producer)
	r.mu.Unlock()
	if l != nil {
		l.close()
	}
}

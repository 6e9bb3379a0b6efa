package workerpool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/controllers/workerbudget"
)

// placeKeptFor is how long a pod keeps its place in a budget after its node was lost, or after it should have ended.
const placeKeptFor = scaling.StuckAfter

var errNoPlace = errors.New("the budget has no place for the pod")

// podSize is what the last pod of a revision requested. Admission rules can add to the requests of a template.
type podSize struct {
	revision string
	requests corev1.ResourceList
}

// of returns what a pod that is about to be created will request.
func (last podSize) of(pod *corev1.Pod) corev1.ResourceList {
	if last.requests != nil && last.revision == pod.Labels[v1alpha1.LabelRevision] {
		return last.requests
	}
	return workerbudget.Requests(pod)
}

func sizeOf(pod *corev1.Pod) podSize {
	return podSize{pod.Labels[v1alpha1.LabelRevision], workerbudget.Requests(pod)}
}

// accounts returns the accounts of the budgets, or nil for a reconciler that makes no scaling decisions.
func (r *Reconciler) accounts() *workerbudget.Accounts {
	if r.Producers == nil {
		return nil
	}
	return r.Producers.Budgets
}

// observeBudget tells the pool's budget what its pods request, and reads what the budget allows. While the cache lags
// behind our own writes, the budget keeps its earlier count, which includes the pods that it has admitted since.
func (r *Reconciler) observeBudget(ctx context.Context, s *state) error {
	accounts, key, ref := r.accounts(), client.ObjectKeyFromObject(s.pool), s.pool.Spec.Budget
	switch {
	case accounts == nil:
		return nil
	case ref == nil:
		accounts.Leave(key)
		return nil
	case !s.settled:
		s.budgeted = true
		s.budget, _, _ = accounts.Standing(key)
		return nil
	}
	used, err := r.usedByDeleted(ctx, key, s.pool.UID)
	if err != nil {
		return err
	}
	pool := workerbudget.Pool{Budget: ref.Name, Weight: ref.Share, Producer: s.pool.Spec.ProducerRef.Name, Used: used, Frozen: len(s.invalid) > 0}
	template, revision := s.templateOfNewPods(s.fallsBack())
	ready := meta.FindStatusCondition(s.pool.Status.Conditions, v1alpha1.ConditionReady)
	pool.Revision, pool.Abandoned, pool.ExpectsRoom = s.specRevision, s.abandoned(), r.rooms.Order(key).Expects
	pool.WasStarved = ready != nil && ready.Reason == v1alpha1.ReasonStarved
	s.lostPods = s.lostPods.advance(s)
	for _, w := range s.workers {
		if !podstate.Ended(w.pod) && !s.reached(placeKeptUntil(w.pod, s.lostPods[w.pod.UID])) {
			workerbudget.Add(pool.Used, workerbudget.Requests(w.pod))
		}
		if s.podSize.revision != revision && w.pod.Labels[v1alpha1.LabelRevision] == revision {
			s.podSize = sizeOf(w.pod)
		}
	}
	if !pool.Frozen {
		pool.Pod = s.podSize.of(children.WorkerPod(template, 0, revision))
	}
	s.budgeted, s.budget = true, accounts.Observe(key, pool)
	return nil
}

// usedByDeleted returns what the pods of deleted pools with a name request. It leaves out those of the present pool, if there is one.
func (r *Reconciler) usedByDeleted(ctx context.Context, key client.ObjectKey, present types.UID) (corev1.ResourceList, error) {
	options := []client.ListOption{client.InNamespace(key.Namespace), client.MatchingLabels{v1alpha1.LabelPool: key.Name}}
	reader := client.Reader(r.Client)
	if present == "" {
		reader = r.Live // the cache may lack the newest pods, and no ledger has them
	} else if r.indexed != nil {
		reader, options = r.indexed, append(options, client.MatchingFields{byPool: key.Name}, client.UnsafeDisableDeepCopy)
	}
	var pods corev1.PodList
	if err := reader.List(ctx, &pods, options...); err != nil {
		return nil, fmt.Errorf("list the pods of a deleted pool: %w", err)
	}
	used := corev1.ResourceList{}
	for i := range pods.Items {
		pod := &pods.Items[i]
		if owner := metav1.GetControllerOfNoCopy(pod); owner != nil && owner.UID != present && holdsPlace(pod, r.Clock.Now()) { // orphans belong to no pool
			workerbudget.Add(used, workerbudget.Requests(pod))
		}
	}
	return used, nil
}

// lostPods has the time at which each pod on a lost node was first seen there. The pod itself does not tell that time
// if it was not ready before.
type lostPods map[types.UID]time.Time

func (last lostPods) advance(s *state) lostPods {
	next := lostPods{}
	for _, w := range s.workers {
		if w.class == lost || podstate.NodeLost(w.pod) {
			next[w.pod.UID] = cmp.Or(last[w.pod.UID], s.now)
		}
	}
	return next
}

// holdsPlace reports whether the pod of a deleted pool counts in its budget.
func holdsPlace(pod *corev1.Pod, now time.Time) bool {
	until := placeKeptUntil(pod, time.Time{})
	return !podstate.Ended(pod) && (until.IsZero() || now.Before(until))
}

// placeKeptUntil returns when a pod that Kubernetes may never report as ended stops counting. It is zero for other pods.
// lostAt is zero unless its node is lost.
func placeKeptUntil(pod *corev1.Pod, lostAt time.Time) time.Time {
	switch end := pod.DeletionTimestamp; { // that is the end of its grace period
	case end != nil && (lostAt.IsZero() || end.Time.Before(lostAt)):
		return end.Add(placeKeptFor)
	case !lostAt.IsZero():
		return lostAt.Add(placeKeptFor)
	default:
		return time.Time{}
	}
}

// leaveBudget removes a deleted pool from its budget when its pods have ended. It returns when to look again, or zero.
func (r *Reconciler) leaveBudget(ctx context.Context, key client.ObjectKey) (time.Duration, error) {
	accounts := r.accounts()
	if accounts == nil {
		return 0, nil
	}
	_, pool, member := accounts.Standing(key)
	if !member {
		return 0, nil
	}
	used, err := r.usedByDeleted(ctx, key, "")
	if err != nil {
		return 0, err
	}
	pool.Frozen, pool.Used = true, used
	if len(pool.Used) == 0 {
		accounts.Leave(key)
		return 0, nil
	}
	accounts.Observe(key, pool)
	return expectationTimeout, nil
}

// createInBudget creates a pod if the pool's budget has a place for it. Otherwise it returns errNoPlace.
func (r *Reconciler) createInBudget(ctx context.Context, s *state, pod *corev1.Pod, avoid []string) (*corev1.Pod, error) {
	if !s.budgeted {
		return r.createPod(ctx, pod, avoid)
	}
	key, taken := client.ObjectKeyFromObject(s.pool), s.podSize.of(pod)
	if !r.accounts().Take(key, taken) {
		return nil, errNoPlace
	}
	pod.Labels[v1alpha1.LabelBudget] = s.pool.Spec.Budget.Name // so that it is found after its pool was deleted
	created, err := r.createPod(ctx, pod, avoid)
	switch {
	case err == nil:
		s.podSize = sizeOf(created)
		r.accounts().Correct(key, taken, s.podSize.requests)
	case apply.Refused(err): // after any other error the pod may exist, and the next observation tells
		r.accounts().Correct(key, taken, nil)
	}
	return created, err
}

// awaitsPlace reports whether the pool has a share that it cannot use yet, or a budget that is at fault.
func (s *state) awaitsPlace() bool { return s.budgeted && !s.budget.Open && !s.budget.Full }

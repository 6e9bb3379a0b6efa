// Package budget reconciles WorkerBudgets. It passes their specs to the accounts that divide them, and writes their status.
package budget

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/optional"
	"github.com/workpull/operator/controllers/stalled"
	"github.com/workpull/operator/controllers/untyped"
	"github.com/workpull/operator/controllers/workerbudget"
)

// retryInterval is how soon a budget is read again while it or its pools are not known yet.
const retryInterval = time.Second

// Reconciler reconciles WorkerBudgets.
type Reconciler struct {
	// Client writes, and Live reads from the API server.
	Client   client.Client
	Live     client.Reader
	Accounts *workerbudget.Accounts
	Clock    clock.PassiveClock
	// Cache has the WorkerBudgets for a caller that runs Reconcile itself. With a manager it is nil.
	Cache client.Reader

	// watches has one entry for each watched namespace, because each may have a role of its own, or one for all.
	watches map[string]*optional.Watch
	answers apply.Answers
}

// Reconcile reads a budget. It is also called for a budget that a pool names and that does not exist.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	key := req.NamespacedName
	cache, cause := r.cacheOf(key.Namespace)
	if cache == nil {
		if cause != "" && !r.Accounts.Undefine(key, "cannot be read: "+cause) {
			return ctrl.Result{}, nil
		}
		return ctrl.Result{RequeueAfter: retryInterval}, nil
	}
	var budget v1alpha1.WorkerBudget
	invalid, err := untyped.Get(ctx, cache, key, v1alpha1.WorkerBudgetKind, &budget)
	if apierrors.IsNotFound(err) {
		r.Accounts.Undefine(key, "does not exist")
		r.answers.Forget(key)
		return ctrl.Result{}, nil
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	if budget.SetDefaults(); len(invalid) == 0 {
		invalid = budget.Validate()
	}
	if len(invalid) > 0 {
		message := invalid.ToAggregate().Error()
		r.Accounts.Undefine(key, "is invalid: "+message)
		return r.writeStatus(ctx, &budget, v1alpha1.WorkerBudgetStatus{Conditions: []metav1.Condition{{
			Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonInvalidSpec, Message: message,
		}}})
	}
	if !r.Accounts.Define(key, &budget.Spec) {
		if err := r.findPools(ctx, key); err != nil {
			return ctrl.Result{}, err
		}
	}
	decided := r.Accounts.Decided(key) // otherwise a restart of the operator would briefly report no need and no fault
	status, complete := r.Accounts.Status(key)
	if !decided || !complete {
		return ctrl.Result{RequeueAfter: retryInterval}, nil
	}
	return r.writeStatus(ctx, &budget, status)
}

// findPools tells the accounts which pools name a budget, and which deleted pools still have pods in it. It asks the API
// server, because a pool that the cache lacks may have pods already.
func (r *Reconciler) findPools(ctx context.Context, budget client.ObjectKey) error {
	pools := untyped.List(v1alpha1.WorkerPoolKind)
	if err := r.Live.List(ctx, pools, client.InNamespace(budget.Namespace)); err != nil {
		return fmt.Errorf("list the WorkerPools: %w", err)
	}
	var members []string
	exists := map[string]bool{}
	for i := range pools.Items {
		pool := &pools.Items[i]
		exists[pool.GetName()] = pool.GetDeletionTimestamp() == nil
		if name, _, _ := unstructured.NestedString(pool.Object, "spec", "budget", "name"); name == budget.Name && exists[pool.GetName()] {
			members = append(members, pool.GetName())
		}
	}
	var pods corev1.PodList
	if err := r.Live.List(ctx, &pods, client.InNamespace(budget.Namespace), client.MatchingLabels{v1alpha1.LabelBudget: budget.Name}); err != nil {
		return fmt.Errorf("list the pods of the budget: %w", err)
	}
	deleted := map[string]workerbudget.Pool{}
	for i := range pods.Items {
		pod := &pods.Items[i]
		name := pod.Labels[v1alpha1.LabelPool]
		if name == "" || exists[name] {
			continue
		}
		if _, seen := deleted[name]; !seen {
			deleted[name] = workerbudget.Pool{Budget: budget.Name, Producer: pod.Labels[v1alpha1.LabelProducer], Used: corev1.ResourceList{}, Frozen: true}
		}
		workerbudget.Add(deleted[name].Used, workerbudget.Requests(pod))
	}
	for name, pool := range deleted {
		r.Accounts.Inherit(client.ObjectKey{Namespace: budget.Namespace, Name: name}, pool)
	}
	r.Accounts.Expect(budget, members)
	return nil
}

// writeStatus writes a status that has changed. Changes of the amounts alone wait a little.
func (r *Reconciler) writeStatus(ctx context.Context, budget *v1alpha1.WorkerBudget, status v1alpha1.WorkerBudgetStatus) (ctrl.Result, error) {
	now, ready := r.Clock.Now(), status.Conditions[0]
	if wait := r.answers.Behind(budget, now); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	status.ObservedGeneration, status.Conditions = budget.Generation, budget.Status.DeepCopy().Conditions
	apply.SetConditions(&status.Conditions, budget, now, ready)
	stalling := stalled.Object{Generation: budget.Generation}
	stalling.Set(&status.Conditions, now)
	again := ctrl.Result{RequeueAfter: max(stalling.Due(status.Conditions).Sub(now), 0)}
	if apiequality.Semantic.DeepEqual(budget.Status, status) {
		return again, nil
	}
	if wait := r.answers.DetailsDue(budget, now); wait > 0 && apiequality.Semantic.DeepEqual(budget.Status.Conditions, status.Conditions) {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	if err := r.answers.Status(ctx, r.Client, budget, v1alpha1.WorkerBudgetKind, &budget.Status, &status, now); err != nil {
		return ctrl.Result{}, err
	}
	return again, nil
}

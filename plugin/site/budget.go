package site

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/untyped"
)

// Budget is the state of a WorkerBudget. The amounts are in the unit of its resource.
type Budget struct {
	Name string `json:"name"`
	// Namespace is set only in a site of all namespaces.
	Namespace string `json:"-"`
	// Resource and Limit are empty if the budget does not exist or cannot be read.
	Resource corev1.ResourceName `json:"resource,omitempty"`
	Limit    *resource.Quantity  `json:"limit,omitempty"`
	// Need and Used are the sums of all Pools. They are nil until the operator has counted the pods.
	Need *resource.Quantity `json:"need,omitempty"`
	Used *resource.Quantity `json:"used,omitempty"`
	// Pools includes those of other Producers.
	Pools []v1alpha1.BudgetPoolStatus `json:"pools,omitempty"`
	// Problem says what is wrong with the budget, or why it is unknown.
	Problem string `json:"problem,omitempty"`
}

// Budgets returns each budget of the pools once, sorted by namespace and name.
func Budgets(pools []Pool) (all []*Budget) {
	for i := range pools {
		if b := pools[i].Budget; b != nil {
			all = append(all, b)
		}
	}
	compare := func(a, b *Budget) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	}
	slices.SortFunc(all, compare)
	return slices.CompactFunc(all, func(a, b *Budget) bool { return compare(a, b) == 0 })
}

// readBudgets completes the budgets that pools name. It asks only if there is one, and a failure is no more than their Problem.
func (c *cluster) readBudgets(ctx context.Context, pools []Pool) {
	if len(Budgets(pools)) == 0 {
		return
	}
	objects, err := c.listBudgets(ctx)
	for i := range pools {
		switch b := pools[i].Budget; {
		case b == nil:
		case apierrors.IsNotFound(err):
			b.Problem = "the cluster lacks the CRD workerbudgets.workpull.dev"
		case err != nil:
			b.Problem = "it cannot be read: " + err.Error()
		default:
			b.fill(objects)
		}
	}
}

func (c *cluster) listBudgets(ctx context.Context) ([]v1alpha1.WorkerBudget, error) {
	list, err := c.objects.Resource(v1alpha1.GroupVersion.WithResource("workerbudgets")).Namespace(c.namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	objects := make([]v1alpha1.WorkerBudget, len(list.Items))
	for i := range list.Items {
		if _, err := untyped.Decode(list.Items[i].Object, &objects[i]); err != nil {
			return nil, err
		}
	}
	return objects, nil
}

// fill sets the state of a budget that has only its name, from all the WorkerBudgets of a site.
func (b *Budget) fill(objects []v1alpha1.WorkerBudget) {
	i := slices.IndexFunc(objects, func(o v1alpha1.WorkerBudget) bool {
		return o.Name == b.Name && (b.Namespace == "" || o.Namespace == b.Namespace)
	})
	if i < 0 {
		b.Problem = "it does not exist"
		return
	}
	object := objects[i].DeepCopy()
	object.SetDefaults()
	s := &object.Status
	b.Resource, b.Limit, b.Need, b.Used, b.Pools = object.Spec.Resource, &object.Spec.Limit, s.Need, s.Used, s.Pools
	if s.ObservedGeneration < object.Generation {
		b.Problem = unseenSpec
	} else if ready := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady); ready != nil && ready.Status != metav1.ConditionTrue {
		b.Problem = ready.Message
	}
}

package dev

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/workerbudget"
)

// openBudgets enters the budgets and their pools in the accounts. It returns an error for a pool that could never get a
// worker, because the manifests do not change during a run.
func (m *machine) openBudgets() error {
	for _, b := range m.Manifests.Budgets {
		key := client.ObjectKeyFromObject(b)
		m.decisions.Budgets.Define(key, &b.Spec)
		m.decisions.Budgets.Expect(key, nil) // no worker outlives a run, so there is none to count
	}
	for _, p := range m.pools {
		if fault := p.observeBudget().Message; fault != "" {
			return fmt.Errorf("%s %s: %s", p.object.Kind, p.object.Name, fault)
		}
	}
	m.updateBudgets()
	return nil
}

// updateBudgets sets the status of each budget, and logs a new problem.
func (m *machine) updateBudgets() {
	for _, b := range m.Manifests.Budgets {
		status, _ := m.decisions.Budgets.Status(client.ObjectKeyFromObject(b)) // it is complete from the start
		if problem := problemOf(&status); problem != "" && problem != problemOf(&b.Status) {
			m.say("WorkerBudget %s: %s.", b.Name, problem)
		}
		for _, condition := range status.Conditions {
			meta.SetStatusCondition(&b.Status.Conditions, condition)
		}
		status.ObservedGeneration, status.Conditions = b.Generation, b.Status.Conditions
		b.Status = status
	}
}

// problemOf returns why a budget is not ready, or "".
func problemOf(status *v1alpha1.WorkerBudgetStatus) string {
	if ready := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady); ready != nil && ready.Status != metav1.ConditionTrue {
		return ready.Message
	}
	return ""
}

// observeBudget tells the pool's budget what its workers request. Like a pod, a worker holds its place from before its
// first start until its processes have stopped for good, so a restart needs no new place.
func (p *pool) observeBudget() workerbudget.Standing {
	ref := p.object.Spec.Budget
	if ref == nil {
		return workerbudget.Standing{}
	}
	used := corev1.ResourceList{}
	for _, w := range p.workers {
		if !w.stopped() {
			workerbudget.Add(used, p.requests)
		}
	}
	return p.machine.decisions.Budgets.Observe(p.key(), workerbudget.Pool{
		Budget: ref.Name, Weight: ref.Share, Producer: p.producer.name, Pod: p.requests, Used: used, Frozen: p.ended,
	})
}

// admit reserves places for new workers, and returns how many of them may start.
func (p *pool) admit(workers int) (admitted int) {
	for admitted < workers && (p.object.Spec.Budget == nil || p.machine.decisions.Budgets.Take(p.key(), p.requests)) {
		admitted++
	}
	return admitted
}

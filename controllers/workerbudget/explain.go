package workerbudget

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// mostNames is how many pools a message names.
const mostNames = 3

// fault returns the reason and the message of a mistake that keeps a pool from getting any pod, or empty strings.
func (a *account) fault(m *member) (reason, message string) {
	switch {
	case a.problem != "":
		return v1alpha1.ReasonBudgetUnavailable, fmt.Sprintf("WorkerBudget %s %s", a.name, a.problem)
	case !a.defined || m.Frozen || a.usable(m):
		return "", ""
	case m.size == 0:
		return v1alpha1.ReasonResourceNotRequested, fmt.Sprintf(
			"the pods of pool %s request no %s, which WorkerBudget %s counts: add it to the resources of the container worker. "+
				"If the pods get it from a ResourceClaim or a LimitRange, set the budget's resource to pods", m.name, a.unit.resource, a.name)
	default:
		return v1alpha1.ReasonPodExceedsBudget, fmt.Sprintf("one pod of pool %s requests %s %s, but the limit of WorkerBudget %s is %s",
			m.name, a.unit.quantity(m.size), a.unit.resource, a.name, a.unit.quantity(a.limit))
	}
}

// minimums is how much of the resource the minReplicas of all pools need.
func (a *account) minimums() (sum int64) {
	for _, m := range a.members {
		if a.divides(m) {
			sum = min(sum+int64(m.claim.min)*m.size, largest)
		}
	}
	return sum
}

// ready returns the condition Ready of the budget.
func (a *account) ready() metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse}
	minimums := a.minimums()
	excluded := a.pools(func(m *member) bool { return a.divides(m) && m.claim.min == 0 && minimums+m.size > a.limit })
	for _, m := range a.members {
		if c.Reason, c.Message = a.fault(m); c.Reason != "" {
			return c
		}
	}
	if minimums > a.limit || minimums > 0 && excluded != "" {
		c.Reason = v1alpha1.ReasonMinimumsExceedBudget
		c.Message = fmt.Sprintf("the minReplicas of %s need %s %s, and the limit is %s",
			a.pools(func(m *member) bool { return a.divides(m) && m.claim.min > 0 }), a.unit.quantity(minimums), a.unit.resource, a.unit.quantity(a.limit))
		if excluded != "" {
			c.Message += ", which leaves no place for " + excluded
		}
		return c
	}
	for _, m := range a.members {
		if c.Message = a.whyStarved(m); c.Message != "" {
			c.Reason = v1alpha1.ReasonStarved
			return c
		}
	}
	c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonReady, "the operator divides the limit among the pools"
	if len(a.members) == 0 {
		c.Message = "no WorkerPool names this budget in spec.budget"
	}
	return c
}

func (a *account) status() v1alpha1.WorkerBudgetStatus {
	status := v1alpha1.WorkerBudgetStatus{Conditions: []metav1.Condition{a.ready()}}
	var need, used int64
	for _, m := range a.members {
		own := int64(m.claim.need) * m.size
		if m.Frozen {
			own = 0
		}
		need, used = min(need+own, largest), used+m.used
		status.Pools = append(status.Pools, v1alpha1.BudgetPoolStatus{
			Name: m.name, Producer: m.Producer,
			Need: *a.unit.quantity(own), Share: *a.unit.quantity(a.granted(m)), Used: *a.unit.quantity(m.used),
		})
	}
	status.Need, status.Used = a.unit.quantity(need), a.unit.quantity(used)
	return status
}

// whyShort says why a pool gets fewer pods than it wants, or "" if it gets them all.
func (a *account) whyShort(m *member) string {
	if m.share >= m.claim.want {
		return ""
	}
	if m.standing.Message != "" {
		return fmt.Sprintf("The pool gets no new pods, because %s.", m.standing.Message)
	}
	if !a.complete() {
		return fmt.Sprintf("The pool gets no new pods until the pods in WorkerBudget %s are counted.", a.name)
	}
	allows := fmt.Sprintf("WorkerBudget %s allows %s", a.name, workers(m.share))
	others := a.pools(func(other *member) bool { return other != m && a.granted(other) > 0 })
	switch {
	case others == "":
		return fmt.Sprintf("%s within its limit of %s %s.", allows, a.unit.quantity(a.limit), a.unit.resource)
	case m.share >= m.trust.most:
		return fmt.Sprintf("%s, because pods of this pool have failed to start or to work, or have found no room, and gives the rest to %s.", allows, others)
	case m.share > 0 || m.claim.need == 0:
		return fmt.Sprintf("%s, and gives the rest to %s.", allows, others)
	case a.loan.lender == m:
		return fmt.Sprintf("The pool waits for long jobs of %s, which hold a part of WorkerBudget %s. Shorter jobs use the rest meanwhile.",
			a.pools(func(other *member) bool { return other.claim.long > 0 }), a.name)
	case a.minimums()+m.size > a.limit:
		return fmt.Sprintf("%s, because of the minReplicas of %s.", allows, a.pools(func(other *member) bool { return other.claim.min > 0 }))
	default:
		return fmt.Sprintf("The pool waits for its turn in WorkerBudget %s, after %s.", a.name, others)
	}
}

// whyStarved says what a starved pool waits for, or "".
func (a *account) whyStarved(m *member) string {
	if !m.hunger.starved || m.Frozen {
		return ""
	}
	waits := fmt.Sprintf("pool %s has had jobs and no worker for over ten minutes", m.name)
	holders := a.pools(func(other *member) bool { return other != m && other.used > 0 })
	if m.trust.pods > 0 && m.used == 0 {
		return fmt.Sprintf("%s, because its pods have failed to start or have found no room, and WorkerBudget %s tries them only now and then", waits, a.name)
	}
	if holders == "" || m.used > 0 || m.share > 0 && a.admits(m, m.size, a.balance()) {
		return fmt.Sprintf("%s, although it has a place in WorkerBudget %s", waits, a.name)
	}
	return fmt.Sprintf("%s, because WorkerBudget %s is taken by %s", waits, a.name, holders)
}

// whyDelayed says whose pods have to end before a pool can use its share, or "".
func (a *account) whyDelayed(m *member) string {
	if !a.divides(m) || m.standing.Open || m.standing.Full {
		return ""
	}
	over := a.pools(func(other *member) bool { return other.used > a.granted(other) || other.Frozen && other.used > 0 })
	if over == "" {
		return ""
	}
	return fmt.Sprintf("The next worker starts when workers of %s have finished their jobs and left WorkerBudget %s.", over, a.name)
}

// pools names the members that match, as in "pools a and b". It returns "" if none does.
func (a *account) pools(matches func(*member) bool) string {
	var names []string
	for _, m := range a.members {
		if matches(m) {
			names = append(names, m.name)
		}
	}
	switch n := len(names); {
	case n == 0:
		return ""
	case n == 1:
		return "pool " + names[0]
	case n > mostNames:
		return fmt.Sprintf("pools %s and %d more", strings.Join(names[:mostNames], ", "), n-mostNames)
	default:
		return fmt.Sprintf("pools %s and %s", strings.Join(names[:n-1], ", "), names[n-1])
	}
}

func workers(n int) string {
	switch n {
	case 0:
		return "no workers"
	case 1:
		return "1 worker"
	default:
		return fmt.Sprintf("%d workers", n)
	}
}

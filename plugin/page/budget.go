package page

import (
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/plugin/site"
)

// budgetView is a WorkerBudget as text. Readings are shared between requests, and printing a Quantity changes it.
type budgetView struct {
	Name, Resource, Problem string
	// Limit, Need and Used are empty if they are unknown.
	Limit, Need, Used string
	Members           []memberView
}

// memberView is one pool's part of a budget.
type memberView struct {
	Pool, Producer    string
	Need, Share, Used string
	// Fraction is the part of the limit that the pool uses.
	Fraction float64
	// Remark says in a few words why the use differs from the need or the share. It may be empty.
	Remark string
}

// budgetViews returns the budgets of these pools, each with all its members.
func budgetViews(pools []site.Pool) (views []budgetView) {
	for _, b := range site.Budgets(pools) {
		v := budgetView{Name: b.Name, Resource: string(b.Resource), Problem: b.Problem, Limit: amount(b.Limit), Need: amount(b.Need), Used: amount(b.Used)}
		for i := range b.Pools {
			p := b.Pools[i].DeepCopy()
			m := memberView{Pool: p.Name, Producer: p.Producer, Need: p.Need.String(), Share: p.Share.String(), Used: p.Used.String()}
			if b.Limit.Sign() > 0 {
				m.Fraction = p.Used.AsApproximateFloat64() / b.Limit.AsApproximateFloat64()
			}
			switch {
			case p.Used.Cmp(p.Share) > 0:
				m.Remark = "above its share"
			case p.Used.Cmp(p.Need) < 0:
				m.Remark = "needs more"
			}
			v.Members = append(v.Members, m)
		}
		views = append(views, v)
	}
	return views
}

func amount(q *resource.Quantity) string {
	if q == nil {
		return ""
	}
	return new(q.DeepCopy()).String()
}

// waitsForBudget reports whether a healthy pool has no pod because its budget has no place for it yet.
func (v *poolView) waitsForBudget() bool {
	return v.Budget != nil && len(v.Problems) == 0 && len(v.Tones) == 0 && (v.Desired > 0 || v.LimitedBy == string(scaling.Budget))
}

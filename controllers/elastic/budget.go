package elastic

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/controllers/workerbudget"
	"github.com/workpull/operator/runtime/control"
)

// newAccounts returns the accounts of the budgets, which wake the scalers and the pools of this reconciler.
func (r *Reconciler) newAccounts() *workerbudget.Accounts {
	return workerbudget.NewAccounts(func(producer types.NamespacedName) { r.producers.add(producer, 0) }, r.WakePool)
}

// budgeting keeps the pools of one Producer within their budgets.
type budgeting struct {
	accounts  *workerbudget.Accounts // nil if there are none
	namespace string
	// allowances has the pools that got less than they wanted in the last decision.
	allowances map[string]*scaling.Allowance
}

// decide is scaling.Decide within the budgets. Each pool with a budget first asks it for what the pool would have
// without one. The other pools keep their allowances meanwhile, so that it asks for the jobs that they cannot take.
func (b *budgeting) decide(state scaling.ProducerState, pools []scaling.Pool, said *control.Snapshot, now time.Time) ([]scaling.Decision, scaling.History) {
	members := b.members(pools)
	var running map[types.UID]RunningJob
	if len(members) > 0 && said != nil {
		running = runningJobs(said)
	}
	for _, i := range members {
		pools[i].Allowance = b.allowances[pools[i].Name]
	}
	b.allowances = map[string]*scaling.Allowance{}
	delays := map[int]string{}
	for _, i := range members {
		pool := &pools[i]
		pool.Allowance = nil
		free, _ := scaling.Decide(state, pools, now)
		grant := b.accounts.Ask(b.key(pool), demandOf(&state, pool, &free[i], running), now)
		if grant.Overdue && grant.Delay != "" && len(pools) > 1 { // the other pools do its jobs meanwhile
			grant.Pods, grant.Short = free[i].Numbers.Present, grant.Delay
		}
		if grant.Short != "" {
			pool.Allowance = &scaling.Allowance{Pods: grant.Pods, YoungAfter: now.Add(-grant.MinTurn), Why: grant.Short}
			b.allowances[pool.Name] = pool.Allowance
		}
		delays[i] = grant.Delay
	}
	decisions, history := scaling.Decide(state, pools, now)
	for i, delay := range delays {
		if delay != "" && decisions[i].Create > 0 {
			decisions[i].Reason += " " + delay
		}
	}
	return decisions, history
}

// members returns the indexes of the pools that have a budget, in the order in which they grow.
func (b *budgeting) members(pools []scaling.Pool) (members []int) {
	for i := range pools {
		if b.accounts == nil || pools[i].Autoscaling == nil {
			continue
		}
		if _, _, member := b.accounts.Standing(b.key(&pools[i])); member {
			members = append(members, i)
		}
	}
	slices.SortStableFunc(members, func(i, j int) int { return cmp.Compare(pools[j].Weight, pools[i].Weight) })
	return members
}

func (b *budgeting) key(pool *scaling.Pool) types.NamespacedName {
	return types.NamespacedName{Namespace: b.namespace, Name: pool.Name}
}

// demandOf returns what a pool asks of its budget, from a decision that was made without the budget.
func demandOf(state *scaling.ProducerState, pool *scaling.Pool, free *scaling.Decision, running map[types.UID]RunningJob) *workerbudget.Demand {
	d := &workerbudget.Demand{
		Min: free.Minimum, Need: free.Need, Want: free.Desired, Has: free.Numbers.Present, Broken: free.Broken,
		Refused: pool.Refused, Silent: free.LimitedBy == scaling.ProducerUnknown, StartTime: cmp.Or(pool.StartOnNode, pool.StartTime),
		Unscheduled: free.Numbers.Unscheduled,
	}
	if free.Numbers.Measured {
		d.JobTime = free.Numbers.JobTime
	}
	if s := state.Snapshot; s != nil && s.LastArrival != nil {
		d.LastArrival = *s.LastArrival
	}
	if s := state.Snapshot; s != nil && s.JobTime != nil {
		d.UsualJob = *s.JobTime
	}
	for i := range pool.Workers {
		if job, runs := running[types.UID(pool.Workers[i].Name)]; runs {
			d.JobStarts = append(d.JobStarts, state.Snapshot.At.Add(-job.Age))
		}
		switch w := &pool.Workers[i]; {
		case w.Phase != scaling.Ready || w.Extra:
		case !w.Leaving:
			d.Ready = append(d.Ready, w.Since)
		case w.Held != nil && *w.Held > 0:
			d.Finishing++
		}
	}
	return d
}

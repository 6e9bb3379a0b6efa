package workerbudget

import (
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
)

// Accounts has the state of all budgets. Only it grants places, and it is safe for concurrent use.
//
// Three parties call it. The reader of WorkerBudgets calls Define, Inherit, Expect and Undefine. The owner of a pool's pods
// calls Observe, Seat, Take, Correct and Leave. The scaler calls Ask at least once a second for each pool.
//
// Nothing in it has to survive a restart: a budget admits no pod until the pods of all its pools are counted again.
type Accounts struct {
	mu       sync.Mutex
	budgets  map[types.NamespacedName]*account
	budgetOf map[types.NamespacedName]types.NamespacedName // by pool

	// These must not block, and must not call Accounts.
	wakeProducer, wakePool, wakeBudget func(types.NamespacedName)
}

// NewAccounts returns empty accounts. They call wakeProducer when a pool of that Producer needs a new scaling decision,
// and wakePool when the Standing of a pool has changed.
func NewAccounts(wakeProducer, wakePool func(types.NamespacedName)) *Accounts {
	return &Accounts{
		budgets: map[types.NamespacedName]*account{}, budgetOf: map[types.NamespacedName]types.NamespacedName{},
		wakeProducer: wakeProducer, wakePool: wakePool, wakeBudget: func(types.NamespacedName) {},
	}
}

// Notify calls wake for each budget that is known now, and from then on for each whose status may have changed.
// That includes budgets that a pool names and that do not exist.
func (as *Accounts) Notify(wake func(budget types.NamespacedName)) {
	as.mu.Lock()
	defer as.mu.Unlock()
	as.wakeBudget = wake
	for key := range as.budgets {
		wake(key)
	}
}

// Define sets the spec of a budget, which must be valid. It reports whether the pods of all its pools are counted. Until
// they are, call Expect.
func (as *Accounts) Define(key types.NamespacedName, spec *v1alpha1.WorkerBudgetSpec) (complete bool) {
	as.mu.Lock()
	defer as.mu.Unlock()
	a := as.open(key)
	u := unit{spec.Resource, spec.Limit.Format}
	var minTurn time.Duration
	if spec.MinTurnSeconds != nil {
		minTurn = time.Duration(*spec.MinTurnSeconds) * time.Second
	}
	if !a.defined || a.unit != u || a.limit != u.amount(spec.Limit) || a.minTurn != minTurn {
		a.defined, a.problem, a.unit, a.limit, a.minTurn = true, "", u, u.amount(spec.Limit), minTurn
		for _, m := range a.members {
			m.size, m.used = u.in(m.Pod), u.in(m.Used)
		}
		as.divide(key, a)
	}
	return a.complete()
}

// Expect lists all pools of a defined budget, which admits no pod until each of them has been observed. The list must not
// come from a cache, which could miss a pool.
func (as *Accounts) Expect(key types.NamespacedName, pools []string) {
	as.mu.Lock()
	defer as.mu.Unlock()
	a := as.open(key)
	a.expected = map[string]bool{}
	for _, pool := range pools {
		if _, counted := a.find(pool); !counted {
			a.expected[pool] = true
		}
	}
	if a.complete() {
		as.divide(key, a)
	}
}

// Undefine notes that a budget cannot be used. The problem completes a sentence about it, such as "does not exist". It
// reports whether a pool names the budget.
func (as *Accounts) Undefine(key types.NamespacedName, problem string) (named bool) {
	as.mu.Lock()
	defer as.mu.Unlock()
	a := as.budgets[key]
	if a == nil || len(a.members) == 0 {
		delete(as.budgets, key)
		return false
	}
	if a.defined || a.problem != problem {
		a.defined, a.problem = false, problem
		as.divide(key, a)
	}
	return true
}

// Observe sets the state of a pool, and returns its standing. The state must include every pod that Take has admitted.
func (as *Accounts) Observe(key types.NamespacedName, pool Pool) Standing {
	as.mu.Lock()
	defer as.mu.Unlock()
	return as.observe(key, pool)
}

// Inherit counts the pods of a pool that was deleted before this process observed it. It wakes the pool, so that the owner
// of its pods goes on counting them.
func (as *Accounts) Inherit(key types.NamespacedName, pool Pool) {
	as.mu.Lock()
	defer as.mu.Unlock()
	if _, m := as.member(key); m == nil {
		as.observe(key, pool)
		as.wakePool(key)
	}
}

func (as *Accounts) observe(key types.NamespacedName, pool Pool) Standing {
	budget := types.NamespacedName{Namespace: key.Namespace, Name: pool.Budget}
	if before, known := as.budgetOf[key]; known && before != budget {
		as.leave(key)
	}
	as.budgetOf[key] = budget
	a := as.open(budget)
	i, known := a.find(key.Name)
	if !known {
		a.members = slices.Insert(a.members, i, &member{name: key.Name, hunger: hunger{starved: pool.WasStarved}})
		delete(a.expected, key.Name)
		as.wakeProducer(types.NamespacedName{Namespace: key.Namespace, Name: pool.Producer})
	}
	m := a.members[i]
	size, used := a.unit.in(pool.Pod), a.unit.in(pool.Used)
	changed := !known || size != m.size || used != m.used || pool.Weight != m.Weight || pool.Frozen != m.Frozen
	if pool.Revision != m.Revision {
		m.trust = trust{}
	}
	m.Pool, m.size, m.used = pool, size, used
	if changed {
		as.divide(budget, a)
	}
	return m.standing
}

// Standing returns the standing of a pool, and the pool as it was last observed. It returns false for a pool that is
// in no budget.
func (as *Accounts) Standing(key types.NamespacedName) (Standing, Pool, bool) {
	as.mu.Lock()
	defer as.mu.Unlock()
	_, m := as.member(key)
	if m == nil {
		return Standing{}, Pool{}, false
	}
	return m.standing, m.Pool, true
}

// Leave removes a pool from its budget, if it has one. Its pods no longer count.
func (as *Accounts) Leave(key types.NamespacedName) {
	as.mu.Lock()
	defer as.mu.Unlock()
	as.leave(key)
}

// Take reserves the place for a new pod, and reports whether the pool may create it.
func (as *Accounts) Take(key types.NamespacedName, requests corev1.ResourceList) bool {
	as.mu.Lock()
	defer as.mu.Unlock()
	a, m := as.member(key)
	if m == nil || !a.admits(m, a.unit.in(requests), a.balance()) {
		return false
	}
	as.book(key, nil, requests)
	return true
}

// Correct replaces what Take has reserved with what the created pod requests. Pass nil for created if there is no pod.
func (as *Accounts) Correct(key types.NamespacedName, taken, created corev1.ResourceList) {
	as.mu.Lock()
	defer as.mu.Unlock()
	as.book(key, taken, created)
}

// Grant is the answer to a pool's demand.
type Grant struct {
	// Pods is the share of the pool.
	Pods int
	// MinTurn is how long a ready worker of the pool keeps its place.
	MinTurn time.Duration
	// Short says why the share is less than the pool wants, in a sentence. It is empty otherwise.
	Short string
	// Delay says which pools must free room before this one can use its share, in a sentence. It is empty otherwise.
	Delay string
	// Overdue: that wait has lasted for a turn.
	Overdue bool
}

// Ask sets the demand of a pool, and returns its share. A pool that is in no budget gets what it wants.
func (as *Accounts) Ask(key types.NamespacedName, d *Demand, now time.Time) Grant {
	as.mu.Lock()
	defer as.mu.Unlock()
	a, m := as.member(key)
	if m == nil {
		return Grant{Pods: d.Want}
	}
	before, delay, starved, decided := m.claim, m.delay, m.hunger.starved, m.decided
	minTurn := a.minTurnFor(d.StartTime)
	m.ask(d, minTurn, a.stretch(m), now)
	m.claim.long = a.loan.longJobs(d.JobStarts, now)
	a.noteHunger(m, d, now)
	if !decided {
		m.share = d.Has // so that after a restart, a tie goes to the pool that already has the pod
	}
	if !decided || m.claim != before || m.delay != delay || m.hunger.starved != starved {
		as.divide(as.budgetOf[key], a)
	}
	return Grant{Pods: m.share, MinTurn: minTurn, Short: a.whyShort(m), Delay: a.whyDelayed(m), Overdue: m.delay.turns > 0 && m.waitsForPlace()}
}

// Status returns the amounts of a budget and its condition Ready, without generations and times. It returns false until
// the budget is defined and the pods of all its pools are counted.
func (as *Accounts) Status(key types.NamespacedName) (v1alpha1.WorkerBudgetStatus, bool) {
	as.mu.Lock()
	defer as.mu.Unlock()
	a := as.budgets[key]
	if a == nil || !a.complete() {
		return v1alpha1.WorkerBudgetStatus{}, false
	}
	return a.status(), true
}

// Decided reports whether the needs of all pools of a budget are known. Until then, its Status shows them as zero.
func (as *Accounts) Decided(key types.NamespacedName) bool {
	as.mu.Lock()
	defer as.mu.Unlock()
	a := as.budgets[key]
	return a != nil && !slices.ContainsFunc(a.members, func(m *member) bool { return !m.decided && !m.Frozen })
}

// Budgets returns all budgets that have a Status, each with its name, its resource, its limit and that status.
func (as *Accounts) Budgets() (all []v1alpha1.WorkerBudget) {
	as.mu.Lock()
	defer as.mu.Unlock()
	for key, a := range as.budgets {
		if a.complete() {
			b := v1alpha1.WorkerBudget{Spec: v1alpha1.WorkerBudgetSpec{Resource: a.unit.resource, Limit: *a.unit.quantity(a.limit)}, Status: a.status()}
			b.Namespace, b.Name = key.Namespace, key.Name
			all = append(all, b)
		}
	}
	return all
}

func (as *Accounts) open(key types.NamespacedName) *account {
	if as.budgets[key] == nil {
		as.budgets[key] = &account{name: key.Name}
	}
	return as.budgets[key]
}

func (as *Accounts) member(pool types.NamespacedName) (*account, *member) {
	a := as.budgets[as.budgetOf[pool]]
	if a == nil {
		return nil, nil
	}
	i, _ := a.find(pool.Name)
	return a, a.members[i]
}

func (as *Accounts) leave(pool types.NamespacedName) {
	a, m := as.member(pool)
	if m == nil {
		return
	}
	budget := as.budgetOf[pool]
	delete(as.budgetOf, pool)
	a.members = slices.DeleteFunc(a.members, func(other *member) bool { return other == m })
	as.wakeProducer(types.NamespacedName{Namespace: pool.Namespace, Name: m.Producer})
	as.divide(budget, a)
}

// book changes what a pool uses. It counts every resource, because the budget's resource may change before the next Observe.
func (as *Accounts) book(pool types.NamespacedName, remove, add corev1.ResourceList) {
	a, m := as.member(pool)
	if m == nil {
		return
	}
	used := corev1.ResourceList{}
	Add(used, m.Used)
	Add(used, add)
	for name, amount := range remove {
		rest := used[name]
		rest.Sub(amount)
		used[name] = rest
	}
	m.Used, m.used = used, a.unit.in(used)
	as.announce(as.budgetOf[pool], a)
}

// divide sets the shares of a budget, and wakes the producers and pools whose share or standing has changed.
func (as *Accounts) divide(key types.NamespacedName, a *account) {
	for _, m := range a.divide() {
		as.wakeProducer(types.NamespacedName{Namespace: key.Namespace, Name: m.Producer})
	}
	as.announce(key, a)
}

func (as *Accounts) announce(key types.NamespacedName, a *account) {
	b := a.balance()
	for _, m := range a.members {
		if s := a.standingOf(m, b); s != m.standing {
			m.standing = s
			as.wakePool(types.NamespacedName{Namespace: key.Namespace, Name: m.name})
			if m.delay.turns > 0 { // its Grant may have been Overdue
				as.wakeProducer(types.NamespacedName{Namespace: key.Namespace, Name: m.Producer})
			}
		}
	}
	as.wakeBudget(key)
}

package workerpool

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/apply"
)

// createBatch bounds the pods made in one go, so that one large pool does not
// hold up the others.
const createBatch = 100

// plan is what to write, in this order.
type plan struct {
	adopt    []client.Object
	children []apply.Observed // to apply
	prune    []client.Object  // children to delete
	revision *appsv1.ControllerRevision
	renumber bool // revision is stored already and becomes the newest again
	expired  []*appsv1.ControllerRevision

	delete []departure
	create []int // slots
	mark   []mark
	// lastGood: the pods to create get the last good template.
	lastGood bool
	// missing is how many pods there are too few, before create.
	missing int
	// replaced: broken pods of the current template are among the deleted, so
	// the next ones wait.
	replaced      bool
	replacedOlder bool // the same for the last good template
}

// makePlan writes nothing: it only reads the state, and notes when to wake up.
func makePlan(s state) plan {
	var p plan
	if len(s.invalid) > 0 || s.closing {
		return p
	}
	p.adopt = s.orphans()
	p.planRevisions(s)
	p.planChildren(s)
	if !s.settled {
		return p // decide nothing about pods until the cache shows our own last write of a pod
	}
	j := judging{state: &s, plan: &p, desired: int(s.desired()), owed: s.owedPlaces()}
	workers := j.judge()
	if r := s.rollOut(workers, j.desired); !j.gaveUp || r.lastGood { // the room of a failed pod is for an older one
		p.scaleUp(s, r)
	}
	p.planMarks(s, workers)
	return p
}

func (p *plan) planRevisions(s state) {
	switch {
	case s.newRevision:
		p.revision = s.current
	case s.pool.Spec.Paused, s.undone != "":
	case s.pool.Status.Template == nil || s.pool.Status.Template.Revision != s.specRevision: // until then, only its number shows a new operator the rollback
	case s.current.Revision < newestRevision(s.stored):
		p.revision, p.renumber = s.current, true // the template went back to an older one
	}
	if s.settled {
		p.expired = expiredRevisions(s.stored, s.workers, int(*s.pool.Spec.RevisionHistoryLimit),
			append(s.proof.all(), s.current.Labels[v1alpha1.LabelRevision], s.pool.Status.CurrentRevision, s.undone)...)
	}
}

func (p *plan) planChildren(s state) {
	for _, child := range s.children {
		if child.Wanted() {
			p.children = append(p.children, child)
		}
	}
	accountInUse := s.lastGood != nil || slices.ContainsFunc(s.workers, func(w worker) bool { return w.outdated })
	for _, object := range s.leftovers {
		if _, budget := object.(*policyv1.PodDisruptionBudget); budget || !accountInUse {
			p.prune = append(p.prune, object)
		}
	}
}

// bar is what keeps a pool from creating pods.
type bar struct {
	// message is for the status. It is "" if a condition has the cause already.
	message string
	// needless is true if no pod counts as missing meanwhile, so that a refusal is not reported.
	needless bool
}

// barToPods returns why no pod is created now, or nil.
func (s *state) barToPods(r rollout) *bar {
	switch {
	case s.yield.holds():
		return &bar{s.whyYielding(), true}
	case !s.producer, s.pool.Spec.Suspend, s.transport.awaitsKeys: // a suspended pool may desire workers while the producer does not answer
		return &bar{needless: true}
	case s.exposure.failed && !r.lastGood && s.current.Labels[v1alpha1.LabelRevision] == s.specRevision:
		return &bar{needless: true}
	case s.awaitsPlace() && r.missing > 0:
		return &bar{message: "the next worker starts when WorkerBudget " + s.pool.Spec.Budget.Name + " has a place for it"}
	case s.churn.allowed(int(s.desired())) == 0:
		return &bar{message: "many new pods were deleted before they were ready; the next ones are created within a minute"}
	case s.budgeted && !s.budget.Open:
		return &bar{}
	case s.refusal != nil && (s.refusal.lastGood || !r.lastGood) && s.before(s.refusal.backoff.until): // a failing template does not delay the last good one
		return &bar{}
	}
	return nil
}

// scaleUp fills the lowest free slots. A terminating pod keeps its slot, and so does one that is deleted now.
func (p *plan) scaleUp(s state, r rollout) {
	barred := s.barToPods(r)
	if barred == nil || !barred.needless {
		p.missing, p.lastGood = max(0, r.missing), r.lastGood
	}
	if p.missing == 0 || barred != nil {
		return
	}
	taken := map[int]bool{}
	for _, w := range s.workers {
		taken[w.slot] = true
	}
	most := min(p.missing, createBatch, s.churn.allowed(int(s.desired())))
	for slot := 0; len(p.create) < most; slot++ {
		if !taken[slot] && !s.blocked[slot] && s.vacated[slot] == nil {
			p.create = append(p.create, slot)
		}
	}
}

func uidsOf(workers []worker) map[types.UID]bool {
	uids := make(map[types.UID]bool, len(workers))
	for _, w := range workers {
		uids[w.pod.UID] = true
	}
	return uids
}

func without(workers, gone []worker) []worker {
	isGone := uidsOf(gone)
	return podsThat(workers, func(w worker) bool { return !isGone[w.pod.UID] })
}

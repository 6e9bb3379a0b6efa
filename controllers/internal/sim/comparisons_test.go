package sim

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/runtime/control"
)

// comparisons is the part of a producer that counts the jobs of canaries.
type comparisons struct {
	compared []*canary.Comparison
	outage   bool // every pod fails every job
	refuses  bool // a canary that fails a job says that its handler is unavailable
	calls    int
	retries  int // calls of RetryFailed
}

func (c *connection) Compare(_ context.Context, sets []canary.Set) (control.Comparison, error) {
	if c.calls++; c.active == nil || c.silent {
		return control.Comparison{}, errUnreachable
	}
	found, before := control.Comparison{Session: c.session}, c.compared
	c.compared = nil
	for _, set := range sets {
		next := &canary.Comparison{}
		if i := slices.IndexFunc(before, func(old *canary.Comparison) bool { return old.Name == set.Name }); i >= 0 {
			next = before[i]
		}
		next.Set = set
		c.compared, found.Tallies = append(c.compared, next), append(found.Tallies, next.Tally)
	}
	return found, nil
}

func (c *connection) RetryFailed(context.Context) error {
	if c.active == nil || c.silent {
		return errUnreachable
	}
	c.retries++
	return nil
}

func (pr *producer) reportFailingJobs() {
	object := pr.w.live[v1alpha1.ProducerKind][pr.name].(*v1alpha1.Producer).DeepCopy()
	meta.SetStatusCondition(&object.Status.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionJobsFailing, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonNoJobSucceeds, LastTransitionTime: stamp()})
	pr.w.write(object, true)
}

func (p *pod) role() (canaryIn, lastGoodIn *canary.Comparison) {
	for _, c := range p.producer.compared {
		if slices.Contains(c.Canaries, string(p.UID)) {
			return c, nil
		}
		if slices.Contains(c.LastGood, string(p.UID)) {
			return nil, c
		}
	}
	return nil, nil
}

func (p *pod) awaitsFirstJob() bool {
	c, _ := p.role()
	return c != nil && c.Confirmed == 0 && len(c.LastGood) > 0
}

// rescues reports whether canaries have failed a job, and the pod has their last good template.
func (p *pod) rescues(j *job) bool {
	_, c := p.role()
	return c != nil && c == j.mark.FailedIn()
}

func (p *pod) fails(j *job) bool {
	return p.failsJobs || p.producer.outage || j.odd && faultOf(&p.Spec) == failsKind
}

// failJobs lets each pod fail the first jobs that it cannot do. They stay in the backlog, and may fail again two seconds later.
func (pr *producer) failJobs() {
	pods := slices.DeleteFunc(pr.pods(), func(p *pod) bool { return !p.registered || p.retired || p.paused() })
	for _, p := range pods {
		if len(pr.waiting) > 0 && p.failsJobs {
			pr.failJob(p)
		}
	}
	for _, j := range pr.waiting[:min(len(pr.waiting), 8)] {
		if time.Now().Before(j.retryAt) || !slices.ContainsFunc(pods, func(p *pod) bool { return p.fails(j) }) {
			continue
		}
		j.retryAt = time.Now().Add(2 * time.Second)
		pr.w.after(2*time.Second, pr.dispatch)
		for _, p := range pods {
			if p.fails(j) {
				pr.countFailed(p, j)
			}
		}
	}
}

func (pr *producer) countFailed(p *pod, j *job) {
	p.rejected++
	if canaryIn, lastGoodIn := p.role(); canaryIn != nil && pr.refuses {
		canaryIn.Refused++
	} else if canaryIn != nil {
		canaryIn.CanaryFailed(&j.mark, canary.Failure{At: time.Since(pr.w.began), Reason: "wrong password"})
	} else if lastGoodIn != nil {
		lastGoodIn.LastGoodFailed(&j.mark)
	}
}

func (pr *producer) countConfirmed(p *pod, j *job) {
	if canaryIn, lastGoodIn := p.role(); canaryIn != nil {
		canaryIn.CanaryConfirmed(j.mark)
	} else if lastGoodIn != nil {
		lastGoodIn.LastGoodConfirmed(time.Since(pr.w.began), j.mark)
	}
}

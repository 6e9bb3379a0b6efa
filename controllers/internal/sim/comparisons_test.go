package sim

import (
	"cmp"
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/runtime/control"
)

// comparisons is the part of a producer that retries failed jobs, and compares templates.
type comparisons struct {
	compared []*canary.Comparison
	delayed  []*job
	dead     int
	rejected uint64
	usual    map[string]time.Duration // by kind: the length of the last job that was confirmed in this session

	outage      bool          // every pod fails every job
	refuses     bool          // a canary that fails a job says that its handler is unavailable
	unlucky     func() bool   // reports whether a run fails at random; it may be nil
	warmUp      time.Duration // for which each pod fails all jobs after its start
	retryAfter  time.Duration // the first backoff, if it is not a second
	maxAttempts int           // if it is not 25
	firstJob    time.Duration // for which each pod finishes no job after its start, as if it loaded a model
	failAfter   time.Duration // the length of a failed run, if it is more than a moment

	calls   int
	retries int // calls of RetryFailed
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
			before = slices.Delete(before, i, i+1)
		}
		next.Use(set)
		tally := next.Tally(c.now())
		c.compared, found.Tallies = append(c.compared, next), append(found.Tallies, tally)
		if *verbose {
			c.w.logf("set %+v: %+v", set, tally)
		}
	}
	for _, ended := range before {
		ended.Use(canary.Set{})
	}
	return found, nil
}

func (c *connection) RetryFailed(context.Context) error {
	if c.active == nil || c.silent {
		return errUnreachable
	}
	c.retries++
	c.retryNow(func(*job) bool { return true })
	return nil
}

func (pr *producer) now() time.Duration { return time.Since(pr.w.began) }

func (pr *producer) unfinished() int { return int(pr.accepted-pr.done) - pr.dead }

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

// isSick reports whether the pod alone fails every job. Its failures cost the jobs nothing.
func (p *pod) isSick() bool { return p.failsJobs && faultOf(&p.Spec) != failsJobs }

func (p *pod) isCold() bool { return time.Since(p.startedAt) < p.producer.warmUp }

func (p *pod) fails(j *job) bool {
	return p.failsJobs || p.isCold() || p.producer.outage || j.bad || j.odd && faultOf(&p.Spec) == failsKind || p.lacks(j)
}

func (p *pod) lacks(j *job) bool { return j.odd && faultOf(&p.Spec) == lacksKind }

func (p *pod) hangsIn(j *job) bool {
	return faultOf(&p.Spec) == hangsInJobs || j.odd && faultOf(&p.Spec) == hangsInKind
}

// noteDoubt records that a run has failed or hangs. At a canary, that may make its pool not Ready.
func (pr *producer) noteDoubt(p *pod) {
	if c, _ := p.role(); c != nil && !c.Final {
		pr.w.troubled[p.Labels[v1alpha1.LabelPool]] = time.Now()
	}
}

func (p *pod) takesJobs() bool { return p.registered && !p.retired && !p.paused() }

// failAtSickPods lets each sick pod fail the first job.
func (pr *producer) failAtSickPods() {
	for _, p := range pr.pods() {
		if len(pr.waiting) > 0 && p.takesJobs() && p.isSick() {
			pr.failJob(p)
		}
	}
}

// forComparison returns the pod of those with room at which a job gives the most evidence. It is nil if the job waits for another.
func (pr *producer) forComparison(j *job, best *pod, free []*pod) *pod {
	canaryIn, lastGoodIn := best.role()
	c := cmp.Or(j.mark.FailedIn(), canaryIn, lastGoodIn)
	if c != nil && c.Successor != "" {
		if i := slices.IndexFunc(pr.compared, func(next *canary.Comparison) bool { return next.Name == c.Successor }); i >= 0 {
			c = pr.compared[i]
		}
	}
	if c == nil {
		return best
	}
	awaited, _ := j.mark.Awaits()
	preferred := c.Prefers(pr.now(), &j.mark, j.kind, pr.maxAttempts == 1)
	switch i := slices.IndexFunc(free, func(p *pod) bool { return slices.Contains(preferred, string(p.UID)) }); {
	case slices.Contains(preferred, string(best.UID)):
	case i >= 0:
		return free[i]
	case awaited != nil && time.Since(j.queued) < canary.LongestSpare:
		return nil
	}
	return best
}

// start runs a job at a pod.
func (pr *producer) start(p *pod, j *job) {
	p.hadJob = true
	j.began, p.used, p.jobs = time.Now(), time.Now(), append(p.jobs, j)
	switch {
	case p.fails(j), pr.unlucky != nil && pr.unlucky():
		pr.w.after(cmp.Or(pr.failAfter, 50*time.Millisecond), func() { pr.fail(p, j) })
	case !p.hangsIn(j):
		pr.w.after(j.length+max(0, pr.firstJob-time.Since(p.startedAt)), func() { pr.finish(p, j) })
	}
}

func (pr *producer) runOf(j *job) canary.Run {
	_, worked := pr.usual[j.kind]
	return canary.Run{
		Kind: j.kind, Reason: "wrong password", At: pr.now(), Took: time.Since(j.began), WorkedBefore: worked,
		Last: j.charged+1 >= cmp.Or(pr.maxAttempts, 25), Only: pr.maxAttempts == 1,
	}
}

// fail ends a run, and delays its job or lets it die.
func (pr *producer) fail(p *pod, j *job) {
	if !pr.endRun(p, j, func() { pr.fail(p, j) }) {
		return
	}
	p.rejected++
	pr.rejected++
	pr.noteDoubt(p)
	run, wait := pr.runOf(j), time.Duration(0)
	if p.lacks(j) {
		run.Reason = `500: unknown kind "` + j.kind + `"; wanted one of "mail"`
	}
	switch canaryIn, lastGoodIn := p.role(); {
	case canaryIn != nil && pr.refuses:
		canaryIn.CanaryRefused(run)
		wait = time.Second
		pr.pause(p, 10*time.Second)
	case canaryIn != nil:
		if wait = canaryIn.CanaryFailed(&j.mark, run); run.Only && canaryIn.Kills(j.kind) && !p.paused() {
			pr.pauseLonger(p)
		}
	case lastGoodIn != nil:
		wait = lastGoodIn.LastGoodFailed(&j.mark, run)
	}
	if (p.failsJobs || p.isCold()) && !pr.refuses && !run.Only && !p.paused() {
		pr.failJob(p)
	}
	switch first := cmp.Or(pr.retryAfter, time.Second); {
	case wait > 0:
		pr.delay(j, wait)
	case run.Last:
		pr.dead++
	default: // the circuit breaker keeps the waits of an outage below a minute
		pr.delay(j, min(first<<j.charged, max(first, 50*time.Second)))
		j.charged++
	}
	j.failedAt = p
	pr.dispatch()
}

func (pr *producer) delay(j *job, wait time.Duration) {
	pr.delayed, j.retryAt = append(pr.delayed, j), time.Now().Add(wait)
	pr.w.after(wait, func() { pr.retryNow(func(j *job) bool { return !time.Now().Before(j.retryAt) }) })
}

func (pr *producer) retryNow(wanted func(*job) bool) {
	pr.delayed = slices.DeleteFunc(pr.delayed, func(j *job) bool {
		if !wanted(j) {
			return false
		}
		pr.requeue(j)
		return true
	})
	pr.dispatch()
}

func (pr *producer) requeue(j *job) {
	if j.queued = time.Now(); j.mark.IsWitness() {
		pr.waiting = slices.Insert(pr.waiting, 0, j)
	} else {
		pr.waiting = append(pr.waiting, j)
	}
}

func (pr *producer) countConfirmed(p *pod, j *job) {
	if canaryIn, lastGoodIn := p.role(); canaryIn != nil {
		canaryIn.CanaryConfirmed(&j.mark, pr.runOf(j))
	} else if lastGoodIn != nil {
		lastGoodIn.LastGoodConfirmed(&j.mark, pr.runOf(j))
	}
	pr.usual[j.kind] = j.length
	if !p.failsJobs {
		p.blame = blame{}
	}
}

// tickComparisons tells the comparisons of the running jobs, and of pods that have returned.
func (pr *producer) tickComparisons() {
	if len(pr.compared) == 0 {
		return
	}
	canaries, lastGood := map[*canary.Comparison]bool{}, map[*canary.Comparison]bool{}
	for _, p := range pr.pods() {
		canaryIn, lastGoodIn := p.role()
		if p.takesJobs() {
			canaries[canaryIn], lastGood[lastGoodIn] = true, true
		}
		for _, j := range p.jobs {
			usual, known := pr.usual[j.kind]
			switch run, hangs := pr.runOf(j), known && time.Since(j.began) > max(time.Minute, 4*usual); {
			case canaryIn != nil && hangs:
				canaryIn.CanaryHangs(&j.mark, run)
				pr.noteDoubt(p)
			case canaryIn != nil:
				canaryIn.CanaryRuns(run)
			case lastGoodIn != nil && !p.retired:
				lastGoodIn.LastGoodRuns(run, hangs)
			}
			if p.hangsIn(j) {
				pr.noteDoubt(p)
			}
		}
	}
	for _, c := range pr.compared {
		if c.Ready(pr.now(), canaries[c], lastGood[c]) {
			pr.retryNow(func(j *job) bool { return j.mark.FailedIn() == c && c.Summon(pr.now(), &j.mark, j.kind) })
		}
	}
}

package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/meter"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
)

// worker is the program in a worker's pod.
type worker struct {
	runs, registered, retired bool
	slots, weight             int
	jobs                      []*job
	startedAt                 time.Time // when it first registered
	bound, used               time.Time // when it registered, and when it last began or finished a job
	finished, rejected        uint64
	blame
}

// blame is what the producer's session knows against a pod that fails every job.
type blame struct {
	failures, pauses         int
	doneBefore               uint64 // jobs of all pods, at its first failure
	firstPaused, pausedUntil time.Time
	lastFailure              time.Time
}

// reportedPauses is 0 once the producer has forgotten the pod's failures.
func (b *blame) reportedPauses() int {
	if time.Since(b.lastFailure) > 10*time.Minute {
		return 0
	}
	return b.pauses
}

func (b *blame) paused() bool { return time.Now().Before(b.pausedUntil) }

// failJob has a pod fail a job, which then waits for another pod. The pod is paused once others have finished five jobs.
func (pr *producer) failJob(p *pod) {
	p.lastFailure = time.Now()
	if p.failures++; p.failures == 1 {
		p.doneBefore = pr.done
	}
	if pr.done < p.doneBefore+5 {
		return
	}
	pr.pauseLonger(p)
}

func (pr *producer) pauseLonger(p *pod) {
	pause := min(5*time.Second<<min(p.pauses, 6), 5*time.Minute)
	if p.pauses++; p.pauses == 1 {
		p.firstPaused = time.Now()
	}
	p.lastFailure = time.Now()
	pr.pause(p, pause)
}

func (pr *producer) pause(p *pod, pause time.Duration) {
	p.pausedUntil = time.Now().Add(pause)
	pr.w.logf("pod %s is paused for %s", p.Name, pause)
	pr.w.after(pause, pr.dispatch)
}

type job struct {
	length        time.Duration
	queued, began time.Time
	lifetime      time.Duration // until its deadline; zero without one
	kind          string
	odd           bool // a template with failsKind fails it, and one with hangsInKind hangs in it
	bad           bool // every template fails it
	charged       int
	failedAt      *pod
	lane          string // empty for the default lane
	mark          canary.Mark
	retryAt       time.Time // the end of its backoff
	alone         bool      // it needs an empty pod, and keeps other jobs out of it
}

// runsJob reports whether a job is in a handler. A worker without a producer also holds the jobs that it has finished.
func (w *worker) runsJob() bool {
	return slices.ContainsFunc(w.jobs, func(j *job) bool { return time.Since(j.began) < j.length })
}

// producer has the jobs. They outlive its pods.
type producer struct {
	workload
	w      *world
	name   string
	ip     string // of all its pods
	load   *load
	busyAt time.Time // when it last had a job

	active  *pod // nil while none runs
	silent  bool // the operator does not reach it
	session uint64
	waiting []*job
	due     []time.Time // of the scheduled jobs, in order

	inSources int // messages that have found no room yet

	accepted, done     uint64
	acceptedBefore     uint64 // in earlier sessions
	repeats            int    // jobs that were interrupted
	worked             time.Duration
	arrivals, services meter.Rate
	jobTime            meter.JobTime

	waits
	comparisons
	laned
	watcher *connection
	pushes  bool // a snapshot is about to be sent

	deletedAt time.Time
}

// addProducer creates a Producer and its first pod.
func (w *world) addProducer(name string) *producer {
	pr := &producer{w: w, name: name, ip: fmt.Sprint("10.0.0.", len(w.producers)+1), load: &nothing, workload: workload{size: 1}}
	w.producers = append(w.producers, pr)
	pr.createProducer()
	w.every(time.Second, func() bool { pr.tickComparisons(); pr.push(); pr.checkWaits(); return true })
	return pr
}

// producerWith returns the first producer that passes a test.
func (w *world) producerWith(test func(*producer) bool) *producer {
	return w.producers[slices.IndexFunc(w.producers, test)]
}

func (w *world) producerNamed(name string) *producer {
	return w.producerWith(func(pr *producer) bool { return pr.name == name })
}

func (w *world) producerOf(pool *v1alpha1.WorkerPool) *producer {
	return w.producerNamed(pool.Spec.ProducerRef.Name)
}

// pods returns the pods of the producer and of its workers.
func (pr *producer) pods() []*pod {
	return slices.DeleteFunc(slices.Clone(pr.w.pods), func(p *pod) bool { return p.producer != pr })
}

// reportProducer writes the condition Available, as the reconciler of Producers does.
func (pr *producer) reportProducer(reason, message string) {
	object := &v1alpha1.Producer{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: pr.name}}
	if live := pr.w.live[v1alpha1.ProducerKind][pr.name]; live != nil {
		object = live.(*v1alpha1.Producer).DeepCopy()
	}
	c := metav1.Condition{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse, Reason: reason, Message: message, LastTransitionTime: stamp()}
	if reason == v1alpha1.ReasonReady {
		c.Status = metav1.ConditionTrue
	}
	if meta.SetStatusCondition(&object.Status.Conditions, c) {
		pr.w.logf("producer %s: %s", pr.name, reason)
		pr.w.write(object, true)
	}
}

func (pr *producer) startProducer(p *pod) {
	pr.active = p
	pr.session++
	pr.acceptedBefore = pr.accepted
	for _, c := range pr.compared {
		c.Use(canary.Set{})
	}
	pr.compared, pr.usual = nil, map[string]time.Duration{}
	pr.w.setReady(p, true)
	pr.reportProducer(v1alpha1.ReasonReady, "the producer is accepting jobs")
	for _, other := range pr.pods() {
		pr.w.kubelet(other, time.Second, pr.register)
	}
}

// restartProducer deletes the producer's pod. Workers go on with their jobs, and are not ready until it is back.
func (pr *producer) restartProducer() {
	if pr.active != nil {
		pr.takeDown()
		pr.w.after(2*time.Second, pr.createProducer)
	}
}

// takeDown ends the producer's pod, and no other one works, as with a wrong image.
func (pr *producer) takeDown() {
	pr.w.deletePod(pr.active)
	pr.active = nil
	pr.reportProducer(v1alpha1.ReasonPodNotReady, "the producer has no ready pod")
	for _, p := range pr.pods() {
		if p.registered {
			p.registered, p.blame = false, blame{}
			pr.w.kubelet(p, 2*time.Second, func(p *pod) { pr.w.setReady(p, false) })
		}
	}
}

// remove deletes the Producer.
func (pr *producer) remove() {
	pr.takeDown()
	pr.deletedAt = time.Now()
	pr.w.write(pr.w.live[v1alpha1.ProducerKind][pr.name].(*v1alpha1.Producer).DeepCopy(), false)
}

func (pr *producer) register(p *pod) {
	if pr.active == nil || !p.runs || p.registered {
		return
	}
	if pr.w.pool(p.Labels[v1alpha1.LabelPool]) == nil {
		return
	}
	p.slots, p.weight = p.setting(podenv.Concurrency), p.setting(podenv.Weight)
	p.registered, p.bound, p.used = true, time.Now(), time.Now()
	p.startedAt = cmp.Or(p.startedAt, p.bound)
	pr.w.kubelet(p, time.Second, func(p *pod) { pr.w.setReady(p, p.registered && p.sickness == healthy) }) // its next probe
	pr.dispatch()
}

// stopWorker requeues the jobs of a worker that ends.
func (pr *producer) stopWorker(p *pod) {
	pr.repeats += len(p.jobs)
	for _, j := range p.jobs {
		pr.requeue(&job{lane: j.lane, kind: j.kind, odd: j.odd, bad: j.bad, length: j.length, mark: j.mark})
	}
	p.worker = worker{}
	pr.dispatch()
}

func (pr *producer) submit(jobs int, length time.Duration) { pr.submitLike(jobs, job{length: length}) }

func (pr *producer) submitLike(jobs int, j job) {
	if pr.active == nil {
		return
	}
	j.queued = time.Now()
	for range jobs {
		pr.accepted++
		pr.totalsOf(j.laneName()).Arrived++
		pr.waiting = append(pr.waiting, new(j))
	}
	pr.dispatch()
	pr.pushSoon()
}

// dispatch prefers the greatest weight, then a pod that is busy already, then the pod that was used last.
func (pr *producer) dispatch() {
	pr.failAtSickPods()
	for next := 0; next < len(pr.waiting); {
		j := pr.waiting[next]
		free := slices.DeleteFunc(pr.pods(), func(p *pod) bool {
			return !p.takesJobs() || p.sickness == pauses || p.isSick() || !p.hasRoomFor(j) || !pr.laneAllows(p, j)
		})
		var best *pod
		for _, p := range free {
			if best == nil || best == j.failedAt || p != j.failedAt && p.before(best) {
				best = p
			}
		}
		if best == nil && !j.alone && pr.table == nil {
			return
		}
		if best != nil {
			best = pr.forComparison(j, best, free)
		}
		if best == nil {
			next++
			continue
		}
		pr.waiting = slices.Delete(pr.waiting, next, next+1)
		pr.start(best, j)
	}
}

func (w *worker) hasRoomFor(j *job) bool {
	return len(w.jobs) == 0 || len(w.jobs) < w.slots && !j.alone && !w.jobs[0].alone
}

func (p *pod) before(other *pod) bool {
	if p.weight != other.weight {
		return p.weight > other.weight
	}
	if busy := len(p.jobs) > 0; busy != (len(other.jobs) > 0) {
		return busy
	}
	return p.used.After(other.used)
}

// endRun takes a job from its worker, and reports whether it could. The worker holds the job until it has a producer, and then calls again.
func (pr *producer) endRun(p *pod, j *job, again func()) bool {
	i := slices.Index(p.jobs, j)
	if i < 0 {
		return false // it was interrupted
	}
	if !p.registered {
		pr.w.after(time.Second, again)
		return false
	}
	p.jobs, p.used = slices.Delete(p.jobs, i, i+1), time.Now()
	return true
}

// finish confirms a job.
func (pr *producer) finish(p *pod, j *job) {
	if !pr.endRun(p, j, func() { pr.finish(p, j) }) {
		return
	}
	pr.done++
	pr.countConfirmed(p, j)
	pr.busyAt = time.Now()
	delete(pr.w.starved, p.Labels[v1alpha1.LabelPool])
	p.finished++
	pr.worked += j.length
	n := pr.totalsOf(j.laneName())
	n.Confirmed, n.Timed, n.Worked = n.Confirmed+1, n.Timed+1, n.Worked+j.length
	pr.dispatch()
}

func (pr *producer) pushSoon() {
	if !pr.pushes {
		pr.pushes = true
		pr.w.after(20*time.Millisecond, pr.push)
	}
}

// push sends a snapshot to the operator.
func (pr *producer) push() {
	pr.pushes = false
	if pr.active == nil {
		return
	}
	now, since := time.Now(), time.Since(pr.w.began)
	pr.arrivals.Observe(since, pr.session, pr.accepted)
	pr.services.Observe(since, pr.session, pr.done)
	pr.jobTime.Observe(since, pr.session, pr.done, pr.worked)
	if pr.silent || pr.watcher == nil || pr.watcher.ctx.Err() != nil {
		return
	}
	s := &control.Snapshot{
		Producer:  report.Producer{At: now, Session: pr.session, Arrived: pr.accepted - pr.acceptedBefore, Waiting: len(pr.waiting), Delayed: len(pr.delayed), Rejected: pr.rejected},
		Rates:     control.Rates{ArrivalRate: known(pr.arrivals.PerSecond()), ServiceRate: known(pr.services.PerSecond()), JobTime: known(pr.jobTime.Mean())},
		InSources: pr.inSources,
	}
	for _, p := range pr.pods() {
		if p.registered {
			s.Workers = p.appendSlots(s.Workers)
			s.Running += len(p.jobs)
			for _, j := range p.jobs {
				s.RunningAge = max(s.RunningAge, now.Sub(j.began))
			}
		}
	}
	if s.Scheduled = len(pr.due); len(pr.due) > 0 {
		s.NextDue = pr.due[0].Sub(now)
	}
	pr.describeWaits(&s.Producer)
	pr.describeLanes(s)
	pr.watcher.tell(control.View{Snapshot: s, Heard: now})
}

func (p *pod) appendSlots(slots []control.Worker) []control.Worker {
	for i := range p.slots {
		slot := control.Worker{
			Identity: string(p.UID), Pool: p.Labels[v1alpha1.LabelPool], IdleSince: p.used, Since: p.bound,
			Retired: p.retired, Pauses: p.reportedPauses(), Paused: p.paused(),
		}
		if i == 0 {
			slot.Done, slot.Failed = p.finished+p.rejected, p.rejected
		}
		if i < len(p.jobs) {
			slot.InFlight, slot.Running, slot.RunningSince, slot.IdleSince = 1, true, p.jobs[i].began, time.Time{}
		}
		slots = append(slots, slot)
	}
	return slots
}

func known[T any](value T, is bool) *T {
	if !is {
		return nil
	}
	return &value
}

// connection is the operator's client of the producer's control service.
type connection struct {
	*producer
	ctx  context.Context
	tell func(control.View)
}

func (w *world) dial(address string) (elastic.Control, error) {
	return &connection{producer: w.producerWith(func(pr *producer) bool { return strings.HasPrefix(address, pr.ip+":") })}, nil
}

func (c *connection) Watch(ctx context.Context, tell func(control.View)) {
	c.ctx, c.tell, c.watcher = ctx, tell, c
	<-ctx.Done()
}

var errUnreachable = errors.New("the producer does not answer")

func (c *connection) RetirePods(_ context.Context, uids ...string) (answers []control.PodRetirement, err error) {
	if c.active == nil || c.silent {
		return nil, errUnreachable
	}
	for _, uid := range uids {
		answer := control.PodRetirement{PodUID: uid, Session: c.session}
		if p := c.w.pod(types.UID(uid)); p != nil {
			if p.retired = true; p.registered {
				answer.Workers, answer.Held = p.slots, len(p.jobs)
			}
		}
		answers = append(answers, answer)
	}
	return answers, nil
}

func (c *connection) ReleasePods(_ context.Context, uids ...string) error {
	if c.active == nil || c.silent {
		return errUnreachable
	}
	for _, uid := range uids {
		if p := c.w.pod(types.UID(uid)); p != nil {
			p.retired = false
		}
	}
	c.dispatch()
	return nil
}

func (c *connection) WorkerGone(context.Context, string) (int, error) { return 0, nil }
func (c *connection) SetUnready(context.Context, ...string) error     { return nil }
func (c *connection) ExplainCrash(context.Context, string, time.Time, string) ([]string, error) {
	return nil, errors.ErrUnsupported
}

func (c *connection) Close() error { return nil }

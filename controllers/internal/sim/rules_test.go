package sim

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/controllers/scaling"
)

// noticeTime is how long the status may lag behind the cluster.
const noticeTime = 20 * time.Second

// record is what the rules remember.
type record struct {
	created, deleted    []podEvent
	marks               int                  // requests to annotate a worker
	proven              map[string]bool      // revisions and images of which a pod was ready
	broken              map[string]bool      // rules
	served              map[string]bool      // pools that had a ready pod
	placedAt, yieldedAt time.Time            // when a pod last got a node or a part of a quota, and when one was last deleted for another's room
	held                map[string]time.Time // since when each pool has said that it creates no pod for another's sake
	troubled            map[string]time.Time // when each pool last had a reason not to be Ready
}

type podEvent struct {
	*pod
	at time.Time
}

func newRecord() record {
	return record{broken: map[string]bool{}, proven: map[string]bool{}, served: map[string]bool{}, troubled: map[string]time.Time{},
		held: map[string]time.Time{}}
}

func since(all []podEvent, start time.Time, pool string) []podEvent {
	return slices.DeleteFunc(slices.Clone(all), func(e podEvent) bool {
		return e.at.Before(start) || e.Labels[v1alpha1.LabelPool] != pool
	})
}

// violated fails the test, once for each rule.
func (w *world) violated(rule, format string, args ...any) {
	w.t.Helper()
	if !w.broken[rule] {
		w.broken[rule] = true
		w.logf("BROKEN: %s", rule)
		w.t.Errorf("broken rule: %s: %s", rule, fmt.Sprintf(format, args...))
	}
}

// most is the greatest number of workers of a pool.
func most(pool *v1alpha1.WorkerPool) int {
	if a := pool.Spec.Autoscaling; a != nil {
		return int(a.MaxReplicas)
	}
	return max(int(*pool.Spec.Replicas), 1) // for tryTemplate
}

func least(pool *v1alpha1.WorkerPool) int {
	if a := pool.Spec.Autoscaling; a != nil {
		return int(*a.MinReplicas)
	}
	return int(*pool.Spec.Replicas)
}

func imageOf(pool *v1alpha1.WorkerPool) string { return pool.Spec.Template.Spec.Containers[0].Image }

func (w *world) noteReady(p *pod) {
	pool := p.Labels[v1alpha1.LabelPool]
	w.logf("pod %s ready: %t", p.Name, p.ready())
	w.proven[p.Labels[v1alpha1.LabelRevision]], w.proven[pool+" "+p.Spec.Containers[0].Image] = true, true
	w.served[pool] = true
}

func (w *world) checkCreate(p *pod) {
	if p.isProducer() {
		return
	}
	w.created = append(w.created, podEvent{p, time.Now()})
	pool := w.pool(p.Labels[v1alpha1.LabelPool])
	if w.checkLimit(p); pool == nil {
		return
	}
	recent := slices.DeleteFunc(since(w.created, time.Now().Add(time.Second-time.Minute), pool.Name), func(e podEvent) bool {
		return e.wasReady || e.at.Before(w.operator.started)
	})
	if n := len(recent); n > 2*most(pool)+5 {
		w.violated("pods are created at a bounded rate", "pool %s created %d in a minute", pool.Name, n)
	}
	surge := most(pool)/4 + 1
	if p.producer.silent { // workers that were to be retired just before still work beside their replacements
		surge += most(pool)
	}
	// A pod of another template that is not ready may be about to be retired.
	counts := func(other *pod) bool {
		return !other.retired && (other.ready() || !other.wasReady && other.Labels[v1alpha1.LabelRevision] == p.Labels[v1alpha1.LabelRevision])
	}
	if n := len(w.workers(pool.Name, counts)); n > most(pool)+surge {
		w.violated("a pool has at most its maximum and its surge", "pool %s has %d pods", pool.Name, n)
	}
}

func (w *world) checkDelete(p *pod) {
	w.noteTrouble()
	w.deleted = append(w.deleted, podEvent{p, time.Now()})
	pr := p.producer
	lastResort := pr.active == nil && time.Since(pr.lostAt()) >= time.Minute && !p.runsJob()
	givenUp := !pr.deletedAt.IsZero() && time.Since(pr.deletedAt) >= scaling.KeptWhileSilent && p.grace > time.Hour
	hangs := func(j *job) bool { return p.hangsIn(j) && time.Since(j.began) > time.Minute }
	drains := slices.ContainsFunc(p.jobs, hangs) // no other way frees its jobs
	if len(p.jobs) > 0 && !lastResort && !givenUp && !drains {
		w.violated("no pod with a job is deleted", "pod %s", p.Name)
	}
}

// checkMarks requires that node autoscalers may not evict a worker whose job has run for a while.
func (w *world) checkMarks() {
	long := func(j *job) bool { return time.Since(j.began) > noticeTime+2*w.lag }
	for _, p := range w.workers("", func(p *pod) bool { return slices.ContainsFunc(p.jobs, long) && p.evictable() }) {
		if pool := w.pool(p.Labels[v1alpha1.LabelPool]); pool != nil && pool.Spec.EvictionSafe() != v1alpha1.EvictionSafeAlways {
			w.violated("a busy worker is protected from node autoscalers", "pod %s", p.Name)
		}
	}
}

// checkRoomIsUsed requires that a pod gets its room soon after another was deleted for it, if the operator could know what
// that takes. In an outage, it also deletes the workers that are of no use.
func (w *world) checkRoomIsUsed() {
	at := time.Now()
	w.yieldedAt = at
	misled := func() bool {
		return w.blind || w.lag > time.Second || w.operator.started.After(at) ||
			slices.ContainsFunc(w.nodes, func(n *node) bool { return n.foreign > 0 }) ||
			slices.ContainsFunc(w.producers, func(pr *producer) bool { return pr.pinned || pr.active == nil || pr.silent })
	}
	if !misled() && w.known(w.placedAt) { // otherwise a rival may just have taken the room
		w.after(30*time.Second+w.stopTime, func() {
			if w.placedAt.Before(at) && !misled() {
				w.violated("a pod is deleted for another only if that one then starts", "none has got a node")
			}
		})
	}
}

func isHeld(pool *v1alpha1.WorkerPool) bool {
	return slices.ContainsFunc(pool.Status.Conditions, func(c metav1.Condition) bool { return strings.Contains(c.Message, "no worker is created until") })
}

// checkHolds requires that a pool waits for another pod's room only briefly, unless a producer is down.
func (w *world) checkHolds() {
	down := slices.ContainsFunc(w.producers, func(pr *producer) bool { return pr.active == nil })
	for _, pool := range w.pools() {
		if since, was := w.held[pool.Name]; down || !isHeld(pool) {
			delete(w.held, pool.Name)
		} else if !was {
			w.held[pool.Name] = time.Now()
		} else if time.Since(since) > 2*time.Minute+10*w.lag {
			w.violated("a pool is held back only while room is being freed", "pool %s", pool.Name)
		}
	}
}

func (w *world) checkStatus(before, pool *v1alpha1.WorkerPool) {
	if revision := pool.Status.CurrentRevision; revision != "" && !w.proven[revision] {
		w.violated("a template is rolled out only when a pod of it was ready", "pool %s has the revision %s", pool.Name, revision)
	}
	was, is := readyCondition(before), readyCondition(pool)
	if was.Status != is.Status || was.Reason != is.Reason {
		w.logf("pool %s Ready=%s %s: %s", pool.Name, is.Status, is.Reason, is.Message)
	}
	w.noteTrouble()
	turnsFalse := was.Status == metav1.ConditionTrue && is.Status != was.Status
	if is.Reason == v1alpha1.ReasonStarved {
		if len(w.workers(pool.Name, (*pod).ready)) > 0 && turnsFalse {
			w.violated("a pool with a worker is not starved", "pool %s: %s", pool.Name, is.Message)
		}
	} else if turnsFalse && pool.Spec.Autoscaling != nil && time.Since(w.troubled[pool.Name]) > noticeTime {
		w.violated("Ready does not follow the load", "pool %s: %s: %s", pool.Name, is.Reason, is.Message)
	}
}

func readyCondition(pool *v1alpha1.WorkerPool) metav1.Condition {
	if c := meta.FindStatusCondition(pool.Status.Conditions, v1alpha1.ConditionReady); c != nil {
		return *c
	}
	return metav1.Condition{}
}

// noteTrouble notes the pools that have a reason not to be Ready. A lack of room for their load is none.
func (w *world) noteTrouble() {
	takesJobs := func(p *pod) bool { return p.ready() && !p.retired }
	for _, pool := range w.pools() {
		image := imageOf(pool)
		odd := w.workers(pool.Name, func(p *pod) bool {
			return p.failed || p.Spec.Containers[0].Image != image || p.node != nil && (p.node.state != nodes.Usable || p.node.fault != healthy && !p.wasReady)
		})
		works := w.proven[pool.Name+" "+image]
		waits := w.workers(pool.Name, func(p *pod) bool { return !works && time.Since(p.CreationTimestamp.Time) > time.Minute })
		if pr := w.producerOf(pool); pr.active == nil || pr.silent || pr.outage || w.faultyBudget(pool) || len(odd)+len(waits) > 0 || len(w.workers(pool.Name, takesJobs)) < least(pool) ||
			!works && (faultOf(&pool.Spec.Template.Spec) != healthy || len(w.pods) >= w.quota) {
			w.troubled[pool.Name] = time.Now()
		}
	}
}

// settle leaves load and faults as they are, and then watches the pools for the rules of a steady state.
func (w *world) settle(wait, watch time.Duration) {
	w.t.Helper()
	w.run(wait)
	var start time.Time
	var done uint64
	for range 4 { // a rollout on a full cluster or the end of a backlog may take longer
		w.logf("the pools should be at rest")
		start, done = time.Now(), w.done
		if w.run(watch); w.load.every >= time.Minute || !slices.ContainsFunc(w.pools(), func(p *v1alpha1.WorkerPool) bool { return w.unrest(p, start) != "" }) {
			break
		}
	}
	w.checkProducer()
	answers, regular := w.active != nil && !w.silent, w.load.every < time.Minute // a pool follows longer cycles
	if answers {
		w.checkWork(w.done - done)
		w.checkPaused()
	}
	for _, pool := range w.pools() {
		if unrest := w.unrest(pool, start); unrest != "" && (regular || !answers) {
			w.violated("the pool comes to rest", "pool %s %s", pool.Name, unrest)
		}
		if answers {
			w.checkTemplate(pool)
		}
		if answers && regular {
			w.checkSurplus(pool)
		}
	}
}

// unrest describes the pods that a pool has created and deleted since a time. It returns "" if the pool has only replaced
// pods that failed, and not too often.
func (w *world) unrest(pool *v1alpha1.WorkerPool, start time.Time) string {
	created, deleted := since(w.created, start, pool.Name), since(w.deleted, start, pool.Name)
	failed := len(slices.DeleteFunc(slices.Concat(created, deleted), func(e podEvent) bool { return !e.failed }))
	rounds := int(time.Since(start)/(2*time.Minute)) + 1
	// A replacement that finds no node is replaced once more, without its affinity.
	if len(created)+len(deleted) <= 4*failed && len(created) <= rounds*(most(pool)+1) {
		return ""
	}
	return fmt.Sprintf("created %d pods and deleted %d", len(created), len(deleted))
}

// checkProducer requires that no worker keeps the producer from its place. All jobs have ended by then.
func (w *world) checkProducer() {
	if left := w.workers("", anyPod); w.active == nil && len(left) > 0 {
		w.violated("a producer gets its place back", "pod %s is in its way", left[0].Name)
	}
	if left := w.workers("", func(p *pod) bool { return p.node != nil }); w.surges > 0 && !w.silent && len(left) > 0 && w.quota > 1 {
		w.violated("workers do not block their producer's rollout", "pod %s is in its way", left[0].Name)
	}
}

// lostAt is when the producer became unavailable, or was deleted.
func (pr *producer) lostAt() time.Time {
	if !pr.deletedAt.IsZero() {
		return pr.deletedAt
	}
	return pr.w.live[v1alpha1.ProducerKind][pr.name].(*v1alpha1.Producer).Status.Conditions[0].LastTransitionTime.Time
}

// places is the number of working pods that the cluster has room for.
func (w *world) places() int {
	room := 0
	for _, n := range w.nodes {
		if n.fault == healthy {
			room += n.room
			if w.active.node == n {
				room--
			}
		}
	}
	return min(room, w.quota-1)
}

// checkWork requires that jobs get done if a pool has a template that works, and the cluster a place for its pod. An
// overload fills these pools or the cluster.
func (w *world) checkWork(done uint64) {
	able, held := 0, 0
	for _, pool := range w.pools() {
		if w.served[pool.Name] && len(w.banned) == 0 || faultOf(&pool.Spec.Template.Spec) == healthy {
			able += most(pool)
		} else if held += least(pool); pool.Spec.Strategy.TryTemplate && least(pool) == 0 {
			held++ // its owner asks for these pods, although they fail
		}
	}
	// A pod that fails every job keeps its place while no other pod shows that the jobs are good.
	unblamed := len(w.workers("", func(p *pod) bool { return p.failsJobs && p.pauses == 0 }))
	if unblamed > 0 && done == 0 {
		return
	}
	places := min(w.places()-held, able)
	if w.load.jobs > 0 && places > 0 && done == 0 {
		w.violated("jobs get done if there is a place for a working pod", "%d jobs wait", len(w.waiting))
	}
	// Each pool may be trying a broken template with one pod.
	works := func(p *pod) bool { return p.registered && p.sickness != pauses }
	if ready := len(w.workers("", works)); w.load.name == overload.name && ready < places-len(w.pools()) {
		w.violated("a sick pod or node does not stop growth", "%d workers take jobs, and there are places for %d", ready, places)
	}
}

// checkPaused requires that a pod which fails every job is retired, at the latest after its deadline and the longest backoff.
func (w *world) checkPaused() {
	for _, p := range w.workers("", func(p *pod) bool { return p.pauses > 0 && !p.retired }) {
		deadline := time.Duration(*w.pool(p.Labels[v1alpha1.LabelPool]).Spec.StartupDeadlineSeconds) * time.Second
		if time.Since(p.firstPaused) > deadline+5*time.Minute+noticeTime {
			w.violated("a pod that fails every job is replaced", "pod %s had %d pauses", p.Name, p.pauses)
		}
	}
}

// checkSurplus requires that a pool has no more working pods than the load needs.
func (w *world) checkSurplus(pool *v1alpha1.WorkerPool) {
	// Running jobs count for more than their slots, and so do those that arrive together.
	needed := int(math.Ceil(2 * w.load.slots() / float64(pool.Spec.Worker.Concurrency)))
	if a := pool.Spec.Autoscaling; a != nil && needed > 0 {
		needed += int(a.SpareReplicas)
	}
	if pool.Spec.Strategy.TryTemplate && !w.proven[pool.Name+" "+imageOf(pool)] {
		needed = max(needed, 1)
	}
	if n := len(w.workers(pool.Name, (*pod).ready)); len(w.waiting) <= w.load.jobs && n > max(needed, least(pool)) {
		w.violated("the surplus goes", "pool %s has %d workers, and the load needs %d", pool.Name, n, needed)
	}
}

// checkTemplate requires that a template is rolled out if it works, and that its failure stays in the status if not.
func (w *world) checkTemplate(pool *v1alpha1.WorkerPool) {
	image, ready := imageOf(pool), readyCondition(pool)
	hasImage := func(p *pod) bool { return p.Spec.Containers[0].Image == image }
	if faultOf(&pool.Spec.Template.Spec) == healthy {
		old := w.workers(pool.Name, func(p *pod) bool { return !hasImage(p) })
		// Without a surge, no further worker makes room for a template that has failed, even if a node was the cause.
		hopeless := pool.Spec.Strategy.RollingUpdate.MaxSurge != nil && pool.Status.Template.State == v1alpha1.TemplateFailed
		if len(old) > 0 && !hopeless && w.places() > len(w.workers("", anyPod)) {
			w.violated("a template that works is rolled out", "pod %s has an older one", old[0].Name)
		}
		return
	}
	// The operator may miss a pod that fails for only a moment, or that hangs for less than its deadline.
	seen := slices.ContainsFunc(w.deleted, func(e podEvent) bool {
		return hasImage(e.pod) && e.Labels[v1alpha1.LabelPool] == pool.Name && e.failed && e.fault() != hangs && e.node != nil &&
			e.at.Sub(e.CreationTimestamp.Time) > 2*noticeTime && !e.at.Before(w.lostAt().Add(noticeTime))
	})
	if seen && ready.Status == metav1.ConditionTrue {
		w.violated("the failure of a template stays in the status", "pool %s is Ready: %s", pool.Name, ready.Message)
	}
}

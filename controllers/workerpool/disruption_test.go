package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/nodes"
)

// testNodes are named after their states.
var testNodes = map[string]nodes.State{"cordoned": nodes.Cordoned, "ending": nodes.Ending, "unreachable": nodes.Unreachable}

func podOn(node string, slot int, change ...func(*corev1.Pod)) *corev1.Pod {
	pod := testPod(slot, change...)
	pod.Spec.NodeName = node
	return pod
}

func TestWorkersLeaveTheirNodes(t *testing.T) {
	two := func(node string, others ...*corev1.Pod) []*corev1.Pod {
		return append(pods(podOn(node, 0, isReady), podOn(node, 1, isReady)), others...)
	}
	silentFor := func(d time.Duration) func(*state) {
		return func(s *state) { s.report.Silent, s.report.Heard = true, t0.Add(-d) }
	}
	backsOff := func(s *state) { s.replace.until = t0.Add(time.Minute) }
	targeted := func(p *corev1.Pod) { set(p, corev1.DisruptionTarget, corev1.ConditionTrue, t0) }
	shutDown := func(p *corev1.Pod) { p.Status.Reason = "Terminated" }
	noSurge := func(s *state) { s.pool.Spec.Strategy.RollingUpdate.MaxSurge = &intstr.IntOrString{} }
	mounting := testPod(2, onNode)
	other, noRoom := testPod(1, isReady), testPod(2, needs("Insufficient cpu."))
	for name, test := range map[string]struct {
		pods           []*corev1.Pod // the worker in slot 1 is busy
		change         func(*state)
		retire, create []int
		delete         []string
	}{
		"cordon: a replacement comes first": {pods: two("cordoned"), create: []int{2}},
		"cordon: the idle worker leaves":    {pods: two("cordoned", testPod(2, isReady)), retire: []int{0}},
		"cordon: no other node has room":    {pods: two("cordoned", noRoom)},
		"cordon: the quota is used up":      {pods: two("cordoned"), change: quota, create: []int{2}},
		"cordon: a pod still starts":        {pods: pods(podOn("cordoned", 0), other)},
		"cordon: silent producer":           {pods: two("cordoned"), change: silentFor(10 * time.Second)},
		"cordon: a long job holds up no other worker": {pods: two("cordoned", testPod(2, isReady)),
			change: func(s *state) { s.order.Leaving = uids(1) }, retire: []int{1}, create: []int{3}},
		"cordon: paused": {pods: two("cordoned"), change: func(s *state) { s.pool.Spec.Paused = true }, create: []int{2}},
		"cordon: Never": {pods: two("cordoned"), change: func(s *state) { s.pool.Spec.Eviction.Safe = v1alpha1.EvictionSafeNever },
			retire: []int{0, 1}, create: []int{2, 3}},
		"cordon: first in a rollout":                {pods: pods(older(0, isReady), podOn("cordoned", 1, isReady, isOutdated), testPod(2, isReady)), retire: []int{1}},
		"cordon: last to make room":                 {pods: pods(podOn("cordoned", 0, isReady, isOutdated), older(1, isReady), noRoom), retire: []int{1}},
		"cordon: no room, and a new template":       {pods: pods(podOn("cordoned", 0, isReady, isOutdated), other, noRoom)},
		"cordon: maxSurge 0":                        {pods: two("cordoned"), change: noSurge},
		"cordon: last in a rollout with maxSurge 0": {pods: pods(podOn("cordoned", 0, isReady, isOutdated), older(1, isReady)), change: noSurge, retire: []int{1}},
		"cordon: the replacement needs the volume": {pods: two("cordoned", mounting), retire: []int{0},
			change: func(s *state) { s.setup.Pod, s.setup.Text = mounting, "Volume is already used by pod(s) pool-0" }},
		"cordon: the producer falls silent": {pods: two("cordoned", testPod(2, isReady)), change: silentFor(2 * time.Minute)},
		"cordon: a new operator gets no answer": {pods: two("cordoned", testPod(2, isReady)),
			change: func(s *state) { s.report = elastic.Report{Silent: true, Heard: t0.Add(-2 * time.Minute)} }},
		"cordon: Never, and a new operator gets no answer": {pods: two("cordoned", testPod(2, isReady)), change: func(s *state) {
			s.pool.Spec.Eviction.Safe, s.report = v1alpha1.EvictionSafeNever, elastic.Report{Silent: true, Heard: t0.Add(-2 * time.Minute)}
		}},

		"ending: all leave at once":       {pods: two("ending"), retire: []int{0, 1}, create: []int{2, 3}},
		"ending: a pod has not started":   {pods: pods(podOn("ending", 0), other), retire: []int{0}, delete: []string{"pool-0"}, create: []int{2}},
		"ending: silent producer":         {pods: two("ending"), change: silentFor(10 * time.Second)},
		"ending: the template has a node": {pods: two("ending"), change: func(s *state) { s.pool.Spec.Template.Spec.NodeName = "ending" }},
		"DisruptionTarget":                {pods: pods(testPod(0, isReady, targeted), other), retire: []int{0}, create: []int{2}},

		"shutdown: no backoff": {pods: pods(testPod(0, isFailed, shutDown), other), change: backsOff,
			retire: []int{0}, delete: []string{"pool-0"}, create: []int{2}},
		"evicted for its memory: backoff": {pods: pods(testPod(0, isFailed, targeted), other), change: backsOff},
		"unreachable while it starts":     {pods: pods(podOn("unreachable", 0, isStarting), other), create: []int{2}},
	} {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(2))
			s.asks, s.report.Pods = true, map[types.UID]elastic.Activity{"uid-0": elastic.Idle, "uid-1": elastic.Busy}
			if test.change != nil {
				test.change(&s)
			}
			s.workers = workersOf(&s, test.pods)
			p := makePlan(s)
			assert.Equal(t, uids(test.retire...), leavers(s.rollOut(s.workers, 2)))
			assert.Equal(t, test.create, p.create)
			assert.ElementsMatch(t, test.delete, namesOf(p.delete))
			assert.False(t, p.replaced, "no backoff begins")
		})
	}
}

func TestAutoscaledPoolLeavesANodeUnderLoad(t *testing.T) {
	for _, node := range []string{"cordoned", "ending"} {
		p := newJobPlay(t)
		p.submit(1000, 20*time.Second)
		p.pass(10)
		for _, w := range p.workers[:4] {
			w.node = node
		}
		p.pass(100)
		assert.Equal(t, 12, p.made, "8 workers and 4 replacements, %s", node)
		for _, w := range p.workers {
			assert.Empty(t, w.node)
		}
	}
}

// A drain may keep the producer down until the node is uncordoned.
func TestUncordonWithASilentProducerDeletesNoWorker(t *testing.T) {
	m := newMemory()
	assert.Equal(t, []int{0}, retires(&m, testState(testPool(1), podOn("cordoned", 0, isReady), testPod(1, isReady))))
	s := testState(testPool(1), testPod(0, isUnready), testPod(1, isUnready))
	s.asks, s.producerWaits = true, "it cannot be scheduled"
	s.report = elastic.Report{Pods: map[types.UID]elastic.Activity{"uid-0": elastic.Busy}, Silent: true, Heard: t0.Add(-2 * time.Minute)}
	for _, s.order = range []elastic.Order{{Leaving: uids(0)}, {Surplus: uids(0)}} {
		remembering(&s, &m, 1)
		assert.Empty(t, namesOf(makePlan(s).delete))
	}
}

func TestSlotIsVacatedUntilTheUncordon(t *testing.T) {
	s := testState(testPool(1), podOn("cordoned", 0, isReady))
	v := vacated{}.advance(&s)
	s.workers = nil
	assert.Contains(t, v.advance(&s), 0)
	s.nodes = func(*corev1.Pod) nodes.State { return nodes.Usable }
	assert.Empty(t, v.advance(&s))
}

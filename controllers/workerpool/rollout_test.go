package workerpool

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"pgregory.net/rapid"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/report"
)

func uids(slots ...int) map[types.UID]bool {
	out := map[types.UID]bool{}
	for _, slot := range slots {
		out[testPod(slot).UID] = true
	}
	return out
}

// older is the pod of an older template.
func older(slot int, change func(*corev1.Pod)) *corev1.Pod { return testPod(slot, change, isOutdated) }

func TestRollOut(t *testing.T) {
	bounds := func(surge, unavailable int) func(*state) {
		return func(s *state) {
			s.pool.Spec.Strategy.RollingUpdate = v1alpha1.RollingUpdate{MaxSurge: ptr.To(intstr.FromInt(surge)), MaxUnavailable: ptr.To(intstr.FromInt(unavailable))}
		}
	}
	silent := func(s *state) { s.report.Silent, s.report.Heard = true, t0.Add(-time.Hour) }
	recycle := func(s *state) {
		s.pool.Spec.Recycle = v1alpha1.Recycle{MaxJobs: ptr.To[int32](7), MaxAge: &metav1.Duration{Duration: time.Hour}}
		s.report.Done = map[types.UID]uint64{"uid-0": 7, "uid-1": 6}
	}
	paused := func(s *state) { s.pool.Spec.Paused = true }
	tests := map[string]struct {
		desired int
		pods    []*corev1.Pod
		change  func(*state)
		leave   map[types.UID]bool
		extra   map[types.UID]bool
		missing int
	}{
		"nothing to replace":       {desired: 2, pods: pods(testPod(0, isReady)), missing: 1},
		"a new worker comes first": {desired: 1, pods: pods(older(0, isReady)), missing: 1},
		"it is starting":           {desired: 1, pods: pods(older(0, isReady), testPod(2, isStarting)), extra: uids(2)},
		"it crashes":               {desired: 1, pods: pods(older(0, isReady), testPod(2, isCrashing)), extra: uids(2)},
		"it is ready":              {desired: 1, pods: pods(older(0, isReady), testPod(2, isReady)), leave: uids(0)},
		"it has not been ready for long": {desired: 1, pods: pods(older(0, isReady), testPod(2, isReady)), extra: uids(2),
			change: func(s *state) { s.pool.Spec.MinReadySeconds = 41 }},
		"it has been ready for long enough": {desired: 1, pods: pods(older(0, isReady), testPod(2, isReady)), leave: uids(0),
			change: func(s *state) { s.pool.Spec.MinReadySeconds = 40 }},
		"idle workers leave first": {desired: 3, pods: pods(older(0, isReady), older(1, isReady), older(2, isReady)), leave: uids(1),
			change: bounds(0, 1)},
		"the choice stands until its order arrives": {desired: 3, pods: pods(older(0, isReady), older(1, isReady), testPod(2, isReady), testPod(3, isReady)),
			leave: uids(0), change: func(s *state) { s.memory.toldToLeave = toldToLeave(0) }},
		"one that finishes its job counts as a pod": {desired: 1, pods: pods(older(0, isReady), testPod(2, isReady)), leave: uids(0),
			change: func(s *state) { s.order.Leaving = uids(0) }},
		"the next template waits for it": {desired: 1, pods: pods(older(0, isReady), older(2, isReady)), leave: uids(0),
			change: func(s *state) { s.order.Leaving = uids(0) }},
		"more workers are needed":  {desired: 5, pods: pods(older(0, isReady), testPod(2, isStarting)), missing: 4},
		"fewer workers are needed": {desired: 1, pods: pods(older(0, isReady), older(1, isReady), older(3, isReady)), missing: -1},
		"some are surplus": {desired: 1, pods: pods(older(0, isReady), older(1, isReady), older(3, isReady)), missing: 1,
			change: func(s *state) { s.order.Surplus = uids(0, 3) }},
		"the template is taken back": {desired: 1, pods: pods(testPod(0, isReady), older(2, isStarting)), leave: uids(2)},
		"S16: workers that have not started leave at once": {desired: 3, pods: pods(older(0, isStarting), older(1, isUnscheduled), older(2, isStarting)),
			leave: uids(0, 1, 2), missing: 1},
		"unready workers may have jobs": {desired: 2, pods: pods(older(0, isUnready), older(1, isUnready)), missing: 1},
		"of them, no more leave than may be missing": {desired: 2, pods: pods(older(0, isUnready), older(1, isUnready)), leave: uids(1), missing: 1,
			change: bounds(1, 1)},
		"the producer is silent": {desired: 1, pods: pods(older(0, isReady), older(1, isUnscheduled), testPod(2, isReady)), leave: uids(1), extra: uids(2), missing: -2,
			change: func(s *state) {
				silent(s)
				s.producerWaits = "its pod is not ready"
			}},
		"the producer is gone":     {desired: 1, pods: pods(older(0, isReady), testPod(2, isReady)), change: func(s *state) { s.producer = false }, missing: 0},
		"a worker has done enough": {desired: 2, pods: pods(testPod(0, isReady), testPod(1, isReady)), missing: 1, change: recycle},
		"it is replaced":           {desired: 2, pods: pods(testPod(0, isReady), testPod(1, isReady), testPod(2, isReady)), leave: uids(0), change: recycle},
		"it is replaced in a paused pool too": {desired: 2, pods: pods(testPod(0, isReady), testPod(1, isReady), testPod(2, isReady)), leave: uids(0),
			change: func(s *state) {
				recycle(s)
				paused(s)
			}},
		"a worker is old":                 {desired: 2, pods: pods(testPod(1, isReady), testPod(2, isReady, isOld)), missing: 1, change: recycle},
		"an old pod has never been ready": {desired: 1, pods: pods(testPod(0, onNode, isOld)), change: recycle},
		// The template that was rolled out last is the current one in a paused pool.
		"paused with a new worker": {desired: 2, pods: pods(testPod(0, isReady), older(1, isReady)), change: paused},
		"paused with one more":     {desired: 2, pods: pods(testPod(0, isReady), testPod(1, isReady), older(2, isReady)), extra: uids(2), missing: -1, change: paused},
		"paused, and one finishes that gets jobs again": {desired: 2, extra: uids(2), missing: -1,
			pods: pods(testPod(0, isReady), testPod(1, isReady), older(2, isReady)),
			change: func(s *state) {
				paused(s)
				s.order.Leaving, s.memory.toldToLeave = uids(0), toldToLeave(0)
			}},
		"a person retired one": {desired: 2, pods: pods(testPod(0, isReady), testPod(1, isReady)), missing: 1,
			change: func(s *state) { s.order.Leaving = uids(0) }},
		"a worker is replaced in a paused rollout": {desired: 2, pods: pods(testPod(0, isReady), testPod(1, isReady), older(2, isReady)), leave: uids(0),
			change: func(s *state) {
				paused(s)
				recycle(s)
			}},
		"the producer has just come back": {desired: 1, pods: pods(older(0, isReady), testPod(2, isReady)), extra: uids(2), missing: 0,
			change: func(s *state) {
				silent(s)
				s.producerSince = t0.Add(-time.Second)
			}},
		"the producer never answers": {desired: 1, pods: pods(older(0, isReady), testPod(2, isReady)), extra: uids(2), change: silent},
		"paused and scaled down":     {desired: 1, pods: pods(testPod(0, isReady), testPod(1, isStarting)), missing: -1, change: paused},
		"a quota has no room":        {desired: 1, pods: pods(older(0, isReady)), leave: uids(0), missing: 1, change: quota},
		"a quota has no room, and none may be missing": {desired: 1, pods: pods(older(0, isReady)), missing: 1, change: func(s *state) {
			quota(s)
			bounds(1, 0)(s)
		}},
		"no node has room": {desired: 1, pods: pods(older(0, isReady), testPod(2, needs("Insufficient nvidia.com/gpu."))), leave: uids(0)},
		"a node may still come": {desired: 1, pods: pods(older(0, isReady), testPod(2, needs("Insufficient nvidia.com/gpu."))), extra: uids(2),
			change: func(s *state) { s.now = t0.Add(-time.Second) }},
		"paused, and no worker is wanted": {pods: pods(older(2, isReady)), missing: -1, change: func(s *state) {
			paused(s)
			bounds(1, 0)(s)
		}},
		"the pool was larger": {desired: 2, pods: pods(older(0, isReady), older(1, isReady), older(2, isReady), older(3, isReady)), leave: uids(0, 1, 2, 3), missing: 2,
			change: func(s *state) { s.order.Leaving = uids(0, 1, 2, 3) }},
		"no node has room for the last worker": {desired: 3, leave: uids(1),
			pods: pods(older(0, isReady), older(1, isReady), testPod(2, needs("Insufficient memory.")), testPod(3, needs("Insufficient memory.")))},
		"the producer is not available": {desired: 1, pods: pods(older(0, isReady)), change: func(s *state) { s.producerWaits = "its pod is not ready" }},
		"the room that was made is used first": {desired: 3, extra: uids(2),
			pods: pods(older(0, isReady), older(1, isReady), testPod(2, isStarting), testPod(3, needs("Insufficient memory.")))},
		"room is about to be made": {desired: 2, extra: uids(3), change: quota,
			pods: pods(older(0, isReady), older(1, isReady), testPod(2, isTerminating), testPod(3, needs("Insufficient memory.")))},
		"an extra worker of the template before finishes": {desired: 1, pods: pods(older(0, isReady), older(2, isReady)),
			change: func(s *state) { s.order.Surplus, s.memory.extra = uids(2), uids(2) }},
		"no node fits": {desired: 1, pods: pods(older(0, isReady), testPod(2, needs("node(s) didn't match Pod's node affinity/selector."))), extra: uids(2)},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s := testState(testPool(int32(tt.desired)), tt.pods...)
			s.asks, s.report.Pods = true, map[types.UID]elastic.Activity{"uid-0": elastic.Busy, "uid-1": elastic.Idle, "uid-2": elastic.Busy}
			if tt.change != nil {
				tt.change(&s)
			}
			got := s.rollOut(s.workers, tt.desired)
			keys := func(m map[types.UID]bool) []types.UID { return slices.Sorted(maps.Keys(m)) }
			require.Equal(t, keys(tt.leave), keys(leavers(got)), "leave")
			require.Equal(t, keys(tt.extra), keys(got.extra), "extra")
			require.Equal(t, tt.missing, got.missing, "missing")
		})
	}
}

// member is a pod of a pool that is played through.
type member struct {
	slot               int
	older, ready, busy bool
	fresh              bool   // ready for less than minReadySeconds
	order              string // what the producer was told: "", leave or surplus
	asked              bool   // a view that the scaler is still working on has it leave
}

// play is a pool without autoscaling, its producer and the scaler.
type play struct {
	desired, surge, unavailable int
	silent                      bool
	members                     []member
	memory                      memory
}

// state is what the reconciler sees.
func (p *play) state() state {
	var list []*corev1.Pod
	activity, order := map[types.UID]elastic.Activity{}, elastic.Order{Leaving: map[types.UID]bool{}, Surplus: map[types.UID]bool{}}
	for _, m := range p.members {
		pod := testPod(m.slot, isStarting)
		if m.ready {
			pod = testPod(m.slot, isReady)
		}
		if m.fresh {
			pod = testPod(m.slot, readySinceTime(-time.Second))
		}
		if m.older {
			isOutdated(pod)
		}
		list = append(list, pod)
		if activity[pod.UID] = elastic.Idle; m.busy {
			activity[pod.UID] = elastic.Busy
		}
		order.Leaving[pod.UID], order.Surplus[pod.UID] = m.order == "leave", m.order == "surplus"
	}
	s := testState(testPool(int32(p.desired), func(w *v1alpha1.WorkerPool) {
		w.Spec.MinReadySeconds = 10
		w.Spec.Strategy.RollingUpdate = v1alpha1.RollingUpdate{MaxSurge: ptr.To(intstr.FromInt(p.surge)), MaxUnavailable: ptr.To(intstr.FromInt(p.unavailable))}
	}), list...)
	s.asks, s.report, s.order, s.memory = true, elastic.Report{Pods: activity, Silent: p.silent, Heard: t0}, order, p.memory
	return s
}

// step has the scaler and then the reconciler do what they would do. Workers without a job leave at once.
func (p *play) step(t require.TestingT) {
	s := p.state()
	view := remembering(&s, &p.memory, p.desired)
	since := t0.Add(-time.Hour)
	for i := range view.Workers {
		w, held := &view.Workers[i], 0
		if p.members[i].busy {
			held = 1
		} else {
			w.IdleSince = &since
		}
		w.Held, w.Retiring = &held, p.members[i].order == "surplus"
	}
	decisions, _ := scaling.Decide(scaling.ProducerState{Stale: p.silent,
		Snapshot: &scaling.Snapshot{Producer: report.Producer{At: t0}}}, []scaling.Pool{view.Pool}, t0)
	var rest []member
	for i, m := range p.members {
		name := view.Workers[i].Name
		switch {
		case p.silent:
		case view.Workers[i].Leaving, m.asked && !m.busy:
			m.order = "leave"
		case slices.Contains(decisions[0].Victims, name), slices.Contains(decisions[0].Drain, name):
			m.order = "surplus"
		default:
			m.order = ""
		}
		if m.asked = false; m.order == "" || m.busy || p.silent {
			rest = append(rest, m)
		}
	}
	p.members = rest
	plan := makePlan(p.state())
	require.Empty(t, namesOf(plan.delete), "without asking the producer")
	for _, slot := range plan.create {
		p.members = append(p.members, member{slot: slot})
	}
	slices.SortFunc(p.members, func(a, b member) int { return a.slot - b.slot })
}

// ask has the reconciler send a view whose order arrives only after the next view was sent.
func (p *play) ask() {
	s := p.state()
	for i, w := range remembering(&s, &p.memory, p.desired).Workers {
		p.members[i].asked = w.Leaving
	}
}

// getJobs is how many workers get jobs.
func (p *play) getJobs() (n int) {
	for _, m := range p.members {
		if m.ready && m.order == "" {
			n++
		}
	}
	return n
}

// done reports whether the pool has as many workers as it should, all of the new template.
func (p *play) done() bool {
	return len(p.members) == p.desired && !slices.ContainsFunc(p.members, func(m member) bool { return m.older || !m.ready || m.order != "" })
}

func begin(t *rapid.T) *play {
	p := &play{
		desired: rapid.IntRange(1, 12).Draw(t, "desired"), surge: rapid.IntRange(0, 4).Draw(t, "surge"),
		unavailable: rapid.IntRange(0, 4).Draw(t, "unavailable"), memory: newMemory(),
	}
	if p.surge+p.unavailable == 0 {
		p.surge = 1
	}
	for slot := range p.desired {
		p.members = append(p.members, member{slot: slot, older: true, ready: true, busy: rapid.Bool().Draw(t, "busy")})
	}
	return p
}

// live has pods start, and jobs begin and end. In the end all of them do.
func (p *play) live(t *rapid.T, end bool) {
	chance := func(what string) bool { return end || rapid.IntRange(0, 3).Draw(t, what) == 0 }
	for i := range p.members {
		m := &p.members[i]
		switch {
		case !m.ready:
			m.ready = chance("starts")
		case m.busy:
			m.busy = !chance("ends")
		case m.order == "":
			m.busy = !end && chance("begins")
		}
	}
}

// Whenever pods start, jobs end and orders arrive, a rollout stays within its bounds, stops no job, and comes to its end.
func TestRolloutStaysWithinItsBounds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := begin(t)
		for step := 0; !p.done(); step++ {
			if rapid.Bool().Draw(t, "late order") {
				p.ask()
				p.live(t, step >= 50)
			}
			p.step(t)
			if len(p.members) > p.desired+p.surge || p.getJobs() < p.desired-p.unavailable || step == 200 {
				t.Fatalf("step %d: %d pods, %d workers get jobs: %+v", step, len(p.members), p.getJobs(), p.members)
			}
			p.live(t, step >= 50)
		}
	})
}

// A rollout comes to its end also when the pool is scaled, the template changes again or is taken back, and the
// producer is silent for a while.
func TestRolloutEndsAfterOtherChanges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := begin(t)
		for step := 0; step < 50 || !p.done(); step++ {
			if step < 50 {
				switch rapid.IntRange(0, 20).Draw(t, "change") {
				case 0:
					p.desired = rapid.IntRange(0, 12).Draw(t, "desired")
				case 1: // the next template
					for i := range p.members {
						p.members[i].older = true
					}
				case 2: // the one before
					for i := range p.members {
						p.members[i].older = !p.members[i].older
					}
				case 3:
					p.silent = !p.silent
				}
			} else {
				p.silent = false
			}
			p.step(t)
			if step == 200 {
				t.Fatalf("the rollout of %+v does not end", p)
			}
			p.live(t, step >= 50)
		}
	})
}

// Each new template during endless jobs waits for them. It does not add as many pods as there are workers, also if the
// pool was larger before.
func TestTemplatesDuringLongJobsAddNoPods(t *testing.T) {
	p := &play{desired: 12, surge: 3, memory: newMemory()}
	for slot := range p.desired {
		p.members = append(p.members, member{slot: slot, older: true, ready: true, busy: true})
	}
	for template := range 5 {
		for range 10 {
			p.step(t)
			for i := range p.members {
				p.members[i].ready, p.members[i].busy = true, true
			}
		}
		require.LessOrEqual(t, len(p.members), 15)
		require.GreaterOrEqual(t, p.getJobs(), p.desired, "template %d", template)
		p.desired = 4
		for i := range p.members {
			p.members[i].older = true
		}
	}
}

// A new worker gets jobs before minReadySeconds are over. When the next template comes by then, it adds no further pod.
func TestTemplatesWithinMinReadySecondsAddNoPods(t *testing.T) {
	p := &play{desired: 4, surge: 1, memory: newMemory()}
	for slot := range p.desired {
		p.members = append(p.members, member{slot: slot, older: true, ready: true, busy: true})
	}
	for range 8 {
		for range 5 {
			p.step(t)
			for i := range p.members {
				m := &p.members[i]
				m.fresh, m.ready, m.busy = m.fresh || !m.ready, true, true
			}
		}
		for i := range p.members {
			p.members[i].older = true
		}
	}
	require.Len(t, p.members, 5)
}

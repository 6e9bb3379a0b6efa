package workerpool

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/report"
)

// jobPlay is a pool with autoscaling that is played through second by second. Pods start within 3 s.
type jobPlay struct {
	t       *testing.T
	now     time.Time
	waiting []time.Duration // how long each job takes
	workers []*jobWorker
	desired int
	memory  memory
	history scaling.History
	made    int
	most    int // pods at once
}

type jobWorker struct {
	slot        int
	older       bool
	node        string    // a key of testNodes
	made, until time.Time // until when it has a job
	idle        time.Time // since when it has none
	leaves      bool
}

func (w *jobWorker) ready(now time.Time) bool { return now.Sub(w.made) >= 3*time.Second }
func (w *jobWorker) busy(now time.Time) bool  { return now.Before(w.until) }

func (p *jobPlay) state() state {
	var list []*corev1.Pod
	report, order := elastic.Report{Pods: map[types.UID]elastic.Activity{}}, elastic.Order{Leaving: map[types.UID]bool{}}
	for _, w := range p.workers {
		since := w.made.Add(3 * time.Second)
		pod := testPod(w.slot, onNode, func(pod *corev1.Pod) {
			pod.CreationTimestamp = metav1.NewTime(w.made)
			if w.ready(p.now) {
				readySinceTime(since.Sub(t0))(pod)
			}
		})
		if w.older {
			isOutdated(pod)
		}
		pod.Spec.NodeName = cmp.Or(w.node, pod.Spec.NodeName)
		list = append(list, pod)
		if report.Pods[pod.UID] = elastic.Idle; w.busy(p.now) {
			report.Pods[pod.UID] = elastic.Busy
		}
		order.Leaving[pod.UID] = w.leaves
	}
	order.Decision.Desired = int32(p.desired)
	s := testState(testPool(0, func(w *v1alpha1.WorkerPool) {
		w.Spec.Autoscaling = &v1alpha1.Autoscaling{MaxReplicas: 8, IdleTimeoutSeconds: ptr.To[int32](10), TargetJobsPerSlot: ptr.To[int32](1)}
		w.SetDefaults()
	}), list...)
	s.now, s.asks, s.decided, s.report, s.order, s.memory = p.now, true, true, report, order, p.memory
	return s
}

func (p *jobPlay) pass(seconds int) {
	for range seconds {
		p.now = p.now.Add(time.Second)
		running := int64(0)
		for _, w := range p.workers {
			if !w.busy(p.now) && !w.leaves && w.ready(p.now) && len(p.waiting) > 0 {
				w.until, p.waiting = p.now.Add(p.waiting[0]), p.waiting[1:]
			}
			if w.busy(p.now) {
				w.idle = w.until
				running++
			}
		}
		p.decide(running)
		p.most = max(p.most, len(p.workers))
	}
}

func (p *jobPlay) decide(running int64) {
	s := p.state()
	view := remembering(&s, &p.memory, p.desired)
	for i, w := range p.workers {
		v := &view.Workers[i]
		if v.Held = new(int); w.busy(p.now) {
			*v.Held = 1
		} else if w.ready(p.now) {
			v.IdleSince = &w.idle
		}
	}
	decisions, history := scaling.Decide(scaling.ProducerState{History: p.history,
		Snapshot: &scaling.Snapshot{Producer: report.Producer{At: p.now, Waiting: len(p.waiting), Running: int(running)}}}, []scaling.Pool{view.Pool}, p.now)
	p.desired, p.history = decisions[0].Desired, history
	for i, w := range p.workers {
		w.leaves = view.Workers[i].Leaving
	}
	p.workers = slices.DeleteFunc(p.workers, func(w *jobWorker) bool {
		goes := w.leaves || slices.Contains(decisions[0].Victims, string(testPod(w.slot).UID))
		return goes && !w.busy(p.now)
	})
	plan := makePlan(p.state())
	require.Empty(p.t, namesOf(plan.delete))
	for _, slot := range plan.create {
		p.workers = append(p.workers, &jobWorker{slot: slot, made: p.now, idle: p.now.Add(3 * time.Second)})
		p.made++
	}
	slices.SortFunc(p.workers, func(a, b *jobWorker) int { return a.slot - b.slot })
}

func (p *jobPlay) submit(jobs int, each time.Duration) {
	p.waiting = append(p.waiting, slices.Repeat([]time.Duration{each}, jobs)...)
}

func (p *jobPlay) changeTemplate() {
	for _, w := range p.workers {
		w.older = true
	}
}

func newJobPlay(t *testing.T) *jobPlay {
	return &jobPlay{t: t, now: t0, memory: newMemory()}
}

// Long jobs and new templates do not take a pool far beyond its maximum.
func TestRolloutsDuringLongJobsKeepToTheMaximum(t *testing.T) {
	p := newJobPlay(t)
	for range 4 {
		p.submit(8, 5*time.Minute)
		p.pass(14)
		p.changeTemplate()
		p.pass(60)
	}
	require.Equal(t, 10, p.most, "maxReplicas is 8 and maxSurge 2")
	p.pass(2000)
	require.Empty(t, p.waiting)
	require.Empty(t, p.workers)
}

// A rollout ends while jobs arrive all the time, and makes no pod in vain.
func TestRolloutEndsWhileJobsArrive(t *testing.T) {
	for name, each := range map[string]time.Duration{"short": time.Second, "of 5 s": 5 * time.Second, "of 20 s": 20 * time.Second} {
		t.Run(name, func(t *testing.T) {
			p := newJobPlay(t)
			arrive := func(seconds int) {
				for second := range seconds {
					if second%4 == 0 {
						p.submit(1, each)
					}
					p.pass(1)
				}
			}
			arrive(100)
			before := len(p.workers)
			p.changeTemplate()
			p.made = 0
			arrive(200)
			require.False(t, slices.ContainsFunc(p.workers, func(w *jobWorker) bool { return w.older }))
			require.LessOrEqual(t, p.made, 2*before+1)
			made := p.made
			arrive(200)
			require.Equal(t, made, p.made, "the pool is at rest")
		})
	}
}

// No job waits, and the workers have jobs for hours. The rollout replaces some of them and waits.
func TestRolloutAtRestMakesNoPods(t *testing.T) {
	p := newJobPlay(t)
	p.submit(6, time.Hour)
	p.pass(20)
	p.changeTemplate()
	p.pass(60)
	p.made = 0
	p.pass(600)
	require.Zero(t, p.made)
	require.LessOrEqual(t, len(p.workers), 8)
}

package main

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// grace is the terminationGracePeriodSeconds of KEDA's pods. It is longer than any job, and a worker finishes its
// job after SIGTERM.
const grace = maxDays * 24 * time.Hour

// keda is a Deployment under KEDA and the HorizontalPodAutoscaler that KEDA
// makes, as both document themselves and as kube-controller-manager 1.37 does it.
//
// KEDA looks every poll: at zero replicas with a metric above zero it sets one,
// and with a metric that was zero for the whole cooldown it sets zero. In
// between the HPA decides at each sync, by the AverageValue of the jobs that
// wait or run, with a tolerance of 10%, and lets at most double or add 4 pods in
// 15 s.
type keda struct {
	poll, cooldown time.Duration
	sync           time.Duration // --horizontal-pod-autoscaler-sync-period
	stabilization  time.Duration // behavior.scaleDown.stabilizationWindowSeconds
	target         float64       // AverageValue: jobs for each slot
	unlimited      bool          // behavior.scaleUp without a limit

	world    *world
	random   *rand.Rand
	replicas int           // spec.replicas
	active   time.Duration // when the metric was last above zero
	wanted   []count       // recommendations of the HPA
	changes  []count       // of spec.replicas, by the HPA
}

func defaultKEDA() *keda {
	return &keda{poll: 30 * time.Second, sync: 15 * time.Second, stabilization: 5 * time.Minute, cooldown: 5 * time.Minute, target: 1}
}

// tunedKEDA looks every second, and may grow without a limit. The HPA keeps its default period, which is a flag of the whole cluster.
func tunedKEDA(target float64, idle time.Duration) *keda {
	return &keda{poll: time.Second, sync: 15 * time.Second, stabilization: idle, cooldown: idle, target: target, unlimited: true}
}

func (k *keda) begin(w *world) {
	k.world = w
	k.random = rand.New(rand.NewPCG(w.seed, 99))
	// What both do has no relation to the trace.
	w.every(time.Duration(k.random.Float64()*float64(k.poll)), k.poll, k.look)
	w.every(time.Duration(k.random.Float64()*float64(k.sync)), k.sync, k.autoscale)
}

func (k *keda) metric() int { return len(k.world.queue) + k.world.busy }

func (k *keda) look() {
	switch {
	case k.metric() > 0:
		k.active = k.world.now
		if k.replicas == 0 {
			k.scale(1)
		}
	case k.replicas > 0 && k.world.now-k.active >= k.cooldown:
		k.scale(0)
	}
}

func (k *keda) autoscale() {
	if k.replicas == 0 {
		return // the HPA is off
	}
	now, current := k.world.now, k.replicas
	wanted, target := current, k.target*float64(k.world.slots)
	if ratio := float64(k.metric()) / (target * float64(current)); math.Abs(ratio-1) > 0.1 {
		wanted = int(math.Ceil(float64(k.metric()) / target))
	}
	// Stabilization looks at what was recommended, before any limit.
	highest := wanted
	k.wanted = slices.DeleteFunc(k.wanted, func(c count) bool { return c.at <= now-k.stabilization })
	for _, c := range k.wanted {
		highest = max(highest, c.pods)
	}
	k.wanted = append(k.wanted, count{now, wanted})
	stable := max(min(current, highest), wanted)
	if stable > current && !k.unlimited {
		stable = min(stable, k.upLimit(current))
	}
	stable = min(max(stable, 1), k.world.most)
	if stable != current {
		k.changes = append(k.changes, count{now, stable - current})
	}
	k.scale(stable)
}

func (k *keda) upLimit(current int) int {
	before := current
	k.changes = slices.DeleteFunc(k.changes, func(c count) bool { return c.at <= k.world.now-15*time.Second })
	for _, c := range k.changes {
		before -= c.pods
	}
	return max(current, before+4, 2*before)
}

// scale does what the ReplicaSet of the Deployment does. It removes pods that are not ready first, then
// those that became ready last, by powers of two of that time, and among equals a random one. It does
// not know which pods are busy.
func (k *keda) scale(replicas int) {
	k.replicas = replicas
	w := k.world
	live := w.live()
	if replicas >= len(live) {
		w.create(replicas - len(live))
		return
	}
	k.random.Shuffle(len(live), func(i, j int) { live[i], live[j] = live[j], live[i] })
	slices.SortStableFunc(live, func(a, b *pod) int { return cmp.Compare(k.rank(a), k.rank(b)) })
	for _, p := range live[:len(live)-replicas] {
		w.stop(p, grace)
	}
}

func (k *keda) rank(p *pod) int {
	if !p.ready {
		return -1
	}
	return int(math.Log2(float64(k.world.now-p.started) + 1))
}

// scaledJob is a ScaledJob of KEDA with the default strategy. At each poll, it adds Kubernetes Jobs until there is a slot
// for each job that waits or runs. A pod takes jobs until it has been idle for a time, and then ends by itself.
type scaledJob struct{ poll, idle time.Duration }

func (s *scaledJob) begin(w *world) {
	w.idle = func(p *pod) {
		w.at(w.now+s.idle, func() {
			if len(p.running) == 0 && w.now-p.free >= s.idle {
				w.stop(p, 0)
			}
		})
	}
	phase := rand.New(rand.NewPCG(w.seed, 99)).Float64()
	w.every(time.Duration(phase*float64(s.poll)), s.poll, func() {
		w.create(min((len(w.queue)+w.busy+w.slots-1)/w.slots, w.most) - len(w.pods))
	})
}

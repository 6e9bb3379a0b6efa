package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/report"
)

// reaction is the time from a job's wait to a new container: the next snapshot, the decision, the scheduler and the kubelet.
const reaction = 3 * time.Second

// keepsRoomFor is how long pools may create no pods after one was deleted for a producer's rollout.
const keepsRoomFor = 90 * time.Second

// waits is what the rule for a producer's waiting jobs remembers.
type waits struct {
	hindered time.Time // when more pods last could not have helped
}

// describeWaits adds what a snapshot says about the waiting jobs.
func (pr *producer) describeWaits(s *report.Producer) {
	s.Confirmed = pr.done
	if len(pr.waiting) == 0 {
		return
	}
	s.OldestAge = time.Since(pr.waiting[0].queued)
	s.UnstartedAge = s.OldestAge
	alone, urgent := 0, 0
	for _, j := range pr.waiting {
		if j.alone {
			alone++
		}
		if j.lifetime > 0 { // the jobs of one test have the same
			urgent++
			s.Urgent, s.UrgentLifetime = urgent, j.lifetime
		}
	}
	s.Alone = alone
}

// checkWaits requires that no job waits for longer than the target and a pod's start, while the pools can grow and their
// pods work. In a cloud, one node's arrival is part of that start. Half of a job's lifetime is its target, if that is shorter.
func (pr *producer) checkWaits() {
	if len(pr.waiting) == 0 {
		return
	}
	target, grows := pr.target()
	if !grows {
		pr.hindered = time.Now()
		return
	}
	start := pr.w.startTime + reaction
	if len(pr.w.sizes) > 0 {
		start += pr.w.arrival + cloudPoll + pr.w.backoff
	}
	for _, j := range pr.waiting {
		if j.lane != "" { // its lane may have a limit, or no pool
			continue
		}
		bound := target
		if j.lifetime > 0 {
			bound = min(bound, j.lifetime/2)
		}
		if waited := min(time.Since(j.queued), time.Since(pr.hindered)); waited > bound+start {
			pr.w.violated("no job waits for longer than the target and a pod's start", "a job of %s has waited for %s", j.length, waited)
		}
	}
}

// target returns the longest target of the producer's pools, and whether all of them can get more pods that work.
// In an outage, a job that a worker has failed stays among the waiting ones, and a further pod would fail it too. So only
// the wait for the first worker counts then.
func (pr *producer) target() (longest time.Duration, grows bool) {
	w := pr.w
	odd := func(p *pod) bool {
		return !p.isProducer() && (p.failed || p.node == nil && len(w.sizes) == 0 || p.node != nil && p.node.fault != healthy || p.wasReady && !p.registered)
	}
	if pr.outage && slices.ContainsFunc(pr.pods(), func(p *pod) bool { return p.registered && !p.retired }) {
		return 0, false
	}
	if pr.active == nil || pr.silent || w.lag > time.Second || w.counted() >= w.quota || len(w.banned) > 0 ||
		time.Since(w.operator.started) < reaction || time.Since(w.yieldedAt) < keepsRoomFor || slices.ContainsFunc(pr.pods(), odd) {
		return 0, false
	}
	for _, pool := range w.pools() {
		if w.producerOf(pool) != pr {
			continue
		}
		a := pool.Spec.Autoscaling
		fails := faultOf(&pool.Spec.Template.Spec) != healthy || w.exposes(pool)
		if a == nil || pool.Spec.Suspend || pool.Spec.Budget != nil || fails || len(w.workers(pool.Name, anyPod)) >= most(pool) {
			return 0, false
		}
		longest = max(longest, time.Duration(ptr.Deref(a.TargetDrainSeconds, v1alpha1.DefaultTargetDrainSeconds))*time.Second)
	}
	return longest, longest > 0
}

// checkUnused requires that at most one pod of ten has never had a job. Spare workers and faults would add to these.
func (w *world) checkUnused() {
	unused := slices.DeleteFunc(slices.Clone(w.created), func(e podEvent) bool { return e.hadJob })
	if 10*len(unused) > len(w.created) {
		w.violated("few pods start that never get a job", "%d of %d", len(unused), len(w.created))
	}
}

// playSlowly plays a test with one pool that has room to grow, and whose workers take 10 s to start.
func playSlowly(t *testing.T, slots, target int32, test func(w *world)) {
	t.Helper()
	play(t, 20, func(w *world) {
		w.startTime = 10 * time.Second
		w.addPool(mail, &v1alpha1.Autoscaling{MaxReplicas: 50, TargetDrainSeconds: &target}, func(spec *v1alpha1.WorkerPoolSpec) { spec.Worker.Concurrency = slots })
		w.submit(1, 200*time.Millisecond)
		w.run(15 * time.Second)
		test(w)
		require.Empty(w.t, w.waiting)
	})
}

var trickle = load{"trickle", 1, 200 * time.Millisecond, time.Second}

func TestJobsBecomeAHundredTimesLonger(t *testing.T) {
	for name, c := range map[string]struct {
		before load
		jobs   int
	}{
		"a few":           {trickle, 8},
		"many":            {trickle, 30},
		"still short":     {load{"fast", 10, 10 * time.Millisecond, time.Second}, 200},
		"after long ones": {load{"slow", 1, 20 * time.Second, 5 * time.Second}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			playSlowly(t, 1, 30, func(w *world) {
				w.setLoad(c.before)
				w.run(time.Minute)
				w.load = &nothing
				w.submit(c.jobs, 100*c.before.length)
				w.run(20 * time.Second)
				w.submit(c.jobs/2, 100*c.before.length)
				w.run(time.Minute)
			})
		})
	}
}

// The running jobs are not overdue yet when the queued ones have waited for the target.
func TestJobsBehindAQueueThatStandsStillGetPods(t *testing.T) {
	play(t, 20, func(w *world) {
		w.startTime = time.Minute
		w.addPool(mail, between(0, 50))
		w.submit(4, 15*time.Second)
		w.run(80 * time.Second)
		w.submit(8, time.Hour)
		w.run(100 * time.Second)
		require.Empty(w.t, w.waiting)
	})
}

func TestOneLongJobStartsFewPods(t *testing.T) {
	playSlowly(t, 1, 30, func(w *world) {
		w.setLoad(load{"fast", 20, 10 * time.Millisecond, time.Second})
		w.run(20 * time.Second)
		w.submit(1, time.Minute)
		w.run(40*time.Second + time.Second/2)
		require.LessOrEqual(w.t, len(w.created), 11, "hundreds of jobs waited behind it")
	})
}

func TestJobsThatMustRunAloneGetPods(t *testing.T) {
	for _, alone := range []int{1, 6} {
		t.Run(fmt.Sprint(alone), func(t *testing.T) {
			playSlowly(t, 8, 30, func(w *world) {
				w.submit(3, time.Hour)
				w.submitLike(alone, job{length: time.Hour, alone: true})
				w.run(time.Minute)
				w.submit(7, time.Hour) // two of them find only the free slots beside a job that runs alone
				w.run(time.Minute)
				require.Len(w.t, w.created, alone+2)
			})
		})
	}
}

func TestNearDeadlineShortensTheTarget(t *testing.T) {
	playSlowly(t, 1, 3600, func(w *world) {
		w.submit(1, time.Hour)
		w.run(5 * time.Second)
		w.submitLike(6, job{length: 20 * time.Second, lifetime: 40 * time.Second})
		w.run(40 * time.Second)
	})
}

// The job gets a worker in time, and fails there until the outage ends.
func TestJobOutlastsAnOutageThatBeginsWhileItsPodStarts(t *testing.T) {
	for name, outage := range map[string]time.Duration{
		"it ends while the last good template starts": 66 * time.Second,
		"the last good template fails the job too":    92 * time.Second,
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.startTime = 30 * time.Second
				w.addPool(mail, between(0, 4))
				w.useTemplate()
				w.submit(1, time.Second)
				w.deploy(mail, healthy)
				w.run(7 * time.Second)
				w.outage = true
				w.deploy(mail, healthy)
				w.run(outage)
				w.outage = false
				w.untilNoJobWaits(3 * time.Second)
			})
		})
	}
}

// Three jobs run all the time. For five seconds, there are six.
func TestPeakOfSecondsKeepsNoPods(t *testing.T) {
	playSlowly(t, 1, 30, func(w *world) {
		w.setLoad(load{"flow", 1, 5 * time.Second, 1700 * time.Millisecond})
		w.run(8 * time.Minute)
		require.Len(w.t, w.readyWorkers(), 3)
		w.submit(3, 5*time.Second)
		w.run(40 * time.Second)
		require.LessOrEqual(w.t, len(w.workers(mail, anyPod)), 5)
		w.load = &nothing
		w.run(10 * time.Second)
	})
}

func TestFewPodsNeverGetAJob(t *testing.T) {
	playSlowly(t, 1, 30, func(w *world) {
		r := rand.New(rand.NewPCG(1, 0))
		for range 200 {
			w.run(time.Duration(r.ExpFloat64() * 3 * float64(time.Second)))
			w.submit(1, time.Duration(r.ExpFloat64()*12*float64(time.Second)))
		}
		w.run(time.Minute)
		w.checkUnused()
	})
}

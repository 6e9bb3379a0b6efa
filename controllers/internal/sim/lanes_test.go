package sim

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
)

// laned is what a producer with lanes knows. Its table is nil without lanes.
type laned struct {
	table      *lanes.Table
	laneTotals map[string]*report.Producer
	setMeters  control.SetMeters
	foreseen
}

// setLanes gives the producer some lanes, and the lanes of the pools that exist now.
func (pr *producer) setLanes(all ...lanes.Lane) {
	c := lanes.Config{Lanes: all, Pools: map[string][]string{}}
	for name, pool := range pr.w.live[v1alpha1.WorkerPoolKind] {
		c.Pools[name] = pool.(*v1alpha1.WorkerPool).Spec.Lanes
	}
	object := pr.w.live[v1alpha1.ProducerKind][pr.name].(*v1alpha1.Producer).DeepCopy()
	object.Spec.Lanes = &[]v1alpha1.Lane{}
	for _, l := range all {
		*object.Spec.Lanes = append(*object.Spec.Lanes, v1alpha1.Lane{Name: l.Name})
	}
	pr.w.write(object, true)
	next, err := lanes.New(c)
	require.NoError(pr.w.t, err)
	if pr.table != nil {
		next = next.After(pr.table.Memory())
	}
	pr.table = next
	pr.dispatch()
}

func (j *job) laneName() string { return cmp.Or(j.lane, "default") }

func (pr *producer) totalsOf(lane string) *report.Producer {
	if pr.laneTotals == nil {
		pr.laneTotals = map[string]*report.Producer{}
	}
	pr.laneTotals[lane] = cmp.Or(pr.laneTotals[lane], &report.Producer{})
	return pr.laneTotals[lane]
}

func (pr *producer) runningIn(lane string) (jobs int) {
	for _, p := range pr.pods() {
		for _, j := range p.jobs {
			if j.laneName() == lane {
				jobs++
			}
		}
	}
	return jobs
}

// laneAllows reports whether a job's lane lets it start in a pod now.
func (pr *producer) laneAllows(p *pod, j *job) bool {
	if pr.table == nil {
		return true
	}
	i := slices.Index(pr.table.Names(), j.laneName())
	set, listed := pr.table.SetOf(p.Labels[v1alpha1.LabelPool])
	l := pr.table.Lanes()[i]
	return listed && slices.Contains(pr.table.Sets()[set].Lanes, i) && !l.Paused && (l.Concurrency == 0 || pr.runningIn(l.Name) < l.Concurrency)
}

// describeLanes adds the lanes to a snapshot, and from them the sets as the control service makes them.
func (pr *producer) describeLanes(s *control.Snapshot) {
	if pr.table == nil {
		return
	}
	for _, set := range pr.table.Sets() {
		for _, i := range set.Lanes {
			settings := pr.table.Lanes()[i]
			l := report.Lane{Name: settings.Name, Producer: *pr.totalsOf(settings.Name), Pools: set.Pools, NoPool: set.Pools == nil, Paused: settings.Paused}
			for _, j := range pr.waiting {
				if j.laneName() == l.Name {
					l.Waiting, l.UnstartedAge, l.OldestAge = l.Waiting+1, max(l.UnstartedAge, time.Since(j.queued)), max(l.OldestAge, time.Since(j.queued))
				}
			}
			if l.Running, l.InFlight = pr.runningIn(l.Name), pr.runningIn(l.Name); settings.Concurrency > 0 {
				l.Limit(settings.Concurrency)
			}
			if l.Name == "pages" {
				pr.describeForeseen(&l.Producer)
			}
			s.Lanes = append(s.Lanes, l)
		}
	}
	s.Sets, s.Lanes = pr.setMeters.Sets(time.Since(pr.w.began), s), nil
}

const gpuLane = "gpu"

func serving(names ...string) func(*v1alpha1.WorkerPoolSpec) {
	return func(spec *v1alpha1.WorkerPoolSpec) { spec.Lanes = names }
}

// sendMails submits two mails a second, of a second each, for a time.
func (w *world) sendMails(length time.Duration) {
	end := time.Now().Add(length)
	w.every(500*time.Millisecond, func() bool {
		w.submit(1, time.Second)
		return time.Now().Before(end)
	})
}

func TestEachPoolFollowsOnlyItsOwnLanes(t *testing.T) {
	play(t, 20, func(w *world) {
		w.addPool(mail, between(0, 6))
		w.addPool(gpuLane, between(0, 6), serving("pages"))
		w.setLanes(lanes.Lane{Name: "pages"})
		w.sendMails(30 * time.Minute)
		w.run(8 * time.Minute)
		require.Empty(w.t, w.workers(gpuLane, anyPod), "it sleeps while mails flow")
		forMails := len(w.workers(mail, anyPod))
		require.InDelta(w.t, 3, forMails, 1)

		w.submitLike(60, job{lane: "pages", length: 10 * time.Second})
		w.run(20 * time.Second)
		require.Len(w.t, w.workers(gpuLane, anyPod), 6)
		require.LessOrEqual(w.t, len(w.workers(mail, anyPod)), forMails, "the pages are no reason for the other pool to grow")
		w.run(15 * time.Minute)
		require.EqualValues(w.t, 60, w.totalsOf("pages").Confirmed)
		require.Empty(w.t, w.workers(gpuLane, anyPod))
	})
}

func TestAPoolGrowsOnlyAsFarAsItsLanesMayRun(t *testing.T) {
	play(t, 20, func(w *world) {
		w.addPool(mail, between(0, 12))
		w.setLanes(lanes.Lane{Name: "import", Concurrency: 3})
		w.submitLike(2000, job{lane: "import", length: 2 * time.Second})
		w.run(3 * time.Minute)
		require.Len(w.t, w.workers(mail, anyPod), 3)
		require.Equal(w.t, "LaneLimit", w.pool(mail).Status.LastDecision.LimitedBy)

		w.submit(600, 2*time.Second)
		w.run(20 * time.Second)
		require.Len(w.t, w.workers(mail, anyPod), 12, "the limit of one lane does not hold back another")

		w.setLanes(lanes.Lane{Name: "import", Concurrency: 3, Paused: true})
		w.run(15 * time.Minute)
		require.Empty(w.t, w.workers(mail, anyPod), "a paused lane needs no worker")
		w.setLanes(lanes.Lane{Name: "import"})
		w.until(10*time.Minute, "the start of all jobs", func() bool { return len(w.waiting) == 0 })
	})
}

func TestALaneThatMovesToANewPoolTakesItsDemandAlong(t *testing.T) {
	play(t, 20, func(w *world) {
		w.addPool(mail, between(0, 4))
		w.setLanes(lanes.Lane{Name: "pages"})
		w.submitLike(2000, job{lane: "pages", length: 2 * time.Second})
		w.run(time.Minute)
		require.Len(w.t, w.workers(mail, anyPod), 4)

		w.addPool(gpuLane, between(0, 4), serving("pages"))
		w.run(5 * time.Second)
		require.Empty(w.t, w.workers(gpuLane, anyPod), "the producer does not know the pool yet")
		w.setLanes(lanes.Lane{Name: "pages"})
		w.run(10 * time.Minute)
		require.Equal(w.t, [2]int{0, 4}, [2]int{len(w.workers(mail, anyPod)), len(w.workers(gpuLane, anyPod))})
	})
}

func TestALaneThatLosesItsPoolMakesNoOtherPoolGrow(t *testing.T) {
	play(t, 5, func(w *world) {
		w.addPool(mail, between(0, 4))
		w.addPool(gpuLane, between(0, 4), serving("pages"))
		w.setLanes(lanes.Lane{Name: "pages"})
		edited := w.pool(gpuLane).DeepCopy()
		edited.Spec.Lanes = nil
		w.write(edited, true)
		w.setLanes(lanes.Lane{Name: "pages"})
		w.submitLike(60, job{lane: "pages", length: 2 * time.Second})
		w.run(3 * time.Minute)
		require.Empty(w.t, slices.Concat(w.workers(mail, anyPod), w.workers(gpuLane, anyPod)))

		w.setLanes(lanes.Lane{Name: "pages", Dedicated: new(false)})
		w.until(10*time.Minute, "the end of all jobs", func() bool { return w.totalsOf("pages").Confirmed == 60 })
	})
}

package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/report"
)

// foreseen is the work of the lane pages that needs no worker yet.
type foreseen struct {
	nextRun time.Time // of its periodic entry, or zero
	joins   int       // jobs that wait for a tag
}

func (f *foreseen) describeForeseen(p *report.Producer) {
	if p.Dependent = f.joins; !f.nextRun.IsZero() {
		p.Periodic, p.NextDue = 1, max(0, time.Until(f.nextRun))
	}
}

// recur gives the lane pages a periodic entry. It returns how many of the lane's workers were ready at each due time.
func (w *world) recur(every time.Duration) (ready *[]int) {
	ready, w.nextRun = new([]int), time.Now().Add(every)
	var run func()
	run = func() {
		*ready = append(*ready, len(w.workers(gpuLane, func(p *pod) bool { return p.registered })))
		w.nextRun = w.nextRun.Add(every)
		w.submitLike(1, job{lane: "pages", length: time.Second})
		w.after(every, run)
	}
	w.after(every, run)
	return ready
}

func (w *world) addTwoLanes(pages lanes.Lane) {
	w.addPool(mail, between(0, 6))
	w.addPool(gpuLane, between(0, 6), serving("pages"))
	w.setLanes(pages)
}

func TestOnlyThePoolOfAPeriodicEntryWakesForEachRun(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addTwoLanes(lanes.Lane{Name: "pages"})
		ready := w.recur(30 * time.Minute)
		w.run(25 * time.Minute)
		require.Empty(w.t, w.created)
		w.run(30 * time.Minute)
		require.Empty(w.t, w.workers(gpuLane, anyPod), "it sleeps between the runs")
		w.run(6 * time.Minute)
		require.Equal(w.t, []int{1, 1}, *ready)
		require.Len(w.t, w.created, 2)
	})
}

func TestAFrequentEntryKeepsOneWorker(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addTwoLanes(lanes.Lane{Name: "pages"})
		w.recur(15 * time.Second)
		w.run(10*time.Minute + 5*time.Second)
		require.EqualValues(w.t, 40, w.totalsOf("pages").Confirmed)
		require.Len(w.t, w.created, 1)
	})
}

func TestAnEntryInAPausedLaneWakesNoPool(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addTwoLanes(lanes.Lane{Name: "pages", Paused: true})
		w.nextRun = time.Now().Add(time.Minute)
		w.run(2 * time.Minute)
		require.Empty(w.t, w.created)
	})
}

func TestAJoinStartsAPodOnlyWhenItIsReleased(t *testing.T) {
	play(t, 10, func(w *world) {
		w.addTwoLanes(lanes.Lane{Name: "pages"})
		w.joins = 50
		w.run(15 * time.Minute)
		require.Empty(w.t, w.created)
		require.Equal(w.t, "Jobs that wait for other jobs need no worker yet.", w.pool(gpuLane).Status.LastDecision.Message)

		w.joins--
		w.submitLike(1, job{lane: "pages", length: time.Second})
		w.run(10 * time.Minute)
		require.EqualValues(w.t, 1, w.totalsOf("pages").Confirmed)
		require.Len(w.t, w.created, 1)
		require.Empty(w.t, w.workers(gpuLane, anyPod), "the other joins keep no worker")
	})
}

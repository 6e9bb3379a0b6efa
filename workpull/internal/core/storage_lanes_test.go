package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

// newRenamingRig returns a rig whose queue stores the lanes. Its jobs name the lane old.
func newRenamingRig(t *testing.T, old table.Lane) *rig {
	cfg := plain()
	durable(&cfg)
	w := newRig(t, cfg, 1, 1)
	w.p.SetClock(w.now, time.Unix(1_800_000_000, 0))
	w.handler, w.starts = func(int, int) (time.Duration, bool) { return 0, false }, &StoredStarts{Epoch: 1}
	w.options = func(int) job.Options { return job.Options{Lane: "old"} }
	old.Name = "old"
	w.replaceWith(old)
	return w
}

func (w *rig) tableOf(lanes []table.Lane) *table.Table {
	made, err := table.New(table.Config{Lanes: lanes})
	require.NoError(w.t, err)
	return made
}

// replaceWith restarts the producer with other lanes. It knows the earlier ones only from its queue.
func (w *rig) replaceWith(lanes ...table.Lane) {
	w.p.cfg.Lanes, w.p.lanes.table, w.p.rates = w.tableOf(lanes), nil, rates{}
	w.restart()
	w.play(15 * time.Second)
}

func (w *rig) changeTo(lanes ...table.Lane) {
	w.p.cfg.Lanes = w.tableOf(lanes)
	w.p.tuneLanes(w.now, w.p.lanes.table.Memory())
	w.p.pump(w.now)
	w.settleProducer()
	w.play(15 * time.Second)
}

func TestARemovedLaneLastsAsLongAsItsJobs(t *testing.T) {
	for name, change := range map[string]func(*rig, ...table.Lane){"running": (*rig).changeTo, "restarted": (*rig).replaceWith} {
		w := newRenamingRig(t, table.Lane{Paused: true})
		w.submitTo(0, 0, 3)
		w.play(time.Second)
		change(w, table.Lane{Name: "new"})
		w.replaceWith(table.Lane{Name: "new"})
		require.True(t, w.lane(2).Removed, name)
		require.Equal(t, 3, w.lane(2).Waiting, name)
		require.Equal(t, job.NoPool, w.p.Describe(w.p.Job("0")).Detail, name)

		change(w, table.Lane{Name: "new", Aliases: []string{"old"}, Concurrency: 1})
		require.EqualValues(t, 3, w.lane(0).Confirmed, name)
		change(w)
		require.Len(t, w.p.Snapshot(w.now).Lanes, 1, name)
		require.Empty(t, w.starts.Lanes, name)
	}
}

func TestARemovedLaneLastsAsLongAsItsEntries(t *testing.T) {
	w := newLaneRig(t, ProducerConfig{}, 1, table.Lane{Concurrency: 1})
	w.p.SetClock(w.now, time.Unix(1_800_000_000, 0))
	require.NoError(t, w.p.PutEntry(w.now, &Entry{Name: "sync", Schedule: job.Schedule{Every: job.Duration(time.Hour)}, Options: job.Options{Lane: "lane0"}}))
	w.changeTo()
	entry, _ := w.p.Entry(w.now, "sync")
	require.Equal(t, "lane0", entry.Lane)
	require.NoError(t, w.p.RemoveEntry(w.now, "sync"))
	w.play(15 * time.Second)
	require.Len(t, w.p.Snapshot(w.now).Lanes, 1)
}

func TestARenamedLaneKeepsCountingItsStarts(t *testing.T) {
	limit := table.RateLimit{Jobs: 2, Interval: job.Duration(time.Hour)}
	for name, change := range map[string]func(*rig, ...table.Lane){"running": (*rig).changeTo, "restarted": (*rig).replaceWith} {
		w, renamed := newRenamingRig(t, table.Lane{RateLimit: limit}), table.Lane{Name: "new", Aliases: []string{"old"}, RateLimit: limit}
		w.submitTo(0, 0, 5)
		w.play(time.Minute)
		require.Equal(t, 3, w.lane(0).Waiting, name)
		change(w, renamed)
		w.replaceWith(renamed)
		require.Equal(t, 3, w.lane(0).Waiting, name)
		w.play(time.Hour)
		require.Equal(t, 1, w.lane(0).Waiting, name)
	}
}

func TestLanesThatAFullQueueHasRefusedAreStoredLater(t *testing.T) {
	w := newRenamingRig(t, table.Lane{})
	w.refusesStarts = func() { w.refusesStarts = nil }
	w.changeTo(table.Lane{Name: "new"})
	require.Equal(t, "new", w.starts.Lanes[0].Name)
}

func TestLanesAreStoredWhileTheStartsOfAnotherProgramStillCount(t *testing.T) {
	w := newRenamingRig(t, table.Lane{})
	w.otherLoads = 1
	w.replaceWith(table.Lane{Name: "new"})
	require.Equal(t, "new", w.starts.Lanes[0].Name)
	require.Equal(t, w.p.Epoch(), w.starts.Epoch, "the queue would refuse another")
	require.False(t, w.starts.CompleteAt(w.p.Epoch()+1))
}

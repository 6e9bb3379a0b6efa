package postgres

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/workpull"
)

// watched is a writer that keeps the gaps that its loads report.
type watched struct {
	*writer
	gaps []*Gap
}

// newWatched returns a writer whose flow has the job "kept".
func newWatched(t *testing.T, url, flow string) *watched {
	t.Helper()
	w := &watched{}
	w.writer = &writer{t: t, Queue: New(url, flow, WithWatermark(NewWatermark(func(gap *Gap) { w.gaps = append(w.gaps, gap) })))}
	t.Cleanup(func() { _ = w.Close() })
	w.load()
	require.NoError(t, w.store("kept"))
	return w
}

func (w *watched) store(id string) error {
	_, err := w.Commit(w.t.Context(), w.epoch, batchOf(w.t, "", []string{id}, []string{id}, nil))
	return err
}

func (w *watched) confirm(id string) error { return w.ConfirmMessage(w.t.Context(), w.epoch, id) }

func (w *watched) fail(id string) error {
	progress, err := workpull.NewJobProgress(id, workpull.ProgressCounts{Attempt: 2}, nil, time.Time{}, workpull.FateDead)
	require.NoError(w.t, err)
	return w.SaveProgress(w.t.Context(), w.epoch, []workpull.JobProgress{progress})
}

func (w *watched) verify() error {
	_, err := w.watermark().Verify(w.t.Context())
	return err
}

func (w *watched) reload() (state workpull.WorkQueueState, err error) {
	state, epoch, err := w.Reload(w.t.Context(), w.epoch)
	if err == nil {
		require.Greater(w.t, epoch.Value(), w.epoch.Value())
		w.epoch = epoch
	}
	return state, err
}

// wentBack fails unless an error is one after which a controller reloads.
func (w *watched) wentBack(err error) {
	w.t.Helper()
	require.ErrorIs(w.t, err, ErrWentBack, w.address.flow)
	require.NotErrorIs(w.t, err, workpull.ErrQueueFenced)
	require.NotErrorIs(w.t, err, workpull.ErrQueueConflict)
}

// No connection ends, and behind the pooler no session is the writer's own.
func TestEachLostWriteIsNoticedAfterARestore(t *testing.T) {
	server := pgtest.Shared(t)
	direct := server.Database(t)
	losses := []struct {
		lose func(*watched) error
		gap  Gap
	}{
		{func(w *watched) error { return w.store("lost") }, Gap{Jobs: 1, Commits: 1}},
		{func(w *watched) error { return w.confirm("kept") }, Gap{Commits: 1}},
		{func(w *watched) error { return w.fail("kept") }, Gap{Commits: 1}},
		{func(w *watched) error { w.load(); w.load(); return nil }, Gap{}},
		{func(w *watched) error { w.load(); return w.store("lost") }, Gap{Jobs: 1, Commits: 1}},
	}
	var writers []*watched
	for way, url := range []string{direct, server.Pooler(t, "pool_mode = transaction").URL(direct)} {
		for n := range losses {
			writers = append(writers, newWatched(t, url, fmt.Sprintf("loss %d, way %d", n, way)))
		}
	}
	idle, replaced := newWatched(t, direct, "idle"), newWatched(t, direct, "replaced")
	restore := server.Dump(t, connect(t, direct).Config().Database)
	for n, w := range writers {
		require.NoError(t, losses[n%len(losses)].lose(w))
		require.NoError(t, w.verify())
	}
	replaced.load()
	restore()

	for n, w := range writers {
		want := losses[n%len(losses)].gap
		_, err := w.Payloads(t.Context(), w.epoch, []string{"lost"})
		for _, err := range []error{err, w.verify(), w.store("new"), w.confirm("lost"), w.confirm("kept"), w.fail("kept"), w.verify()} {
			w.wentBack(err)
		}
		state, err := w.reload()
		require.NoError(t, err)
		require.EqualValues(t, eraLength, w.epoch.Value())
		require.Equal(t, 1, state.Len(), "the refused writes have changed nothing")
		require.EqualValues(t, 1+want.Jobs, state.Cursor(), "no sequence is given twice")
		require.Len(t, w.gaps, 1)
		require.WithinDuration(t, time.Now(), w.gaps[0].Since, time.Hour)
		want.Since = w.gaps[0].Since
		require.Equal(t, want, *w.gaps[0], w.address.flow)
		require.NoError(t, w.store("lost"))
		require.Len(t, w.load(), 2)
		require.Len(t, w.gaps, 1)
	}

	// The restore may have undone what this writer's running jobs did, although the queue has lost nothing.
	idle.wentBack(idle.confirm("kept"))
	idle.wentBack(idle.verify())
	require.Len(t, idle.load(), 1)
	require.EqualValues(t, eraLength, idle.epoch.Value())
	require.ErrorIs(t, idle.confirm("unknown"), workpull.ErrQueueConflict)

	// A successor gets the epoch that the database has lost, and writes more than its first owner did.
	_, err := connect(t, direct).Exec(t.Context(), "UPDATE workpull.flows SET epoch = epoch") // a standby's rows show no restore either
	require.NoError(t, err)
	successor := newWatched(t, direct, "replaced")
	require.Equal(t, replaced.epoch, successor.epoch)
	_, err = replaced.reload()
	for _, err := range []error{err, replaced.verify(), replaced.store("new"), replaced.fail("kept")} {
		require.ErrorIs(t, err, workpull.ErrQueueFenced)
	}
	require.NoError(t, successor.store("new"))
	replaced.load()
	require.Equal(t, []*Gap{nil}, replaced.gaps, "what it remembers is out of date")
}

// The writer's node and the primary database may be lost together.
func TestAStandbyReportsTheGapInWhatItHasProbed(t *testing.T) {
	server := pgtest.Shared(t)
	url := server.Database(t)
	active := newWatched(t, url, "flow")
	restore := server.Dump(t, connect(t, url).Config().Database)
	var gaps []*Gap
	standby := New(url, "flow", WithWatermark(NewWatermark(func(gap *Gap) { gaps = append(gaps, gap) })))
	defer standby.Close()
	require.NoError(t, active.store("lost"))
	for _, step := range []func(){restore, func() {}} { // the second probe finds less
		_, err := standby.Probe(t.Context())
		require.NoError(t, err)
		step()
	}
	for range 2 {
		state, _, err := standby.Load(t.Context())
		require.NoError(t, err)
		require.EqualValues(t, 2, state.Cursor(), "no sequence is given twice")
		require.Len(t, gaps, 1)
		require.EqualValues(t, 1, gaps[0].Jobs)
	}
}

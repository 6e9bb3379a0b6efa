package jobs

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// watched is a controller with given counts, and a database that counts its verifications.
type watched struct {
	Controller
	sync.Mutex
	snapshot workpull.Snapshot
	down     bool
	queries  int
}

func (w *watched) Inspect(context.Context) (workpull.Snapshot, error) {
	w.Lock()
	defer w.Unlock()
	return w.snapshot, nil
}

func (*watched) List(context.Context, job.Filter) (job.Page, error) { return job.Page{}, nil }

func (w *watched) verify(context.Context) bool {
	w.Lock()
	defer w.Unlock()
	w.queries++
	return !w.down
}

// queriesAfter makes a change, and counts the verifications in the given time after it.
func (w *watched) queriesAfter(change func(), d time.Duration) int {
	w.Lock()
	change()
	w.queries = 0
	w.Unlock()
	time.Sleep(d)
	synctest.Wait()
	w.Lock()
	defer w.Unlock()
	return w.queries
}

func TestAnEmptyProducerLetsItsDatabaseSleep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &watched{}
		s := openService(t, w, w.verify)
		go s.WatchDatabase(t.Context(), true)
		for _, step := range []struct {
			name   string
			change func()
			want   int // in a minute
		}{
			{"empty", func() {}, 0},
			{"a job waits", func() { w.snapshot = workpull.Snapshot{Accepted: 1, Waiting: 1} }, 12},
			{"it is scheduled", func() { w.snapshot = workpull.Snapshot{Accepted: 1, Scheduled: 1} }, 12},
			{"it is dead", func() { w.snapshot = workpull.Snapshot{Accepted: 1, Dead: 1} }, 1},
			{"a job came and went between two looks", func() { w.snapshot.Accepted++ }, 1},
			{"a client lists the jobs", func() { _, _ = s.List(t.Context(), job.Filter{}) }, 1},
			{"the database fails after the last job", func() { w.snapshot.Accepted++; w.down = true }, 12},
			{"it is back", func() { w.down = false }, 1},
		} {
			require.Equal(t, step.want, w.queriesAfter(step.change, time.Minute), step.name)
		}
		require.Equal(t, 4, w.queriesAfter(func() {}, 24*time.Hour), "the jobs of a restored dump do not wait for ever")
	})
}

func TestAnEmptyProducerWithStandbysKeepsVerifying(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &watched{}
		go openService(t, w, w.verify).WatchDatabase(t.Context(), false)
		require.Equal(t, 12, w.queriesAfter(func() {}, time.Minute))
	})
}

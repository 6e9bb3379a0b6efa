package producer

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/workpull"
)

// recorded is a queue that reports its commits.
type recorded struct {
	durable
	commits chan workpull.WorkBatch
}

func (q *recorded) Commit(ctx context.Context, epoch workpull.QueueEpoch, batch workpull.WorkBatch) ([]workpull.StoreResult, error) {
	q.commits <- batch
	return q.durable.Commit(ctx, epoch, batch)
}

func TestOneCommitStoresAndAcceptsAJob(t *testing.T) {
	p, r := patient(t, embedded(t))
	commits := make(chan workpull.WorkBatch, 10)
	p.newQueue = func() durable { return &recorded{p.openQueue(), commits} }
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	for _, id := range []string{"a", "b"} {
		r.answers(t, 202, "POST", "/v1/jobs?id="+id, "x")
		commit := await.Value(t, "the job is committed", commits)
		require.Len(t, commit.Stores(), 1)
		require.Equal(t, []string{id}, commit.Accepts())
	}
}

func TestJobsThatHaveRoomShareCommitsInAFullBacklog(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.MaxPending] = "100"
	p, r := patient(t, set)
	commits := make(chan workpull.WorkBatch)
	p.newQueue = func() durable { return &recorded{p.openQueue(), commits} }
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	for _, c := range []struct {
		fields string
		lines  int
	}{{`"group":"flood"`, 100}, {`"group":"other"`, 10}, {`"priority":"high"`, 100}, {`"runAt":"1h"`, 100}} {
		file := strings.Repeat(`{"text":"x",`+c.fields+"}\n", c.lines)
		connection := r.beginBatch(t, len(file), file)
		await.True(t, "all lines are on offer while one commit waits", func() bool { return p.jobs.Stats().Offered == c.lines })
		for stored := 0; stored < c.lines; {
			stored += len(await.Value(t, "the jobs are committed", commits).Stores())
		}
		require.Equal(t, intake.BatchTotals{Accepted: c.lines}, endBatch(t, connection, "").totals)
	}
	require.Equal(t, 429, r.call(t, "POST", "/v1/jobs", "x", "Workpull-Group", "flood").code)
}

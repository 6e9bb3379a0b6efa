package producer

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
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
		await.True(t, "all lines are on offer while one commit waits", func() bool {
			p.inbox.mu.Lock()
			defer p.inbox.mu.Unlock()
			return len(p.inbox.offers) == c.lines
		})
		for stored := 0; stored < c.lines; {
			stored += len(await.Value(t, "the jobs are committed", commits).Stores())
		}
		require.Equal(t, batchTotals{Accepted: c.lines}, endBatch(t, connection, "").totals)
	}
	require.Equal(t, 429, r.call(t, "POST", "/v1/jobs", "x", "Workpull-Group", "flood").code)
}

func TestAPipelineIsLongOnlyWhileThereIsRoom(t *testing.T) {
	for name, c := range map[string]struct {
		maxPending, lines int
		sharing           bool
	}{
		"a small backlog":            {maxPending: 1000, lines: 256},
		"the default":                {maxPending: 10_000, lines: 625},
		"a large backlog":            {maxPending: 1_000_000, lines: 1024},
		"a group, or a full backlog": {maxPending: 1_000_000, sharing: true, lines: 256},
	} {
		b := &batch{intake: &intake{}, sharing: c.sharing}
		b.intake.maxPending.Store(int64(c.maxPending))
		for !b.pipelineFull() {
			b.pipeline = append(b.pipeline, nil)
		}
		require.Len(t, b.pipeline, c.lines, name)
	}
}

func TestTheCheapAnswerToALineIsTheUsualOne(t *testing.T) {
	counted := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "lines"}, []string{"code"})
	cheap, usual := newBatchAnswers(counted), newBatchAnswers(counted)
	for n, id := range []string{`<"ä">`, "", "later"} {
		s := &submission{id: id + strings.Repeat("generated", n%2), settled: make(chan struct{})}
		if close(s.settled); id == "later" {
			s.options = job.Options{RunAt: time.Now()}
		}
		line := &batchLine{number: n + 1, id: id, ticket: &ticket{submission: s}}
		cheap.addCreated(line)
		line.reply = new(intake).outcome(t.Context(), id, line.ticket)
		require.Equal(t, http.StatusAccepted, line.reply.code)
		usual.add(line)
		require.Equal(t, usual.text.String(), cheap.text.String())
		require.Equal(t, usual.totals, cheap.totals)
		require.Equal(t, usual.unnamed, cheap.unnamed)
	}
}

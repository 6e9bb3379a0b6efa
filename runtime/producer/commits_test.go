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

func TestAPipelineIsLongOnlyWhileThereIsRoom(t *testing.T) {
	for name, c := range map[string]struct {
		maxPending, lines int
		full, grouped     bool
		waited            time.Duration
	}{
		"a small backlog":       {maxPending: 1000, lines: 256},
		"the default":           {maxPending: 10_000, lines: 625},
		"a large backlog":       {maxPending: 1_000_000, lines: 1024},
		"a full backlog":        {maxPending: 1_000_000, full: true, lines: 256},
		"a group":               {maxPending: 1_000_000, grouped: true, lines: 256},
		"after a wait for room": {maxPending: 1_000_000, waited: 1, lines: 256},
	} {
		b := &batch{intake: &intake{inbox: newInbox()}, waited: c.waited, grouped: c.grouped}
		b.intake.maxPending.Store(int64(c.maxPending))
		b.intake.inbox.setFull(workpull.Full{Backlog: c.full})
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

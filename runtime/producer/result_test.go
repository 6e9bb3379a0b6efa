package producer

import (
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
)

// echo returns each job's body as its result. It treats the ids "dead" and "delayed" as stubborn does.
type echo struct{ stubborn }

func (e *echo) Receive(ctx *actor.ReceiveContext) {
	d, ok := ctx.Message().(*workpull.Delivery)
	if !ok || d.MessageID() == "dead" || d.MessageID() == "delayed" {
		e.stubborn.Receive(ctx)
		return
	}
	posted := d.Payload().(*jobpb.Job)
	reply, _ := workpull.NewConfirmed(d)
	ctx.Tell(ctx.Sender(), reply.WithResult(job.Result{Body: posted.GetBody(), ContentType: posted.GetContentType()}))
}

func withEcho(t *testing.T, set map[string]string) *running {
	t.Helper()
	p, r := patient(t, set)
	startMutex.Lock()
	defer startMutex.Unlock()
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	_, err := workpull.Spawn(t.Context(), p.node.System, "w", &echo{}, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
	return r
}

func (a answered) isGone(t *testing.T, reason string) {
	t.Helper()
	require.Equal(t, 410, a.code, a.body)
	require.Contains(t, a.problem(t).Error, reason)
}

func TestResults(t *testing.T) {
	t.Parallel()
	for name, set := range map[string]map[string]string{
		podenv.QueueMemory:   {},
		podenv.QueueEmbedded: embedded(t),
		podenv.QueuePostgres: {podenv.Queue: podenv.QueuePostgres},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name == podenv.QueuePostgres {
				set[podenv.QueueURL] = pgtest.Shared(t).Database(t)
			}
			set[podenv.ResultRetention], set[podenv.MaxResultBytes] = "1h", "100"
			r := withEcho(t, set)

			const id, path = "a/ä?", "/v1/jobs/a%2F%C3%A4%3F/result"
			page := "<script>\x00\xff" + strings.Repeat("x", 90)
			a := r.call(t, "POST", "/v1/jobs?wait=5m&id="+url.QueryEscape(id), page, "Content-Type", "text/html")
			require.Equal(t, path, a.fields(t)["result"], a.body)
			for id, body := range map[string]string{"empty": "", "large": page + "x", "dead": "", "delayed": ""} {
				require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+id, body).code)
			}
			r.call(t, "GET", "/v1/jobs/delayed/result?wait=1ms", "").hasCode(t, 202)
			r.becomes(t, "delayed", Delayed)
			r.dropsByCancel(t, "delayed")
			r.call(t, "GET", "/v1/jobs/large/result?wait=2h", "").hasCode(t, 400)

			check := func() {
				a = r.call(t, "GET", path, "")
				require.Equal(t, page, a.body)
				require.Equal(t, "text/html", a.header.Get("Content-Type"))
				require.Equal(t, "nosniff", a.header.Get("X-Content-Type-Options"))
				require.Contains(t, a.header.Get("Content-Security-Policy"), "sandbox")
				require.Equal(t, "/v1/jobs/empty/result", r.call(t, "GET", "/v1/jobs/empty?wait=5m", "").fields(t)["result"])
				r.call(t, "GET", "/v1/jobs/empty/result", "").hasCode(t, 204)
				r.call(t, "GET", "/v1/jobs/large/result?wait=5m", "").isGone(t, "is confirmed, but the result had more than 100 bytes")
				large := r.job(t, "large")
				require.Equal(t, [2]string{"", "the result had more than 100 bytes, so it was not kept"}, [2]string{large.Result, large.ResultError})
				r.call(t, "GET", "/v1/jobs/dead/result?wait=5m", "").isGone(t, "is dead: no such printer")
				r.call(t, "GET", "/v1/jobs/delayed/result", "").isGone(t, "was canceled")
				r.call(t, "GET", "/v1/jobs/none/result?wait=5m", "").hasCode(t, 404)
			}
			check()
			require.EqualValues(t, 1, r.status(t).DiscardedResults)
			if name == podenv.QueueMemory {
				return
			}
			require.NoError(t, r.stop())
			set[podenv.MaxResultBytes] = "5"
			r = withEcho(t, set)
			check()

			require.NoError(t, r.stop())
			set[podenv.ResultRetention] = "1ms"
			r = withEcho(t, set)
			r.call(t, "POST", "/v1/jobs?wait=5m&id=brief", "x").hasCode(t, 200)
			await.True(t, "the result expires", func() bool {
				a = r.call(t, "GET", "/v1/jobs/brief/result", "")
				return a.code != 200
			})
			a.isGone(t, "its result has expired")
			require.Empty(t, r.job(t, "brief").Result)
		})
	}
}

func TestTheResultOfAnIDThatLooksLikeAPathCanBeFetched(t *testing.T) {
	t.Parallel()
	r := withEcho(t, map[string]string{podenv.ResultRetention: "1h"})
	require.Equal(t, "/v1/jobs/%2E%2E/result", r.call(t, "POST", "/v1/jobs?wait=5m&id=..", "small").fields(t)["result"])
	require.Equal(t, "small", r.call(t, "GET", "/v1/jobs/%2E%2E/result", "").body)
}

func TestAProducerWithoutResultsSaysHowToKeepThem(t *testing.T) {
	t.Parallel()
	r := withEcho(t, map[string]string{podenv.ResultRetention: "0s"})
	require.NotContains(t, r.call(t, "POST", "/v1/jobs?wait=5m&id=a", "x").fields(t), "result")
	a := r.call(t, "GET", "/v1/jobs/a/result", "")
	a.isGone(t, "keeps no results")
	require.Contains(t, a.problem(t).Wanted, "spec.delivery.results")
}

func (a answered) hasCode(t *testing.T, code int) {
	t.Helper()
	require.Equal(t, code, a.code, a.body)
}

package producer

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/workpull"
)

func TestAMemoryQueueKeepsItsJobsWhenTheControllerRestarts(t *testing.T) {
	p, r := inProcess(t, settings(t, nil))
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	body := strings.Repeat("x", 600_000) // a queue that pages would load only one of them
	for _, id := range []string{"a", "b", "c"} {
		r.answers(t, 202, "POST", "/v1/jobs?id="+id, body)
	}
	before := r.status(t)
	epoch, err := workpull.NewQueueEpoch(1)
	require.NoError(t, err)
	require.NoError(t, workpull.Reload(t.Context(), p.endpoint.PID(), epoch))
	r.until(t, "the next controller has the jobs", func(s Status) bool { return s.Session != before.Session && s.Waiting == 3 })
	payload, err := p.endpoint.Payload(t.Context(), "c")
	require.NoError(t, err)
	require.Equal(t, body, string(payload.GetBody()))
}

func TestAMemoryQueueKnowsAJobWithAResultForLonger(t *testing.T) {
	t.Parallel()
	r := withEcho(t, map[string]string{podenv.ResultRetention: "1h", podenv.History: "0s", podenv.MaxPending: "20000"})
	r.answers(t, 200, "POST", "/v1/jobs?id=result&wait=1m", "kept")
	r.answers(t, 200, "POST", "/v1/jobs?id=none&wait=1m", "")
	r.batch(t, strings.Repeat(`{"text":""}`+"\n", 10_000))
	r.until(t, "all jobs are confirmed", func(s Status) bool { return s.Confirmed == 10_002 })

	r.answers(t, 404, "GET", "/v1/jobs/none", "")
	require.Equal(t, "kept", r.answers(t, 200, "GET", "/v1/jobs/result/result", "").body)
	r.answers(t, 200, "POST", "/v1/jobs?id=result&wait=1m", "kept")
	require.EqualValues(t, 10_002, r.status(t).Confirmed, "it has not run again")
}

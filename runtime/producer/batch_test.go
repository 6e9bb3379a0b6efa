package producer

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/runtime/producer/internal/intake"
	"github.com/workpull/operator/workpull"
)

// batchResponse is the response to a batch. A batch that is refused as a whole has only a problem.
type batchResponse struct {
	answered
	lines  []intake.LineAnswer
	totals intake.BatchTotals
}

func readBatch(t *testing.T, response *http.Response, err error) batchResponse {
	t.Helper()
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	b := batchResponse{answered: answered{response.StatusCode, response.Header, string(text), response.Close}}
	require.NoError(t, checkAnswer("POST", "/v1/batch", b.answered))
	if response.Header.Get("Content-Type") != "application/x-ndjson" {
		return b
	}
	lines := slices.Collect(strings.Lines(b.body))
	b.lines = make([]intake.LineAnswer, len(lines)-1)
	for n := range b.lines {
		require.NoError(t, json.Unmarshal([]byte(lines[n]), &b.lines[n]))
	}
	require.NoError(t, json.Unmarshal([]byte(lines[len(lines)-1]), &b.totals))
	return b
}

// batch posts a file with the Content-Type that curl sends.
func (r *running) batch(t *testing.T, file string) batchResponse {
	t.Helper()
	return r.stream(t, strings.NewReader(file))
}

func (r *running) stream(t *testing.T, file io.Reader) batchResponse {
	t.Helper()
	response, err := http.Post(r.base+"/v1/batch", "application/x-www-form-urlencoded", file)
	return readBatch(t, response, err)
}

func (b batchResponse) statuses() (codes []int) {
	for _, line := range b.lines {
		codes = append(codes, line.Status)
	}
	return codes
}

// jobLines returns the lines of the jobs job-<from> to job-<to>.
func jobLines(from, to int) string {
	var file strings.Builder
	for n := from; n <= to; n++ {
		fmt.Fprintf(&file, `{"id":"job-%d","json":{"n":%[1]d}}`+"\n", n)
	}
	return file.String()
}

// recorder is a worker that confirms jobs and keeps them.
type recorder struct {
	handler
	mu   sync.Mutex
	ids  []string
	jobs map[string]*jobpb.Job
}

func (w *recorder) Receive(ctx *actor.ReceiveContext) {
	if d, ok := ctx.Message().(*workpull.Delivery); ok {
		w.mu.Lock()
		w.ids = append(w.ids, d.MessageID())
		w.jobs[d.MessageID()], _ = d.Payload().(*jobpb.Job)
		w.mu.Unlock()
	}
	w.handler.Receive(ctx)
}

// ran returns the ids in the order of their runs.
func (w *recorder) ran() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.ids)
}

func (w *recorder) job(t *testing.T, id string) (job *jobpb.Job) {
	t.Helper()
	await.True(t, "job "+id+" runs", func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		job = w.jobs[id]
		return job != nil
	})
	return job
}

// patient returns a producer that does not run yet. Its time limits are so long that a stall of
// the machine changes no answer.
func patient(t *testing.T, set map[string]string) (*process, *running) {
	t.Helper()
	s := settings(t, set)
	if s.WorkerLease = await.Patience; set[podenv.DeduplicationWindow] == "" {
		s.DeduplicationWindow = time.Hour
	}
	p, r := inProcess(t, s)
	limits := p.jobs.Timeouts
	for _, limit := range []*time.Duration{
		&p.endpoint.Timeout, &p.server.LingerTime, &p.server.LingerSilence, &p.intake.Timeouts.Silence,
		&limits.Accept, &limits.Compare, &limits.LineRoom, &limits.BatchRoom, &limits.BatchSlot,
	} {
		*limit = await.Patience
	}
	return p, r
}

// startMutex is held while a producer of a parallel test starts, because GoAkt writes a global variable then.
var startMutex sync.Mutex

// ready starts a patient producer.
func ready(t *testing.T, set map[string]string) (*process, *running) {
	t.Helper()
	p, r := patient(t, set)
	startMutex.Lock()
	defer startMutex.Unlock()
	r.runs(t, p)
	r.becomesReady(t, "the producer becomes ready")
	return p, r
}

func spawnRecorder(t *testing.T, p *process, r *running) *recorder {
	t.Helper()
	worker := &recorder{jobs: map[string]*jobpb.Job{}}
	_, err := workpull.Spawn(context.Background(), p.node.System, "recorder", worker, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
	r.until(t, "the worker registers", func(s Status) bool { return len(s.Workers) == 1 })
	return worker
}

func TestABatchThatIsCutAndSentAgainRunsEachJobOnceAndInOrder(t *testing.T) {
	t.Parallel()
	bad := map[int]string{17: "not JSON\n", 4000: `{"id":"both","json":1,"text":"a"}` + "\n", 9000: `{"text":"` + strings.Repeat("x", 101) + `"}` + "\n"}
	var file strings.Builder
	var good []string
	for n := 1; n <= maxBatchLines; n++ {
		if file.WriteString(bad[n]); bad[n] == "" {
			file.WriteString(jobLines(n, n))
			good = append(good, fmt.Sprint("job-", n))
		}
	}
	for name, set := range map[string]map[string]string{podenv.QueueMemory: {}, podenv.QueueEmbedded: embedded(t)} {
		t.Run(name, func(t *testing.T) {
			set[podenv.MaxJobBytes] = "100"
			p, r := ready(t, set)
			worker := spawnRecorder(t, p, r)

			half, _, _ := strings.Cut(file.String(), "job-5001")
			cut := r.beginBatch(t, file.Len(), half)
			require.NoError(t, cut.Close())
			worker.job(t, "job-5000")
			r.becomes(t, "job-1", Done)

			b := r.batch(t, file.String())
			require.Equal(t, 422, b.code)
			require.Equal(t, intake.BatchTotals{Accepted: 9997, Refused: 3}, b.totals)
			for n, line := range b.lines {
				require.Equal(t, n+1, line.Line)
				require.Equal(t, bad[line.Line] != "", line.Status >= 400, line.Line)
			}
			require.Equal(t, []int{200, 400, 400, 413}, []int{b.lines[0].Status, b.lines[16].Status, b.lines[3999].Status, b.lines[8999].Status})
			r.until(t, "all jobs are done", func(s Status) bool { return s.Confirmed >= 9997 && s.Waiting+s.InFlight == 0 })
			require.True(t, slices.Equal(good, worker.ran()), "each job runs once, in the order of the lines")
		})
	}
}

func TestABatchThatIsSentAgainAfterARestartCreatesNoJob(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	p, first := ready(t, set)
	spawnRecorder(t, p, first)
	require.Equal(t, 200, first.batch(t, jobLines(1, 300)).code)
	for n := 1; n <= 300; n++ {
		first.becomes(t, fmt.Sprint("job-", n), Done)
	}
	require.NoError(t, first.stop())

	_, second := ready(t, set)
	b := second.batch(t, jobLines(1, 302))
	require.Equal(t, 200, b.code)
	require.Equal(t, append(slices.Repeat([]int{200}, 300), 202, 202), b.statuses())
	second.until(t, "only the new jobs wait", func(s Status) bool { return s.Waiting == 2 })
}

func TestALineGetsTheAnswerOfASinglePost(t *testing.T) {
	t.Parallel()
	p, r := ready(t, twoAttempts(map[string]string{podenv.MaxJobBytes: "4"}))
	worker := &printer{}
	worker.broken.Store(true)
	_, err := workpull.Spawn(context.Background(), p.node.System, "printer", worker, workpull.AsReliableWorkPullingWorker(p.settings.Endpoint()))
	require.NoError(t, err)
	for _, id := range []string{"dead", "dropped"} {
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id="+id, "x").code)
		r.becomes(t, id, Dead)
	}
	require.Equal(t, 200, r.call(t, "POST", "/v1/jobs/dropped/drop", "").code)
	worker.broken.Store(false)
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=done", "x").code)
	r.answers(t, 200, "POST", "/v1/jobs?id=done", "x")

	for _, test := range []struct{ id, body, kind, field string }{
		{id: "dead"}, {id: "dropped"}, {id: "done"}, {id: "done", body: "12345"}, {id: "large", body: "12345"},
		{id: "type", kind: "//"}, {id: "field", field: strings.Repeat("x", maxFieldBytes)},
	} {
		single := r.call(t, "POST", "/v1/jobs?id="+test.id, test.body, "Content-Type", test.kind, FieldPrefix+"A", test.field)
		want := single.fields(t)
		want["line"], want["status"], want["id"] = 1.0, float64(single.code), test.id
		b := r.batch(t, fmt.Sprintf(`{"id":%q,"text":%q,"contentType":%q,"header":{"a":%q}}`, test.id, test.body, test.kind, test.field))
		first, _, _ := strings.Cut(b.body, "\n")
		require.Equal(t, want, answered{body: first}.fields(t))
	}
}

func TestABatchNamesRepeatedIDsAndCountsItsLines(t *testing.T) {
	t.Parallel()
	_, r := ready(t, nil)
	b := r.batch(t, `{"id":"a","text":"1"}`+"\n\n"+`{"id":"a","text":"1"}`+"\n"+`{"id":"b"}`+"\n"+`{"id":"a","text":"2"}`)
	require.Equal(t, 422, b.code)
	require.Equal(t, `{"line":1,"status":202,"id":"a","state":"waiting"}
{"line":3,"status":202,"id":"a","duplicateOf":1,"state":"waiting","known":true,"sameBody":true}
{"line":4,"status":400,"id":"b","error":"the line has no payload","wanted":`+fmt.Sprintf("%q", wantedBody)+`}
{"line":5,"status":409,"id":"a","error":"the id \"a\" belongs to a job with another body or kind","wanted":"a new id for new work, or exactly the first body and kind to repeat a submission","known":true,"idTaken":true,"sameBody":false}
{"accepted":2,"refused":2,"duplicates":1}
`, b.body)
	await.True(t, "one request, its lines and one job are counted", func() bool {
		_, metrics := r.get(t, podenv.MetricsPath)
		return !slices.ContainsFunc([]string{
			`workpull_intake_requests_total{code="422",method="POST"} 1`, `workpull_jobs_accepted_total 1`,
			`workpull_intake_batch_lines_total{code="202"} 2`, `workpull_intake_batch_lines_total{code="400"} 1`,
		}, func(sample string) bool { return !strings.Contains(metrics, sample+"\n") })
	})
}

func TestLinesBeyondTheBacklogGet429(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "3"})
	p.jobs.Timeouts.LineRoom, p.jobs.Timeouts.BatchRoom = time.Hour, time.Hour // without a worker, it does not wait

	b := r.batch(t, jobLines(1, 5)+jobLines(1, 1)+"{}\n")
	require.Equal(t, []int{202, 202, 202, 429, 429, 202, 400}, b.statuses())
	require.Equal(t, "the backlog is at its limit of 3 jobs (maxPending)", b.lines[4].Error)
	require.Equal(t, 429, b.code)
	require.NotEmpty(t, b.header.Get("Retry-After"))
}

func TestABatchWithJobsWithoutIDsInvitesNoRetry(t *testing.T) {
	t.Parallel()
	_, r := ready(t, map[string]string{podenv.MaxPending: "1"})
	b := r.batch(t, strings.Repeat(`{"text":"a"}`+"\n", 2))
	require.Equal(t, []int{202, 429}, b.statuses())
	require.Equal(t, Waiting, r.job(t, b.lines[0].ID).State)
	require.Equal(t, 422, b.code)
	require.Empty(t, b.header.Get("Retry-After"))
}

func TestABatchWaitsForWorkersToMakeRoom(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "20"})
	worker := spawnRecorder(t, p, r)
	b := r.batch(t, jobLines(1, 500))
	require.Equal(t, intake.BatchTotals{Accepted: 500}, b.totals)
	require.Equal(t, 200, b.code)
	worker.job(t, "job-500")
	require.Len(t, worker.ran(), 500)
}

func TestABatchWaitsForRoomOnlyForALimitedTime(t *testing.T) {
	t.Parallel()
	p, r := ready(t, map[string]string{podenv.MaxPending: "1", podenv.Backoff: "30s", podenv.BackoffMax: "30s"})
	spawnHandler(t, p, &handler{reject: true})
	require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=a", "x").code)
	r.until(t, "a delayed job fills the backlog", func(s Status) bool { return s.Delayed == 1 })
	for _, limits := range [][2]time.Duration{{time.Hour, time.Millisecond}, {time.Millisecond, time.Hour}} {
		p.jobs.Timeouts.LineRoom, p.jobs.Timeouts.BatchRoom = limits[0], limits[1]
		require.Equal(t, []int{429, 429}, r.batch(t, jobLines(1, 2)).statuses())
	}
}

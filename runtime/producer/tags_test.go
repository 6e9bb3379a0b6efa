package producer

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

const tagHeader, afterHeader = "Workpull-Tag", "Workpull-After"

func (r *running) outcomes(t *testing.T, tag string) (all []job.Outcome) {
	t.Helper()
	for next := ""; ; {
		page := answerAs[job.Outcomes](t, r.answers(t, 200, "GET", "/v1/outcomes?tag="+url.QueryEscape(tag)+"&after="+next, ""))
		if all, next = append(all, page.Outcomes...), page.Next; next == "" {
			return all
		}
	}
}

func TestAJoinRunsAfterItsTagAndReadsTheOutcomes(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, durable bool) {
		set[podenv.ResultRetention], set[podenv.MaxResultBytes] = "1ms", "10"
		_, r := ready(t, set)
		s := newBodyHandler()
		r.answers(t, 200, "POST", "/v1/batch", `{"id":"good","text":"page 1","tag":"scan 7","header":{"kind":"ocr"}}
{"id":"dead","text":"die","tag":"scan 7"}
{"id":"other","text":"x","runAt":"1h","tag":"scan 8"}
{"id":"large","text":"more than ten bytes","tag":"scan 7"}
{"id":"late","text":"x","runAt":"1h","tag":"scan 7"}
{"id":"join","text":"wait","after":"scan 7"}`)
		stop := workerPod(t, set, "one", s.handle)
		r.becomes(t, "large", job.Confirmed)
		if durable {
			stop()
			require.NoError(t, r.stop())
			_, r = ready(t, set)
			workerPod(t, set, "two", s.handle)
		}
		require.Equal(t, job.AwaitsTag, r.job(t, "join").Detail)
		require.Equal(t, job.Counts{Scheduled: 1, Dead: 1, Confirmed: 2}, r.count(t, "tag=scan+7"))
		require.Equal(t, 1, answerAs[job.Changes](t, r.answers(t, 200, "POST", "/v1/cancel?tag=scan+7&state=scheduled", "")).Changed)
		r.becomes(t, "join", job.Running)
		require.Equal(t, []job.Outcome{
			{ID: "good", State: job.Confirmed, Kind: "ocr", Body: []byte("page 1"), ContentType: "text/plain"},
			{ID: "dead", State: job.Dead, Reason: "it died"},
			{ID: "large", State: job.Confirmed, ResultError: "the result had more than 10 bytes, so it was not kept"},
			{ID: "late", State: job.Dropped, Detail: job.Canceled},
		}, r.outcomes(t, "scan 7"))
		require.Len(t, answerAs[job.Page](t, r.answers(t, 200, "GET", "/v1/jobs?tag=scan+7&state=confirmed", "")).Jobs, 2)
		s.release <- nil
		r.becomes(t, "join", job.Confirmed)
		require.Equal(t, job.Counts{Dead: 1, Confirmed: 2, Dropped: 1}, r.count(t, "tag=scan+7"))

		require.Equal(t, 200, r.call(t, "POST", "/v1/jobs?id=again&wait=30s", "2", tagHeader, "scan 7").code)
		require.Equal(t, []job.Outcome{{ID: "again", State: job.Confirmed, Body: []byte("2"), ContentType: "text/plain"}}, r.outcomes(t, "scan 7"),
			"a tag begins again after its join")
		require.Equal(t, []string{"good", "dead", "large", "join", "again"}, s.ran())
	})
}

func TestCancelingATagStopsJobsThatAddOthers(t *testing.T) {
	t.Parallel()
	set := map[string]string{podenv.RemotingPort: free(t), podenv.LinkPort: free(t)}
	_, r := ready(t, set)
	workerPod(t, set, "one", func(ctx context.Context, j *worker.Job) error {
		<-ctx.Done() // so its child comes after the cancellation has selected its jobs
		r.call(t, "POST", "/v1/jobs", "x", tagHeader, j.Tag, "Workpull-Run-At", "1h")
		return ctx.Err()
	})
	r.answers(t, 200, "POST", "/v1/batch", `{"id":"root","text":"x","tag":"crawl"}`)
	r.becomes(t, "root", job.Running)
	r.answers(t, 200, "POST", "/v1/cancel?tag=crawl", "")
	require.Equal(t, job.Counts{Dropped: 2}, r.count(t, "tag=crawl"))
}

func TestAParentCanRepeatTaggedChildrenThatAreDeadOrCanceled(t *testing.T) {
	t.Parallel()
	set := map[string]string{podenv.RemotingPort: free(t), podenv.LinkPort: free(t)}
	_, r := ready(t, set)
	workerPod(t, set, "one", newBodyHandler().handle)
	const lines = `{"id":"dead","text":"die","tag":"a"}
{"id":"canceled","text":"x","tag":"a","runAt":"1h"}
{"id":"join","text":"die","after":"a"}`
	r.answers(t, 200, "POST", "/v1/batch", lines)
	r.answers(t, 200, "POST", "/v1/jobs/canceled/cancel", "")
	r.becomes(t, "join", job.Dead)
	require.Equal(t, 422, r.call(t, "POST", "/v1/batch", lines).code)
	answer := r.call(t, "POST", "/v1/batch", lines, "Worker-Pod", "one")
	require.Equal(t, 200, answer.code, answer.body)
}

func TestOutcomesComeInPages(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		workerPod(t, set, "one", newBodyHandler().handle)
		var lines strings.Builder
		bodies := make([]string, 2500)
		for i := range bodies {
			if bodies[i] = fmt.Sprint(i); i%500 == 7 {
				bodies[i] = strings.Repeat(bodies[i], 150_000)
			} else if i%700 == 1 {
				bodies[i] = "die"
			}
			fmt.Fprintf(&lines, "{\"id\":\"%d\",\"text\":%q,\"tag\":\"all\"}\n{\"text\":\"x\"}\n", i, bodies[i])
		}
		r.answers(t, 200, "POST", "/v1/batch", lines.String()+`{"id":"join","text":"x","after":"all"}`)
		r.becomes(t, "join", job.Confirmed)
		all := r.outcomes(t, "all")
		require.Len(t, all, len(bodies))
		for i, o := range all {
			require.True(t, o.ID == fmt.Sprint(i) && (string(o.Body) == bodies[i] || bodies[i] == "die" && o.State == job.Dead), "outcome %d is that of %s", i, o.ID)
		}
	})
}

func TestAJoinIsRefusedIfItWouldRunEarlyOrNever(t *testing.T) {
	t.Parallel()
	set := map[string]string{podenv.MaxPending: "1"}
	withLanes(t, set, `{"lanes": [{"name": "rows"}]}`)
	_, r := ready(t, set)
	require.Contains(t, r.call(t, "POST", "/v1/jobs", "x", tagHeader, "a", afterHeader, "a").problem(t).Error, "would never run")
	require.Contains(t, r.call(t, "POST", "/v1/jobs", "x", afterHeader, "10m").problem(t).Wanted, "Workpull-Run-At")
	require.Equal(t, []int{400, 400, 202, 429, 429, 429, 202}, r.batch(t, `{"id":"bad","text":"x","priority":"top","tag":"a"}
{"id":"join-a","text":"x","after":"a"}
{"id":"first","text":"x","lane":"rows","tag":"b"}
{"id":"second","text":"x","lane":"rows","tag":"b","uniqueKey":"k"}
{"id":"join-b","text":"x","after":"b"}
{"id":"later","text":"x","runAt":"1h","uniqueKey":"k"}
{"id":"join-c","text":"x","after":"c"}`).statuses())
}

func TestAReceiptWarnsOfADoubtfulJoin(t *testing.T) {
	t.Parallel()
	_, r := ready(t, map[string]string{})
	warning := func(header ...string) string { return r.call(t, "POST", "/v1/jobs", "x", header...).body }
	require.Contains(t, warning(afterHeader, "nihgt"), "no job has the tag")
	require.Contains(t, r.answers(t, 200, "POST", "/v1/batch", `{"text":"x","after":"nihgt"}`).body, "no job has the tag")
	for _, header := range []string{tagHeader, afterHeader, afterHeader, tagHeader} {
		require.NotContains(t, warning(header, "night"), "warnings")
	}
	require.Contains(t, warning(afterHeader, "night"), "also reads that join's jobs")
}

func TestARequestNamesItsJob(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		read := func(status int, name string) string {
			answer := r.call(t, "GET", "/v1/outcomes?tag=t", "", "Worker-Job", name)
			require.Equal(t, status, answer.code, answer.body)
			return answer.body
		}
		r.answers(t, 200, "POST", "/v1/batch", `{"id":"first","text":"x","tag":"t"}`+"\n"+`{"id":"a join","text":"x","after":"t"}`)
		r.answers(t, 200, "POST", "/v1/cancel?tag=t", "")
		require.Equal(t, 202, r.call(t, "POST", "/v1/jobs?id=second", "x", tagHeader, "t", "Worker-Job", "-").code)
		require.JSONEq(t, `{"outcomes":[{"id":"first","state":"dropped","detail":"canceled"}]}`, read(200, "a%20join"))
		require.JSONEq(t, `{"outcomes":[{"id":"second","state":"waiting"}]}`, read(200, "-"))
		require.Contains(t, read(409, "first"), "has ended")
		require.Contains(t, read(400, "50%"), "%25 for %")
		r.answers(t, 400, "GET", "/v1/outcomes?tag=t&after=1.2.3.0~e30", "")
	})
}

package producer

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/testkeys"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/workpull"
)

const kindHeader, laneHeader = "Workpull-Header-Kind", "Workpull-Lane"

// withLanes adds a file of lanes and the ports for workers to some settings. It returns a function that replaces the file.
func withLanes(t *testing.T, set map[string]string, lanes string) (replace func(lanes string)) {
	folder := t.TempDir()
	replace = func(lanes string) { testkeys.Replace(t, folder, "lanes", []byte(lanes)) }
	set[podenv.LanesFile] = testkeys.Replace(t, folder, "lanes", []byte(lanes))
	set[podenv.RemotingPort], set[podenv.LinkPort] = free(t), free(t)
	return replace
}

func (r *running) submitKind(t *testing.T, id, kind string, header ...string) answered {
	t.Helper()
	return r.call(t, "POST", "/v1/jobs?id="+id, "x", append(header, kindHeader, kind)...)
}

func (r *running) count(t *testing.T, selection string) (n job.Counts) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(r.answers(t, 200, "GET", "/v1/count?"+selection, "").body), &n))
	return n
}

// ranIn records in which pods jobs have run.
type ranIn struct{ sync.Map }

func (ran *ranIn) start(t *testing.T, set map[string]string, pod string) {
	workerPod(t, set, pod, func(_ context.Context, j *worker.Job) error {
		ran.Store(j.ID, pod)
		return nil
	})
}

func (ran *ranIn) pod(id string) any {
	pod, _ := ran.Load(id)
	return pod
}

func TestAJobReachesOnlyAPoolOfItsLane(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	const lanes = `{"lanes": [{"name": "pages", "kinds": ["ocr", "thumbs.*"]}, {"name": "calls", "kinds": ["call"], "paused": %t}], "pools": %s}`
	replace := withLanes(t, set, fmt.Sprintf(lanes, true, `{"gpu-pool": ["pages"], "cpu": []}`))
	_, r := ready(t, set)
	var ran ranIn
	ran.start(t, set, "cpu-0")
	ran.start(t, set, "unlisted-0")
	r.submitKind(t, "page", "thumbs.small")
	r.submitKind(t, "by-option", "mail", laneHeader, "pages")
	r.submitKind(t, "by-queue", "mail", "Workpull-Header-Django-Queue", "pages")
	r.submitKind(t, "call", "call")
	r.submitKind(t, "unknown-queue", "mail", "Workpull-Header-Django-Queue", "letters")
	r.becomes(t, "unknown-queue", job.Confirmed)
	require.Equal(t, "cpu-0", ran.pod("unknown-queue"))
	require.Equal(t, job.Counts{Waiting: 3}, r.count(t, "lane=pages"), "its pool is at zero")
	require.Equal(t, job.LanePaused, r.job(t, "call").Detail)

	refused := r.submitKind(t, "typo", "mail", laneHeader, "page")
	require.Equal(t, 400, refused.code)
	require.Contains(t, refused.problem(t).Wanted, "pages, calls, default")

	ran.start(t, set, "gpu-pool-12")
	for _, id := range []string{"page", "by-option", "by-queue"} {
		r.becomes(t, id, job.Confirmed)
		require.Equal(t, [2]any{"gpu-pool-12", "pages"}, [2]any{ran.pod(id), r.job(t, id).Lane}, id)
	}

	replace(fmt.Sprintf(lanes, false, `{"gpu-pool": ["pages", "calls"]}`))
	r.becomes(t, "call", job.Confirmed)
	require.Equal(t, "gpu-pool-12", ran.pod("call"))
	r.until(t, "the intake knows the change", func(s Status) bool { return s.Lanes[2].NoPool })
	r.logged(t, "lanes updated")
	require.Contains(t, r.submitKind(t, "stranded", "mail").body, "no pool serves the lane default")
	require.Contains(t, r.call(t, "POST", "/v1/batch", `{"text":"x"}`).body, "no pool serves the lane default")
	require.Equal(t, job.NoPool, r.job(t, "stranded").Detail)
}

func TestJobsWaitForTheirPoolAndTheirRenamedLaneAfterARestart(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	replace := withLanes(t, set, `{"lanes": [{"name": "pages", "kinds": ["ocr"]}, {"name": "calls", "kinds": ["call"], "paused": true}, {"name": "slow", "concurrency": 1}],
		"pools": {"heavy": ["pages"], "light": []}}`)
	_, r := ready(t, set)
	r.submitKind(t, "page", "ocr")
	r.submitKind(t, "call", "call")
	r.submitKind(t, "named", "mail", laneHeader, "calls")
	r.putEntry(t, "sync", `{"every":"1h","lane":"slow"}`)
	require.NoError(t, r.stop())

	const renamed = `{"lanes": [{"name": "pages", "kinds": ["ocr"]%s}, {"name": "phone", "kinds": ["call"]%s}, {"name": "single", "concurrency": 1%s}], "pools": {"light": []}%s}`
	replace(fmt.Sprintf(renamed, "", "", "", `, "missing": [{"name": "calls", "paused": true}]`))
	_, r = ready(t, set)
	var ran ranIn
	ran.start(t, set, "light-0")
	require.Contains(t, r.submitKind(t, "second-page", "ocr").body, "dedicated: false")
	require.Contains(t, r.submitKind(t, "second-call", "call").body, "remove calls from spec.pausedLanes")
	require.Equal(t, 400, r.submitKind(t, "late", "mail", laneHeader, "slow").code)
	r.submitKind(t, "mail", "mail")
	r.becomes(t, "mail", job.Confirmed)
	held := map[string]string{"page": "pages", "second-page": "pages", "call": "phone", "second-call": "phone", "named": "phone"}
	for id := range held {
		require.Equal(t, job.NoPool, r.job(t, id).Detail, id)
	}
	require.Equal(t, job.Counts{Waiting: 3}, r.count(t, "lane=calls"))
	require.Equal(t, "slow", r.entries(t)[0].Lane)

	replace(fmt.Sprintf(renamed, `, "dedicated": false`, `, "aliases": ["calls"]`, `, "aliases": ["slow"]`, ""))
	for id, lane := range held {
		r.becomes(t, id, job.Confirmed)
		require.Equal(t, lane, r.job(t, id).Lane, id)
	}
	require.Equal(t, "single", r.entries(t)[0].Lane)
	require.Equal(t, 202, r.submitKind(t, "late", "mail", laneHeader, "slow").code)
}

func TestADjangoQueueWithoutALaneIsReported(t *testing.T) {
	t.Parallel()
	const queueHeader = "Workpull-Header-Django-Queue"
	set := map[string]string{}
	replace := withLanes(t, set, `{}`)
	p, r := ready(t, set)
	require.NotContains(t, r.submitKind(t, "early", "send", queueHeader, "mail").body, "warnings", "the Producer has no lanes")

	replace(`{"lanes": [{"name": "mails", "kinds": ["digest"]}]}`)
	r.logged(t, "lanes updated")
	require.NotContains(t, r.submitKind(t, "by-name", "send", queueHeader, "mails").body, "warnings")
	require.NotContains(t, r.submitKind(t, "by-kind", "digest", queueHeader, "daily").body, "warnings")
	require.Contains(t, r.submitKind(t, "typo", "send", queueHeader, "mail").body, `the Django queue \"mail\" are in the lane default`)
	require.Contains(t, r.call(t, "POST", "/v1/batch", `{"text":"x","header":{"django-queue":"bulk mail"}}`).body, `the Django queue \"bulk mail\"`)
	r.putEntry(t, "report", `{"every":"1h","header":{"django-queue":"reports"}}`)
	r.logged(t, "correct queue_name")
	reported := func() string {
		s, err := p.control.Inspect(t.Context())
		require.NoError(t, err)
		return s.UnknownQueues
	}
	require.Equal(t, `"bulk mail", "mail", "reports"`, reported())

	replace(`{"lanes": [{"name": "mails", "aliases": ["mail"]}, {"name": "default", "aliases": ["reports"]}]}`)
	r.until(t, "the stored tasks move", func(s Status) bool { return s.Lanes[0].Aliases != nil })
	require.Equal(t, `"bulk mail"`, reported())
}

func TestJobsAreCountedAndSelectedByKindAndLane(t *testing.T) {
	t.Parallel()
	set := embedded(t)
	set[podenv.MaxPending] = "3"
	withLanes(t, set, `{"lanes": [{"name": "import", "kinds": ["row", "sheet"]}]}`)
	_, r := ready(t, set)
	for i, kind := range []string{"row", "row", "sheet"} {
		require.Equal(t, 202, r.submitKind(t, "import-"+strconv.Itoa(i), kind).code)
	}
	full := r.submitKind(t, "more", "row")
	require.Equal(t, 429, full.code)
	require.Contains(t, full.problem(t).Error, "the lane import")
	require.Equal(t, 202, r.submitKind(t, "mail", `a "mail" <b>`).code, "another lane has room")
	require.Equal(t, 202, r.submitKind(t, "later", "row", "Workpull-Run-At", "1h").code)
	require.NoError(t, r.stop())

	_, r, admin := withAdmin(t, set)
	for selection, want := range map[string]job.Counts{
		"": {Waiting: 4, Scheduled: 1}, "kind=row": {Waiting: 2, Scheduled: 1}, "kind=row&state=scheduled": {Scheduled: 1},
		"lane=default": {Waiting: 1}, "kind=row&prefix=import": {Waiting: 2}, "kind=a+%22mail%22+%3Cb%3E": {Waiting: 1},
	} {
		require.Equal(t, want, r.count(t, selection), selection)
	}
	r.answers(t, 400, "GET", "/v1/count?reason=secret", "")
	require.Contains(t, r.answers(t, 400, "GET", "/v1/count?lane=imports", "").problem(t).Wanted, "import, default")
	require.Equal(t, []job.KindStatus{{Kind: "row", Counts: job.Counts{Waiting: 2, Scheduled: 1}}, {Kind: "sheet", Counts: job.Counts{Waiting: 1}}}, r.status(t).Lanes[0].Kinds)
	_, metrics := r.get(t, podenv.MetricsPath)
	require.Contains(t, metrics, `workpull_kind_jobs{kind="row",lane="import",state="waiting"} 2`)

	require.JSONEq(t, `{"changed":1}`, admin.answers(t, 200, "POST", "/v1/cancel?kind=sheet", "").body)
	require.JSONEq(t, `{"changed":3}`, admin.answers(t, 200, "POST", "/v1/cancel?lane=import", "").body)
	require.Equal(t, job.Counts{Waiting: 1}, r.count(t, ""))
}

func TestJobsThatWereStoredWithoutTheirKindsFindTheirLanes(t *testing.T) {
	t.Parallel()
	const jobs = 3000 // several pages
	set := embedded(t)
	queue := pebble.New(set[podenv.QueueDir])
	_, epoch, err := queue.Load(t.Context())
	require.NoError(t, err)
	var stores []workpull.StoreRequest
	for n := range jobs {
		value, err := proto.Marshal(&jobpb.Job{Body: []byte("x"), Header: map[string]string{"kind": []string{"ocr", "mail", ""}[n%3]}})
		require.NoError(t, err)
		payload, err := workpull.NewReliablePayload("type.googleapis.com/workpull.job.v1.Job", value)
		require.NoError(t, err)
		store, err := workpull.NewStoreRequest(strconv.Itoa(n), uint64(n+1), payload)
		require.NoError(t, err)
		stores = append(stores, store)
	}
	_, err = queue.Commit(t.Context(), epoch, workpull.NewWorkBatch(stores, nil, nil))
	require.NoError(t, err)
	require.NoError(t, queue.Close())

	withLanes(t, set, `{"lanes": [{"name": "pages", "kinds": ["ocr"]}], "pools": {"gpu": ["pages"], "cpu": []}}`)
	_, r := ready(t, set)
	r.until(t, "the jobs move without any worker", func(s Status) bool { return s.Lanes[0].Waiting == jobs/3 })
	var ran ranIn
	ran.start(t, set, "cpu-0")
	r.until(t, "the other jobs are done", func(s Status) bool { return s.Confirmed == 2*jobs/3 })
	require.Equal(t, job.Counts{Waiting: jobs / 3}, r.count(t, "kind=ocr"))
}

func TestAClientsPauseOfALaneOutlivesARestartAndAnApply(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		const lanes = `{"lanes": [{"name": "mails", "kinds": ["mail"], "paused": %t}]}`
		replace := withLanes(t, set, fmt.Sprintf(lanes, false))
		_, r := ready(t, set)
		require.Contains(t, r.answers(t, 404, "POST", "/v1/lanes/mials/pause", "").problem(t).Wanted, "mails")
		r.answers(t, 200, "POST", "/v1/lanes/mails/pause", "")
		r.submitKind(t, "held", "mail")
		require.NoError(t, r.stop())

		_, r = ready(t, set)
		new(ranIn).start(t, set, "one")
		r.submitKind(t, "free", "ocr")
		r.becomes(t, "free", job.Confirmed)
		require.Equal(t, job.LanePaused, r.job(t, "held").Detail)
		for _, byManifest := range []bool{true, false, true} {
			replace(fmt.Sprintf(lanes, byManifest))
			r.until(t, "the lane follows the manifest", func(s Status) bool {
				return s.Lanes[0].Paused && s.Lanes[0].PausedByClient && s.Lanes[0].PausedByManifest == byManifest
			})
		}
		require.Contains(t, r.answers(t, 409, "POST", "/v1/lanes/mails/resume", "").body, "spec.pausedLanes")
		require.Equal(t, job.LanePaused, r.job(t, "held").Detail)
		replace(fmt.Sprintf(lanes, false))
		r.becomes(t, "held", job.Confirmed)

		r.answers(t, 200, "POST", "/v1/lanes/default/pause", "")
		r.submitKind(t, "later", "ocr")
		require.Equal(t, job.LanePaused, r.job(t, "later").Detail)
		r.answers(t, 200, "POST", "/v1/lanes/default/resume", "")
		r.becomes(t, "later", job.Confirmed)
	})
}

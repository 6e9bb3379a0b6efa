package producer

import (
	"context"
	"crypto/rand"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

const roomResultBytes = 200_000

// returnNoise returns a result that cannot be compressed, unless the job's body is "plain".
func returnNoise(ctx context.Context, j *worker.Job) error {
	if string(j.Body) != "plain" {
		result := make([]byte, roomResultBytes)
		_, _ = rand.Read(result)
		worker.SetResult(ctx, result, "application/octet-stream")
	}
	return nil
}

// smallVolume returns the settings of a producer whose queue has a volume of 128 MiB, or a quarter of that in a short
// test. The results of the returned number of jobs do not fit into it.
func smallVolume(t *testing.T) (set map[string]string, jobs int) {
	size, jobs := 128<<20, 700
	if testing.Short() {
		size, jobs = size/4, jobs/4
	}
	set = embedded(t)
	set[podenv.RemotingPort], set[podenv.LinkPort] = free(t), free(t)
	set[podenv.EphemeralStorage], set[podenv.ResultRetention] = strconv.Itoa(size/9*10), "1h"
	return set, jobs
}

func (r *running) submitNumbered(t *testing.T, jobs int, options string) {
	t.Helper()
	var lines strings.Builder
	for n := range jobs {
		fmt.Fprintf(&lines, "{\"id\":\"%d\",\"text\":\"x\"%s}\n", n, options)
	}
	r.answers(t, 200, "POST", "/v1/batch", lines.String())
}

// wholeResults counts the outcomes of a tag that have their results. A check against the schema would take seconds.
func (r *running) wholeResults(t *testing.T, tag string) (n int) {
	t.Helper()
	jobs, err := client.New(r.base, client.Config{})
	require.NoError(t, err)
	for o, err := range jobs.Outcomes(t.Context(), tag) {
		if require.NoError(t, err); len(o.Body) == roomResultBytes {
			n++
		}
	}
	return n
}

func TestAFanOutThatCannotFitStopsOnlyItsOwnJobs(t *testing.T) {
	t.Parallel()
	set, jobs := smallVolume(t)
	_, r := ready(t, set)
	r.submitNumbered(t, jobs, `,"tag":"scan"`)
	r.answers(t, 200, "POST", "/v1/batch", `{"id":"join","text":"plain","after":"scan"}`)
	stop := workerPod(t, set, "one", returnNoise)
	s, _ := r.until(t, "the tag's jobs wait for room", func(s Status) bool {
		return s.Room.HeldJobs > 0 && s.Room.HeldJobs+int(s.Confirmed) == jobs
	})
	t.Logf("%d jobs are done: %+v", s.Confirmed, s.Room)
	require.Equal(t, "scan", s.Room.HeldTag)
	require.Greater(t, s.Room.Outcomes, s.Room.Size/3)
	require.Equal(t, job.NoRoom, r.job(t, strconv.Itoa(jobs-1)).Detail)

	r.answers(t, 200, "POST", "/v1/batch", `{"id":"other","text":"x"}
{"id":"member","text":"x","tag":"small"}
{"id":"small join","text":"plain","after":"small"}`)
	r.becomes(t, "other", job.Confirmed)
	r.becomes(t, "small%20join", job.Confirmed)
	require.Equal(t, job.AwaitsTag, r.job(t, "join").Detail)

	stop()
	require.NoError(t, r.stop())
	set[podenv.EphemeralStorage] = strconv.Itoa(4 * s.Room.Size)
	_, r = ready(t, set)
	workerPod(t, set, "two", returnNoise)
	r.becomes(t, "join", job.Confirmed)
	require.Equal(t, jobs, r.wholeResults(t, "scan"))
}

func TestSeveralFanOutsThatCannotFitLeaveRoomForOtherJobs(t *testing.T) {
	t.Parallel()
	set, _ := smallVolume(t)
	_, r := ready(t, set)
	size := r.status(t).Room.Size
	workerPod(t, set, "one", func(ctx context.Context, j *worker.Job) error {
		if string(j.Body) == "large" {
			result := make([]byte, size/80)
			_, _ = rand.Read(result)
			worker.SetResult(ctx, result, "application/octet-stream")
		}
		return nil
	})
	const members = 80
	for i := range 8 {
		tag := fmt.Sprint("scan", i)
		r.answers(t, 200, "POST", "/v1/batch", strings.Repeat(`{"text":"large","tag":"`+tag+`"}`+"\n", members)+`{"text":"join","after":"`+tag+`"}`)
		s, _ := r.until(t, "the tag's jobs wait for room", func(s Status) bool { return s.Room.HeldJobs+int(s.Confirmed) == (i+1)*members+i })
		t.Logf("%d jobs are done: %+v", s.Confirmed, s.Room)
		r.answers(t, 202, "POST", "/v1/jobs?id=after-"+tag, strings.Repeat("x", size/400))
		r.becomes(t, "after-"+tag, job.Confirmed)
	}
}

func TestAFanOutInMemoryKeepsItsResults(t *testing.T) {
	t.Parallel()
	const jobs = 175
	set := map[string]string{podenv.RemotingPort: free(t), podenv.LinkPort: free(t), podenv.ResultRetention: "1h", podenv.MemoryLimit: strconv.Itoa(128 << 20)}
	_, r := ready(t, set)
	r.submitNumbered(t, jobs, `,"tag":"scan"`)
	r.answers(t, 200, "POST", "/v1/batch", `{"id":"join","text":"plain","after":"scan"}
{"id":"other","text":"x"}`)
	workerPod(t, set, "one", returnNoise)
	r.becomes(t, "other", job.Confirmed)
	s, _ := r.until(t, "the tag's jobs wait for room", func(s Status) bool { return s.Room.HeldJobs+int(s.Confirmed) == jobs+1 })
	require.Positive(t, s.Room.HeldJobs)

	r.answers(t, 200, "POST", "/v1/cancel?tag=scan", "")
	r.becomes(t, "join", job.Confirmed)
	require.Equal(t, jobs-s.Room.HeldJobs, r.wholeResults(t, "scan"))
}

func TestDispatchPausesUntilResultsHaveRoom(t *testing.T) {
	t.Parallel()
	set, jobs := smallVolume(t)
	_, r := ready(t, set)
	r.submitNumbered(t, jobs, "")
	r.answers(t, 200, "POST", "/v1/batch", `{"id":"join","text":"plain","after":"none","runAt":"1h"}`)
	workerPod(t, set, "one", returnNoise)
	s, _ := r.until(t, "results wait for room", func(s Status) bool { return s.Room.DeferredResults > 0 && s.Unstored > 0 })
	t.Logf("%d jobs are done: %+v", s.Confirmed, s.Room)
	require.Greater(t, s.Room.Results, s.Room.Size/2)
	require.Equal(t, job.QueueStalled, r.job(t, strconv.Itoa(jobs-1)).Detail)
	for n := range s.Confirmed {
		require.Len(t, r.answers(t, 200, "GET", fmt.Sprintf("/v1/jobs/%d/result", n), "").body, roomResultBytes)
	}
	r.answers(t, 202, "POST", "/v1/jobs/join/redrive", "")
	r.becomes(t, "join", job.Confirmed)

	require.NoError(t, r.stop())
	set[podenv.ResultRetention] = "1ms" // so they have all expired
	_, r = ready(t, set)
	r.until(t, "all jobs are done", func(s Status) bool { return s.Waiting+s.InFlight == 0 })
}

package worker_test

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/producer"
)

// pullLoop plays a pull handler. Its agent runs in this process.
type pullLoop struct {
	t           *testing.T
	url         string
	environment map[string]string
	stop        func() error
}

func (f *farm) pull(concurrency string) pullLoop {
	f.t.Helper()
	port := free(f.t)
	environment, stop := f.agent(map[string]string{
		podenv.Handler: podenv.HandlerPull, podenv.PullPort: port, podenv.Concurrency: concurrency, podenv.DrainTimeout: "1h",
	})
	return pullLoop{t: f.t, url: "http://127.0.0.1:" + port + "/v1/", environment: environment, stop: stop}
}

// next asks until it gets a job.
func (l pullLoop) next() (header http.Header, body string) {
	l.t.Helper()
	await.Until(l.t, "the handler gets a job", func() error {
		response, err := http.Get(l.url + "next")
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return errors.New(response.Status)
		}
		text, err := io.ReadAll(response.Body)
		header, body = response.Header, string(text)
		return err
	})
	return header, body
}

func (l pullLoop) answer(job http.Header, verb, body string) {
	l.t.Helper()
	response, err := http.Post(l.url+"attempts/"+job.Get("Workpull-Token")+"/"+verb, "", strings.NewReader(body))
	require.NoError(l.t, err)
	require.NoError(l.t, response.Body.Close())
	require.Equal(l.t, http.StatusNoContent, response.StatusCode)
}

func TestPullHandlerChoosesItsOutcome(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.Backoff: "1h", podenv.BackoffMax: "1h"})
	l := f.pull("1")
	notReady(t, l.environment, "the handler does not ask for jobs at "+l.url+"next")
	for verb, want := range map[string]producer.JobStatus{
		"confirm":          {State: producer.Done, Attempt: 1},
		"reject":           {State: producer.Delayed, Attempt: 2, Reason: "why"},
		"reject?after=1h":  {State: producer.Delayed, Attempt: 1},
		"reject?dead=true": {State: producer.Dead, Attempt: 1, Reason: "why"},
	} {
		f.post(verb, "<html>\x00\xff")
		job, body := l.next()
		require.Equal(t, []string{"<html>\x00\xff", verb, "1", "text/plain", "64"},
			[]string{body, job.Get("Workpull-Id"), job.Get("Workpull-Attempt"), job.Get("Content-Type"), job.Get("Workpull-Header-Width")})
		l.answer(job, "heartbeat", "")
		l.answer(job, verb, "why")
		got := f.becomes(verb, want.State)
		require.Equal(t, want, producer.JobStatus{State: got.State, Attempt: got.Attempt, Reason: got.Reason}, verb)
	}

	await.True(t, "a job without a type is accepted", func() bool {
		request, err := http.NewRequest(http.MethodPost, f.intake+"/v1/jobs?id=untyped", strings.NewReader("<html>"))
		require.NoError(t, err)
		response, err := http.DefaultClient.Do(request)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		return response.StatusCode != http.StatusServiceUnavailable
	})
	job, _ := l.next()
	require.NotContains(t, job, "Content-Type")
	l.answer(job, "confirm", "")
}

func TestPullHandlerThatStopsAskingIsPaused(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	l := f.pull("2")
	for _, id := range []string{"before", "after"} {
		f.post(id, "")
		job, _ := l.next()
		l.answer(job, "confirm", "")
		f.becomes(id, producer.Done)
		if id == "before" { // no job is needed to notice the absence
			notReady(t, l.environment, "the handler does not ask for jobs")
			f.until("both slots are paused", func(s producer.Status) bool { return paused(s) == 2 })
		}
	}
}

func TestDrainReturnsTheJobsThatAPullHandlerHasNotTaken(t *testing.T) {
	parallel(t)
	f := newFarm(t, map[string]string{podenv.MaxAttempts: "1"})
	l := f.pull("2")
	f.post("taken", "")
	job, _ := l.next()
	f.post("untaken", "")
	// On a stalled machine, the job may come back before the drain.
	f.until("the other slot offers its job", func(s producer.Status) bool { return s.Running == 2 || paused(s) > 0 })
	stopped := make(chan error, 1)
	go func() { stopped <- l.stop() }()
	notReady(t, l.environment, podenv.Draining)

	response, err := http.Get(l.url + "next?wait=100ms")
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusNoContent, response.StatusCode)
	require.Equal(t, 1, f.becomes("untaken", producer.Waiting).Attempt)
	l.answer(job, "confirm", "")
	require.NoError(t, await.Value(t, "the agent ends", stopped))
	f.becomes("taken", producer.Done)
}

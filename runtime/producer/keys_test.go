package producer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

const uniqueKeyHeader = "Workpull-Unique-Key"

// eachQueue runs a test on each queue, with the ports for workers.
func eachQueue(t *testing.T, test func(t *testing.T, set map[string]string, durable bool)) {
	t.Parallel()
	for name, queue := range map[string]func(*testing.T) map[string]string{
		podenv.QueueMemory: func(*testing.T) map[string]string { return map[string]string{} }, podenv.QueueEmbedded: embedded, podenv.QueuePostgres: inPostgres,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			set := queue(t)
			set[podenv.RemotingPort], set[podenv.LinkPort] = free(t), free(t)
			test(t, set, name != podenv.QueueMemory)
		})
	}
}

func answerAs[T any](t *testing.T, a answered) (value T) {
	t.Helper()
	require.NoError(t, json.Unmarshal([]byte(a.body), &value), a.body)
	return value
}

// bodyHandler is a handler that follows a job's body: it fails, dies, waits for release, or returns the body as its result.
type bodyHandler struct {
	release chan error

	mu      sync.Mutex
	started []string
}

func newBodyHandler() *bodyHandler { return &bodyHandler{release: make(chan error)} }

func (s *bodyHandler) handle(ctx context.Context, j *worker.Job) error {
	s.mu.Lock()
	s.started = append(s.started, j.ID)
	s.mu.Unlock()
	switch string(j.Body) {
	case "fail":
		return errors.New("it failed")
	case "die":
		return worker.Dead(errors.New("it died"))
	case "wait":
		select {
		case err := <-s.release:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	worker.SetResult(ctx, j.Body, "text/plain")
	return nil
}

func (s *bodyHandler) ran() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]string(nil), s.started...)
}

func (r *running) submitKeyed(t *testing.T, id, body string, header ...string) job.Submitted {
	t.Helper()
	a := r.call(t, "POST", "/v1/jobs?id="+id, body, append(header, uniqueKeyHeader, "reindex")...)
	require.Equal(t, 202, a.code, a.body)
	return answerAs[job.Submitted](t, a)
}

func TestAJobReplacesTheWaitingOneWithItsKey(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		s := newBodyHandler()
		require.Empty(t, r.submitKeyed(t, "a", "x", "Workpull-Run-At", "1h").Replaced)
		require.Equal(t, "a", r.submitKeyed(t, "b", "wait").Replaced)
		r.becomes(t, "a", job.Dropped)
		require.Equal(t, job.Replaced, r.job(t, "a").Detail)
		require.Equal(t, "b", r.job(t, "a").ReplacedBy)
		require.Equal(t, job.Dropped, r.submitKeyed(t, "a", "x", "Workpull-Run-At", "1h").State, "a repeated request changes nothing")
		gone := r.answers(t, 410, "GET", "/v1/jobs/a/result", "")
		require.Contains(t, gone.problem(t).Error, `was replaced by the job "b"`)
		require.Equal(t, "b", answerAs[job.Info](t, gone).ReplacedBy)
		require.Equal(t, 409, r.call(t, "POST", "/v1/jobs?id=b", "wait", uniqueKeyHeader, "other").code)
		require.Equal(t, 400, r.call(t, "POST", "/v1/jobs", "x", uniqueKeyHeader, "periodic:sync").code, "only an entry makes its runs")

		workerPod(t, set, "one", s.handle)
		workerPod(t, set, "two", s.handle)
		r.becomes(t, "b", job.Running)
		require.Equal(t, job.Submitted{ID: "c", State: job.Waiting, Kept: "b"}, r.submitKeyed(t, "c", "x"), "a running job is not replaced")
		require.Equal(t, "c", r.submitKeyed(t, "d", "wait").Replaced)
		require.Equal(t, job.KeyRunning, r.job(t, "d").Detail)
		r.until(t, "the job counts as blocked", func(s Status) bool { return s.Waiting == 1 && s.Blocked == 1 })
		s.release <- nil
		r.becomes(t, "d", job.Running)

		r.submitKeyed(t, "e", "die")
		s.release <- errors.New("it failed")
		r.becomes(t, "e", job.Dead)
		r.becomes(t, "d", job.Dropped)
		require.Empty(t, r.submitKeyed(t, "f", "x", "Workpull-Run-At", "1h").Replaced, "a dead job frees its key")
		r.answers(t, 202, "POST", "/v1/jobs/f/redrive", "")
		r.becomes(t, "e", job.Dropped)
		require.Equal(t, "f", r.job(t, "e").ReplacedBy, "no redrive can undo the later job")
		require.Equal(t, []string{"b", "d", "e", "f"}, s.ran())
	})
}

func TestAReplacementKeepsThePlaceOfTheWaitingJob(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		s := newBodyHandler()
		answer := r.answers(t, 200, "POST", "/v1/batch", `{"id":"old","text":"1","uniqueKey":"k"}
{"id":"plain","text":"x"}
{"id":"new","text":"2","uniqueKey":"k"}`)
		require.Contains(t, strings.Split(answer.body, "\n")[2], `"replaced":"old"`)
		workerPod(t, set, "one", s.handle)
		r.becomes(t, "plain", job.Confirmed)
		require.Equal(t, []string{"new", "plain"}, s.ran())
	})
}

func TestAJobLeavesTheOtherWorkOfItsKey(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		s := newBodyHandler()
		r.submitKeyed(t, "mail", "x", kindHeader, "mail")
		answer := r.answers(t, 200, "POST", "/v1/batch", `{"id":"member","text":"x","uniqueKey":"reindex","tag":"t","runAt":"1h"}
{"id":"join","text":"x","after":"t"}`)
		require.Contains(t, strings.Split(answer.body, "\n")[0], `"kept":"mail"`)
		require.Equal(t, job.Submitted{ID: "edit", State: job.Waiting, Kept: "member"}, r.submitKeyed(t, "edit", "x"))
		require.Equal(t, job.AwaitsTag, r.job(t, "join").Detail)
		workerPod(t, set, "one", s.handle)
		r.becomes(t, "join", job.Confirmed)
		require.Equal(t, []string{"mail", "edit", "join"}, s.ran())
		require.Equal(t, []job.Outcome{{ID: "member", State: job.Dropped, Detail: job.Replaced, ReplacedBy: "edit"}}, r.outcomes(t, "t"))
	})
}

func TestAReplacementNeedsNoRoomInAFullLane(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		set[podenv.MaxPending] = "1"
		_, r := ready(t, set)
		r.submitKeyed(t, "a", "x")
		require.Equal(t, "a", r.submitKeyed(t, "b", "x").Replaced)
		for _, other := range [][]string{{uniqueKeyHeader, "other"}, {uniqueKeyHeader, "reindex", kindHeader, "mail"}, {uniqueKeyHeader, "reindex", "Workpull-Deadline", "1h"}} {
			require.Equal(t, 429, r.call(t, "POST", "/v1/jobs", "x", other...).code, other)
		}
		lines := strings.Split(r.call(t, "POST", "/v1/batch", `{"id":"plain","text":"x"}
{"id":"c","text":"x","uniqueKey":"reindex"}`).body, "\n")
		require.Contains(t, lines[0], `"status":429`)
		require.Contains(t, lines[1], `"replaced":"b"`)
		require.Equal(t, 429, r.call(t, "POST", "/v1/jobs", "x").code, "the lane is still full")
		r.dropsByCancel(t, "c")
		r.answers(t, 202, "POST", "/v1/jobs", "x")
	})
}

func TestAJobWithAKeyIsNotBufferedBehindARunningJob(t *testing.T) {
	eachQueue(t, func(t *testing.T, set map[string]string, _ bool) {
		_, r := ready(t, set)
		s := newBodyHandler()
		workerPod(t, set, "one", s.handle)
		for i := range 20 { // short jobs make the worker buffer
			r.answers(t, 200, "POST", fmt.Sprintf("/v1/jobs?id=short-%d&wait=30s", i), "x")
		}
		r.answers(t, 202, "POST", "/v1/jobs?id=long", "wait")
		r.becomes(t, "long", job.Running)
		r.submitKeyed(t, "old", "1")
		require.Equal(t, "old", r.submitKeyed(t, "new", "2").Replaced)
		s.release <- nil
		r.becomes(t, "new", job.Confirmed)
		require.NotContains(t, s.ran(), "old")
	})
}

func TestAKeyOutlastsARestart(t *testing.T) {
	eachDurableQueue(t, func(t *testing.T, set map[string]string) {
		set[podenv.RemotingPort], set[podenv.LinkPort] = free(t), free(t)
		_, r := ready(t, set)
		r.submitKeyed(t, "a", "x", "Workpull-Run-At", "1h")
		require.NoError(t, r.stop())
		_, r = ready(t, set)
		require.Equal(t, "reindex", r.job(t, "a").UniqueKey)
		require.Equal(t, "a", r.submitKeyed(t, "b", "y").Replaced)
	})
}

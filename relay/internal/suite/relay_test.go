package suite

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/relay/internal/relaytest"
)

func startRelay(t *testing.T, from source, producerURL string, flags ...string) *relaytest.Process {
	arguments, environment := from.command()
	relay := relaytest.StartRelayWith(t, environment, slices.Concat(arguments, []string{"--producer", producerURL}, flags)...)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the log of relay %d:\n%.2000s", relay.PID(), relay.Log)
		}
	})
	return relay
}

// terminate sends SIGTERM, and checks the exit code.
func terminate(t *testing.T, relay *relaytest.Process) {
	t.Helper()
	relay.RequireRunning(t)
	relay.Signal(syscall.SIGTERM)
	require.Zero(t, relay.Wait(t), relay.Log)
}

// numbered returns small messages whose bodies are their ids.
func numbered(prefix string, n int) []message {
	messages := make([]message, n)
	for i := range messages {
		id := fmt.Sprintf("%s-%d", prefix, i)
		messages[i] = message{id: id, body: []byte(id)}
	}
	return messages
}

// filler returns a body that is text, because not every source carries other bytes.
func filler(size int) []byte { return bytes.Repeat([]byte{'x'}, size) }

func idsOf(messages []message) (ids []string) {
	for _, m := range messages {
		ids = append(ids, m.id)
	}
	return ids
}

// awaitEmpty fails only if the relay makes no progress, because emptying a source can take long on a busy machine.
func awaitEmpty(t *testing.T, s source) {
	t.Helper()
	for left := s.left(); left > 0; {
		before := left
		await.True(t, fmt.Sprintf("the relay takes the last %d messages", left), func() bool {
			left = s.left()
			return left <= before*9/10
		})
	}
}

// awaitRuns waits until the messages, which have left their source, have run, and the producer has nothing more to run.
// It checks the body of each run, and that no other job has run.
func awaitRuns(t *testing.T, producer *relaytest.Producer, w *worker, messages []message) map[string][]run {
	t.Helper()
	await.Until(t, "the producer is idle", func() error {
		var s job.Status
		err := producer.Admin.Call(t.Context(), http.MethodGet, "/v1/status", &s)
		if err == nil && s.Waiting+s.InFlight+s.Delayed > 0 {
			err = fmt.Errorf("its status is %+v", s)
		}
		return err
	})
	runs := w.runs()
	for _, m := range messages {
		await.True(t, m.id+" runs", func() bool {
			if runs[m.id] != nil {
				return true
			}
			_, err := producer.Admin.Get(t.Context(), m.id)
			runs = w.runs()
			require.False(t, runs[m.id] == nil && httpapi.Refused(err, http.StatusNotFound), "%s is lost", m.id)
			return false
		})
		for _, r := range runs[m.id] {
			require.Equal(t, sha256.Sum256(m.body), r.digest, "the body of %s has changed", m.id)
		}
	}
	require.Equal(t, len(messages), len(runs), "jobs have run with ids that no message has")
	return runs
}

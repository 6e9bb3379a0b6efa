package main

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testchild"
)

// The real agent needs a minute to end an attempt, so a server stands in for it.
func TestPullExampleStopsAJobWhoseAttemptIsOver(t *testing.T) {
	t.Parallel()
	var asked, heartbeats atomic.Int32
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Method + " " + r.RequestURI {
		case "GET /v1/next":
			switch asked.Add(1) {
			case 1:
				panic(http.ErrAbortHandler) // as when the agent restarts
			case 2:
				w.WriteHeader(http.StatusNoContent)
			default:
				w.Header().Set("Workpull-Id", "a")
				w.Header().Set("Workpull-Attempt", "1")
				w.Header().Set("Workpull-Token", "7")
				_, _ = io.WriteString(w, `{"name":"Ann","seconds":86400}`)
			}
		case "POST /v1/attempts/7/heartbeat":
			if heartbeats.Add(1) == 1 {
				w.WriteHeader(http.StatusNoContent)
				return
			}
			w.WriteHeader(http.StatusGone)
		default:
			// A request to a proxy arrives here too, because its URI has the host.
			assert.Fail(t, "unexpected request", "%s %s", r.Method, r.RequestURI)
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	defer agent.Close()

	loop := exec.CommandContext(t.Context(), programs.Path(t, programs.Python), "-B", "-c",
		`import worker as w; w.logging.basicConfig(level="INFO"); w.HEARTBEAT_SECONDS = 0.01; w.run(w.next_job())`)
	var log bytes.Buffer
	loop.Dir, loop.Stderr = "../../examples/pull", &log
	loop.Env = append(os.Environ(), "WORKPULL_AGENT_URL="+agent.URL, "http_proxy="+agent.URL, "no_proxy=", "NO_PROXY=")
	testchild.EndWithParent(loop)
	ended := make(chan error, 1)
	go func() { ended <- loop.Run() }()

	err := await.Value(t, "the end of the job", ended)
	require.NoError(t, err, log.String())
	require.Contains(t, log.String(), "job a attempt 1 cancelled\n")
	require.EqualValues(t, 2, heartbeats.Load())
}

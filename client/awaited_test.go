package client_test

import (
	"bufio"
	"flag"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
)

var awaited = flag.Int("awaited", 0, "measure AsyncClient's submissions while it awaits this many results")

// The gateway answers no request for a result before the submissions have returned, so they cannot have waited for one.
// The script may open 1,024 files.
func TestAwaitedResultsDelayNoSubmission(t *testing.T) {
	t.Parallel()
	r, submitted := newRig(t, nil), make(chan struct{})
	g, release := newGateway(t, r.url), sync.OnceFunc(func() { close(submitted) })
	defer release()
	g.spoil(func(w http.ResponseWriter, r *http.Request, producer http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/result") {
			<-submitted
		}
		producer.ServeHTTP(w, r)
	})
	awaitResults(t, g.url, 1100, 0, func() {
		r.attach(t)
		release()
	})
	connections := map[string]bool{}
	for _, r := range g.seen() {
		connections[r.RemoteAddr] = true
	}
	require.LessOrEqual(t, len(connections), 196)
}

func TestMeasureSubmissionsBesideAwaitedResults(t *testing.T) {
	if *awaited == 0 {
		t.Skip("it runs with -awaited")
	}
	r := newRig(t, map[string]string{podenv.MaxPending: strconv.Itoa(*awaited + 1000)})
	awaitResults(t, r.url, *awaited, 15, func() { r.attach(t) })
}

// awaitResults runs a script that awaits results, and submits other jobs meanwhile for some seconds. Then it calls work.
func awaitResults(t *testing.T, url string, results, seconds int, work func()) {
	script := asyncScript(t, "testdata/awaited.py", url, strconv.Itoa(results), strconv.Itoa(seconds))
	out, err := script.StdoutPipe()
	require.NoError(t, err)
	script.Stderr = t.Output()
	require.NoError(t, script.Start())
	line, ended := make(chan string, 1), make(chan error, 1)
	go func() {
		text, _ := bufio.NewReader(out).ReadString('\n') // Wait tells why there is none
		line <- text
		ended <- script.Wait()
		close(ended)
	}()
	t.Cleanup(func() {
		_ = script.Process.Kill() // it may have ended
		_ = <-ended               //nolint:staticcheck // only the end matters
	})
	t.Log(strings.TrimSpace(await.Value(t, "the submissions return", line)))
	work()
	require.NoError(t, await.Value(t, "all results arrive", ended))
}

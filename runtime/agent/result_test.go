package agent

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

// The tests with a producer are in runtime/worker/result_test.go.

func TestResultIsDecodedWithinItsLimit(t *testing.T) {
	zip := func(text string) string {
		var zipped bytes.Buffer
		w := gzip.NewWriter(&zipped)
		_, _ = io.WriteString(w, text)
		require.NoError(t, w.Close())
		return zipped.String()
	}
	for _, c := range []struct {
		encoding, body string
		limit          int
		want           string // the type and the body, or the error
	}{
		{"", "123456", 4, "text/csv 12345"},
		{"identity", "a", 4, "text/csv a"},
		{"GZIP", zip("1234"), 4, "text/csv 1234"},
		{"gzip", zip(strings.Repeat("x", 100_000)), 4, "text/csv xxxxx"},
		{"gzip", "", 4, "text/csv "},
		{"gzip", zip("1234")[:20], 4, "decode gzip: unexpected EOF"},
		{"gzip", "this is plain text", 4, "decode gzip: gzip: invalid header"},
		{"gzip", "this is plain text", 0, " "},
		{"br", "a", 4, " a"},
	} {
		body := strings.NewReader(c.body)
		result, err := readResult(body, http.Header{"Content-Type": {"text/csv"}, "Content-Encoding": {c.encoding}}, c.limit, nil)
		if err != nil {
			require.EqualError(t, err, c.want)
			continue
		}
		require.Equal(t, c.want, result.ContentType+" "+string(result.Body))
		require.Zero(t, body.Len(), "the rest is drained")
	}
}

func TestStdoutThatStaysOpenIsTakenAndThenDiscarded(t *testing.T) {
	for _, text := range []string{"", "a", strings.Repeat("x", 1<<20)} {
		daemon, c, err := openStdout(1 << 20)
		require.NoError(t, err)
		_, err = daemon.WriteString(text)
		require.NoError(t, err)
		got, err := c.take()
		require.NoError(t, err)
		require.Len(t, got, len(text))
		_, err = daemon.Write(make([]byte, 1<<20)) // more than a pipe holds
		require.NoError(t, err)
		require.NoError(t, daemon.Close())
	}
}

func TestFirstWholeConfirmGivesTheResult(t *testing.T) {
	withLoop(t, 1, func(t *testing.T, l loop) {
		confirm := func(token string, body ...io.Reader) int {
			return l.call(http.MethodPost, "/v1/attempts/"+token+"/confirm", io.MultiReader(body...)).Code
		}
		got := workertest.Run(t.Context(), func(ctx context.Context, _ *worker.Job) error {
			token, outcome := l.take(ctx)
			require.Equal(t, http.StatusBadRequest, confirm(token, strings.NewReader("half"), iotest.ErrReader(io.ErrUnexpectedEOF)))
			require.Equal(t, http.StatusNoContent, confirm(token, strings.NewReader("first")))
			require.Equal(t, http.StatusGone, confirm(token, strings.NewReader("second")))
			return <-outcome
		}, worker.Job{})
		require.Equal(t, job.Result{Body: []byte("first")}, got.Result)

		ctx, cancel := context.WithCancel(t.Context())
		token, outcome := l.take(ctx)
		cancel()
		require.Equal(t, http.StatusGone, l.post(token, "heartbeat"))
		require.Equal(t, http.StatusGone, confirm(token, strings.NewReader("stopped")))
		require.ErrorIs(t, <-outcome, context.Canceled)
	})
}

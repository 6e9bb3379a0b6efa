package agent

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

// FuzzHandlerResponse checks that only a 2xx confirms a job, and that a reason is short and valid text.
func FuzzHandlerResponse(f *testing.F) {
	f.Add("HTTP/1.1 100 Continue\n\nHTTP/1.1 200 OK\nTransfer-Encoding: chunked\n\n2\r\nok\r\n0\r\n\r\n")
	f.Add("HTTP/1.1 429 \nRetry-After: 99999999999.5\n\nslow\n\xffdown")
	f.Add("HTTP/1.1 503 \nRetry-After: Sat, 31 Jan 2026 09:00:00 -0000\n\n")
	f.Add("HTTP/1.1 302 \nLocation: /a\n\n")
	f.Add("HTTP/1.1 422 \n\n<html><style>a</style><p>b&#0;</p>")
	f.Add("HTTP/1.1 200 \nX-Powered-By: PHP\n\nFatal error{\"error\":\"a\\n\"}")
	f.Fuzz(func(t *testing.T, text string) {
		response, err := newResponseReader(strings.NewReader(text)).next(nil) //nolint:bodyclose // it is closed below
		if err != nil {
			return
		}
		defer response.Body.Close()
		p := offline(&settings{Path: "/", FailOn: failOn{Field: "error"}})
		returned := false
		workertest.Run(t.Context(), func(ctx context.Context, job *worker.Job) error {
			err = p.outcomeOf(ctx, job, response)
			returned = true
			return err
		}, worker.Job{}, workertest.WithResultLimit(16))
		require.True(t, returned, "a panic")
		if err != nil {
			requireReason(t, err)
		} else {
			require.Equal(t, 2, response.StatusCode/100)
		}
	})
}

// FuzzPullAnswer checks that a rejection never confirms, and that a result is bounded even if it is compressed.
func FuzzPullAnswer(f *testing.F) {
	const limit = 16
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, err := packer.Write(make([]byte, 64<<10))
	require.NoError(f, errors.Join(err, packer.Close()))
	f.Add("confirm", "", "gzip", packed.Bytes())
	f.Add("reject", "after=1.5&dead=false", "", []byte("no\r\nway"))
	api := pullAPI{&exchange{attempts: map[string]*attempt{"token": {resultLimit: limit}}}}
	f.Fuzz(func(t *testing.T, verb, query, encoding string, body []byte) {
		r := &http.Request{URL: &url.URL{RawQuery: query}, Header: http.Header{"Content-Encoding": {encoding}}, Body: io.NopCloser(bytes.NewReader(body))}
		refused, given := api.readAnswer(r, "token", verb)
		require.LessOrEqual(t, len(given.result.Body), limit+1)
		if refused == nil && verb == "reject" {
			requireReason(t, given.outcome)
		}
	})
}

func requireReason(t *testing.T, err error) {
	t.Helper()
	require.Error(t, err)
	require.True(t, utf8.ValidString(err.Error()) && !strings.ContainsAny(err.Error(), "\r\x00"), "%q", err)
	require.LessOrEqual(t, len(err.Error()), 2*maxReasonBytes)
}

// FuzzEnvironment checks that an agent or a worker takes any value of a variable, or names a setting in its refusal.
func FuzzEnvironment(f *testing.F) {
	for _, s := range append(node.Describe(new(settings)), node.Describe(new(worker.Settings))...) {
		f.Add(s.Name, " 1\r\n")
	}
	f.Fuzz(func(t *testing.T, name, value string) {
		environment := map[string]string{podenv.Producer: "jobs", podenv.ProducerHost: "jobs"}
		environment[name] = value
		for _, into := range []any{new(settings), new(worker.Settings)} {
			if err := node.Parse(into, environment); err != nil {
				require.ErrorAs(t, err, new(*node.SettingError))
			}
		}
	})
}

package relay_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// sourceFunc is a source with nothing to close.
type sourceFunc func(context.Context, *relay.Producer) error

func (f sourceFunc) Run(ctx context.Context, to *relay.Producer) error { return f(ctx, to) }
func (sourceFunc) Count(context.Context) (relay.Counts, error)         { return relay.Counts{}, nil }
func (sourceFunc) Close(context.Context) error                         { return nil }

// submit runs a relay for one call of Submit.
func submit(t *testing.T, producerURL string, messages ...relay.Message) (outcomes []relay.Outcome, err error) {
	t.Helper()
	ctx, cancel := context.WithCancel(await.Context(t))
	defer cancel()
	var log relaytest.Log
	require.NoError(t, relay.Run(ctx, sourceFunc(func(ctx context.Context, to *relay.Producer) error {
		defer cancel()
		outcomes, err = to.Submit(ctx, messages)
		return nil
	}), relay.Address{URL: producerURL}, nil, log.Logger()))
	require.Len(t, outcomes, len(messages), log.String())
	return outcomes, err
}

func serve(t *testing.T, handler http.HandlerFunc) (url string) {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}

func answer(status int, contentType, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", contentType)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

func proxyTo(t *testing.T, producer *relaytest.Producer) http.Handler {
	t.Helper()
	target, err := url.Parse(producer.URL)
	require.NoError(t, err)
	return httputil.NewSingleHostReverseProxy(target)
}

func TestSubmit(t *testing.T) {
	t.Parallel()
	producer := relaytest.NewProducer(t)
	forward := proxyTo(t, producer)

	const page = "<html><body>Sorry</body></html>"
	for name, batches := range map[string]http.HandlerFunc{
		"400":                    answer(400, "text/html", page),
		"403":                    answer(403, "text/html", page),
		"429":                    answer(429, "text/html", page),
		"502":                    answer(502, "text/html", page),
		"a redirect":             http.RedirectHandler("/login", http.StatusFound).ServeHTTP,
		"a page":                 answer(200, "text/html", page),
		"no lines":               answer(200, "application/x-ndjson", ""),
		"the lines of other ids": answer(200, "application/x-ndjson", `{"line":1,"status":202,"id":"other","state":"waiting"}`+"\n{}\n"),
		"a broken connection":    func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"the producer's refusal of the whole batch": func(w http.ResponseWriter, r *http.Request) {
			r.Header.Set("Workpull-Header-Added", "by the proxy")
			forward.ServeHTTP(w, r)
		},
	} {
		t.Run("a message is kept if a proxy answers with "+name, func(t *testing.T) {
			outcomes, err := submit(t, serve(t, relaytest.Divert(batches, forward)), relay.Message{ID: "kept"})
			require.Error(t, err)
			assert.NotErrorIs(t, err, relay.ErrFull)
			assert.Equal(t, []relay.Outcome{{Verdict: relay.Keep}}, outcomes)
		})
	}

	t.Run("a proxy's limit sets aside only a message that exceeds it alone", func(t *testing.T) {
		var requests atomic.Int32
		proxy := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if requests.Add(1); r.ContentLength > 8<<10 {
				answer(413, "text/html", page)(w, r)
			} else {
				forward.ServeHTTP(w, r)
			}
		})
		messages := make([]relay.Message, 300)
		for i := range messages {
			messages[i].ID = fmt.Sprint("limited-", i)
		}
		messages[77].Body = make([]byte, 8<<10)
		outcomes, err := submit(t, proxy, messages...)
		require.NoError(t, err)
		assert.Contains(t, outcomes[77].Reason, "413")
		for i, o := range outcomes {
			assert.Equal(t, map[bool]relay.Verdict{false: relay.Remove, true: relay.SetAside}[i == 77], o.Verdict, i)
		}
		assert.Less(t, requests.Load(), int32(25))
	})

	t.Run("a message is kept if the producer has returned with a memory queue", func(t *testing.T) {
		forgetful := proxyTo(t, relaytest.NewProducer(t, "--queue=memory"))
		outcomes, err := submit(t, serve(t, relaytest.Divert(forgetful.ServeHTTP, forward)), relay.Message{ID: "precious"})
		require.ErrorContains(t, err, "queue is in memory")
		assert.Equal(t, []relay.Outcome{{Verdict: relay.Keep}}, outcomes)
	})

	t.Run("each of a thousand invalid messages gets its own reason", func(t *testing.T) {
		messages := make([]relay.Message, 1000)
		for i := range messages {
			messages[i] = relay.Message{ID: fmt.Sprint("invalid-", i), Options: map[string]string{"priority": fmt.Sprint("p", i)}}
		}
		outcomes, err := submit(t, producer.URL, messages...)
		require.NoError(t, err)
		for i, o := range outcomes {
			require.Contains(t, o.Reason, fmt.Sprintf(`"p%d"`, i))
		}
	})
}

func TestNoMessageIsTakenForAServerThatIsNoProducer(t *testing.T) {
	t.Parallel()
	for name, handler := range map[string]http.HandlerFunc{
		"a page":     answer(200, "text/html", "<html>Welcome</html>"),
		"other JSON": answer(200, "application/json", `{"status":"ok"}`),
		"403":        answer(403, "text/plain", "forbidden"),
		"404":        http.NotFound,
	} {
		t.Run(name, func(t *testing.T) {
			var log relaytest.Log
			relaytest.Run(t, sourceFunc(func(context.Context, *relay.Producer) error {
				t.Error("the source was started")
				return io.EOF
			}), relay.Address{URL: serve(t, handler)}, &log)
			log.Await(t, "a server that is no producer")
		})
	}
}

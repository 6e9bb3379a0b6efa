package client_test

import (
	"bytes"
	"encoding/json"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// gateway is a reverse proxy between a client and a producer. It records requests, and can spoil them.
type gateway struct {
	url string

	mu       sync.Mutex
	faults   []fault
	requests []request
}

// fault serves one request in place of the producer.
type fault func(w http.ResponseWriter, r *http.Request, producer http.Handler)

// request is one that has reached a gateway.
type request struct {
	*http.Request
	at  time.Time
	ids []string // of the submitted jobs
}

// newGateway serves a producer under the test's name. So each test has its own client.
func newGateway(t *testing.T, producer string) *gateway {
	to, err := url.Parse(producer)
	require.NoError(t, err)
	proxy, g := httputil.NewSingleHostReverseProxy(to), new(gateway)
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	server := httptest.NewServer(http.StripPrefix("/"+t.Name(), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.record(r)(w, r, proxy)
	})))
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	g.url = server.URL + "/" + t.Name() + "/"
	return g
}

// record returns the request's fault.
func (g *gateway) record(r *http.Request) fault {
	body, _ := io.ReadAll(r.Body) // the producer notices a part
	r.Body = io.NopCloser(bytes.NewReader(body))
	seen := request{r, time.Now(), r.URL.Query()["id"]}
	if r.URL.Path == "/v1/batch" {
		for text := range bytes.Lines(body) {
			var line struct{ ID string }
			_ = json.Unmarshal(text, &line) // the producer notices a bad line
			seen.ids = append(seen.ids, line.ID)
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.requests = append(g.requests, seen); len(g.faults) == 0 {
		return pass
	}
	return g.faults[min(len(g.requests), len(g.faults))-1]
}

// spoil gives each of the next requests a fault, and all later ones the last. It forgets earlier requests.
func (g *gateway) spoil(faults ...fault) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.faults, g.requests = faults, nil
}

func (g *gateway) seen() []request {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.requests
}

// submitted returns the ids of each request.
func (g *gateway) submitted() (ids [][]string) {
	for _, r := range g.seen() {
		ids = append(ids, r.ids)
	}
	return ids
}

func pass(w http.ResponseWriter, r *http.Request, producer http.Handler) { producer.ServeHTTP(w, r) }

func silence(_ http.ResponseWriter, r *http.Request, _ http.Handler) { <-r.Context().Done() }

// loseAnswer closes the connection when the producer has done the work.
func loseAnswer(_ http.ResponseWriter, r *http.Request, producer http.Handler) {
	producer.ServeHTTP(httptest.NewRecorder(), r)
	panic(http.ErrAbortHandler)
}

// cutAnswer closes the connection in the middle of the body.
func cutAnswer(w http.ResponseWriter, r *http.Request, producer http.Handler) {
	whole := httptest.NewRecorder()
	producer.ServeHTTP(whole, r)
	maps.Copy(w.Header(), whole.Header())
	w.Header().Set("Content-Length", strconv.Itoa(whole.Body.Len()))
	w.WriteHeader(whole.Code)
	_, _ = w.Write(whole.Body.Next(whole.Body.Len() / 2))
}

// reply answers by itself. The headers are pairs of a name and a value.
func reply(status int, body string, headers ...string) fault {
	return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		for i := 0; i < len(headers); i += 2 {
			w.Header().Set(headers[i], headers[i+1])
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

func batchReply(status int, lines ...string) fault {
	return reply(status, strings.Join(lines, "\n")+"\n", "Content-Type", "application/x-ndjson")
}

// after passes a request on when something is done.
func after(do func()) fault {
	return func(w http.ResponseWriter, r *http.Request, producer http.Handler) {
		do()
		producer.ServeHTTP(w, r)
	}
}

package suite

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// markHeader tells a second job from a second run of one job. The tap gives each request a new value, and a job keeps
// that of the request which has created it. So two runs belong to one job exactly if their ids and marks are equal.
const markHeader = "Traceparent"

// moment is a point in the life of a batch.
type moment string

const (
	sent    moment = "a batch is on its way"
	stored  moment = "a job is stored, and its message is not yet removed"
	refused moment = "the backlog is full"
)

// tap is a proxy between relays and a producer. It marks each request, and can hold a batch at a moment.
type tap struct {
	t        *testing.T
	producer *relaytest.Producer
	client   http.Transport
	requests atomic.Int64

	mu       sync.Mutex
	accepted map[string]int // how often the producer has accepted each id, as a new or a known one
	wanted   moment
	caught   chan *held
}

// held is a batch that the tap has stopped. It stays so until release or drop, or until its relay ends.
type held struct {
	relay *tapped
	id    string // of a job that the batch has stored
	pass  chan bool
}

func (h *held) release() { h.pass <- true }

// drop breaks the relay's connection.
func (h *held) drop() { h.pass <- false }

// tapped is a relay with a port of its own at the tap.
type tapped struct {
	*relaytest.Process
	port *httptest.Server
}

func newTap(t *testing.T, producer *relaytest.Producer) *tap {
	return &tap{t: t, producer: producer, accepted: map[string]int{}, caught: make(chan *held, 1)}
}

func (p *tap) startRelay(from source) *tapped {
	relay := new(tapped)
	relay.port = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !p.forward(w, r, relay) {
			panic(http.ErrAbortHandler)
		}
	}))
	p.t.Cleanup(relay.port.Close)
	relay.Process = startRelay(p.t, from, relay.port.URL)
	return relay
}

// kill returns when the relay has ended, and the tap has no request of it.
func (r *tapped) kill(t *testing.T) {
	r.RequireRunning(t)
	r.Kill()
	r.port.Close()
}

// catch calls cause, and holds the first batch that then reaches a moment.
func (p *tap) catch(m moment, cause func()) *held {
	p.mu.Lock()
	p.wanted = m
	p.mu.Unlock()
	cause()
	return await.Value(p.t, string(m), p.caught)
}

func (p *tap) timesAccepted(id string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.accepted[id]
}

// forward reports whether it has answered the relay.
func (p *tap) forward(w http.ResponseWriter, r *http.Request, from *tapped) bool {
	body, err := io.ReadAll(r.Body)
	if err != nil || len(body) > 0 && !p.reach(r.Context(), sent, from, "") {
		return false
	}
	request, err := http.NewRequestWithContext(r.Context(), r.Method, p.producer.URL+r.RequestURI, bytes.NewReader(body))
	if err != nil {
		return false
	}
	request.Header = r.Header.Clone()
	request.Header.Set(markHeader, fmt.Sprintf("00-%032x-0000000000000001-00", p.requests.Add(1)))
	response, err := p.client.RoundTrip(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil {
		return false
	}
	if id := p.record(body); id != "" && !p.reach(r.Context(), stored, from, id) {
		return false
	}
	if response.StatusCode == http.StatusTooManyRequests && !p.reach(r.Context(), refused, from, "") {
		return false
	}
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	_, err = w.Write(body)
	return err == nil
}

// record counts the accepted lines of a batch's answer. It returns the id of a new job, if there is one.
func (p *tap) record(answer []byte) (created string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for text := range bytes.Lines(answer) {
		var line struct {
			ID     string
			Status int
			Known  bool
		}
		if json.Unmarshal(text, &line) != nil || line.Status != http.StatusOK && line.Status != http.StatusAccepted {
			continue
		}
		if p.accepted[line.ID]++; !line.Known {
			created = line.ID
		}
	}
	return created
}

// reach holds a batch if the test waits for this moment. It reports whether the batch goes on.
func (p *tap) reach(ctx context.Context, m moment, from *tapped, id string) bool {
	p.mu.Lock()
	wanted := p.wanted == m
	if wanted {
		p.wanted = ""
	}
	p.mu.Unlock()
	if !wanted {
		return true
	}
	h := &held{relay: from, id: id, pass: make(chan bool, 1)}
	p.caught <- h
	select {
	case pass := <-h.pass:
		return pass
	case <-ctx.Done():
		return false
	}
}

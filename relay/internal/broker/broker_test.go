package broker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

// memoryQueue is a Queue whose failures a test decides. Like RabbitMQ, it delivers as soon as its limit allows,
// and a new limit counts only the messages that it delivers afterwards.
type memoryQueue struct {
	sync.Mutex
	waiting     []relay.Message
	arrived     []*Delivery[*receipt]
	limit, held int
	counted     *int // the held messages that the present limit counts
	mostHeld    int
	deliveries  int
	setAside    map[string]string // the reasons, by id
	settleErr   error
	forgetful   bool // it forgets the next removal, and delivers that message again
}

type receipt struct {
	settled bool
	counted *int
}

func (r *receipt) Held() bool { return !r.settled }

func (q *memoryQueue) deliver() {
	for ; *q.counted < q.limit && len(q.waiting) > 0; q.waiting = q.waiting[1:] {
		q.arrived = append(q.arrived, &Delivery[*receipt]{Message: q.waiting[0], Repeated: true, Receipt: &receipt{counted: q.counted}})
		*q.counted++
		q.held, q.deliveries, q.mostHeld = q.held+1, q.deliveries+1, max(q.mostHeld, q.held+1)
	}
}

func (q *memoryQueue) Receive(ctx context.Context) (batch []*Delivery[*receipt], _ error) {
	q.Lock()
	q.deliver()
	batch, q.arrived = q.arrived, nil
	q.Unlock()
	if len(batch) == 0 {
		return nil, sleep.For(ctx, 5*time.Millisecond)
	}
	return batch, nil
}

func (q *memoryQueue) Limit(messages int) {
	q.Lock()
	defer q.Unlock()
	if messages != q.limit {
		q.limit, q.counted = messages, new(0)
	}
	q.deliver()
}

func (q *memoryQueue) Settle(_ context.Context, batch []*Delivery[*receipt]) error {
	q.Lock()
	defer q.Unlock()
	for _, d := range batch {
		switch {
		case d.undecided():
			continue
		case q.settleErr != nil:
			return q.settleErr
		case d.Outcome.Verdict == relay.SetAside:
			q.setAside[d.Message.ID] = d.Outcome.Reason
		case q.forgetful:
			q.forgetful, q.waiting = false, append(q.waiting, d.Message)
		}
		d.Receipt.settled, q.held = true, q.held-1
		*d.Receipt.counted--
	}
	q.deliver()
	return nil
}

func (*memoryQueue) Count(context.Context) (relay.Counts, error) { return relay.Counts{}, nil }
func (*memoryQueue) Close(context.Context) error                 { return nil }
func (*memoryQueue) Identity() (string, string, error)           { return "mails", "", nil }
func (*memoryQueue) Late() error                                 { return errors.New("late") }

func (q *memoryQueue) awaitEmpty(t *testing.T) {
	await.True(t, "the queue is empty", func() bool {
		q.Lock()
		defer q.Unlock()
		return q.held+len(q.waiting) == 0
	})
}

func newQueue(messages ...relay.Message) *memoryQueue {
	return &memoryQueue{waiting: messages, limit: 1, counted: new(0), setAside: map[string]string{}}
}

func numbered(count int) (messages []relay.Message) {
	for i := range count {
		messages = append(messages, relay.Message{ID: fmt.Sprint(i), Body: []byte("body")})
	}
	return messages
}

// run relays a queue. Admit is called with the number of lines of each batch, which gets 429 unless it returns true.
func run(t *testing.T, q *memoryQueue, producer *relaytest.Producer, admit func(lines int) bool) *relaytest.Log {
	target, err := url.Parse(producer.URL)
	require.NoError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewServer(relaytest.Divert(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the producer refuses an incomplete line
		if r.Body = io.NopCloser(bytes.NewReader(body)); admit(bytes.Count(body, []byte("\n"))) {
			proxy.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprint(w, `{"error":"the backlog is full"}`)
	}, proxy))
	t.Cleanup(server.Close)
	log := new(relaytest.Log)
	relaytest.Run(t, New(q, log.Logger()), relay.Address{URL: server.URL}, log)
	return log
}

func TestTheLoop(t *testing.T) {
	producer := relaytest.NewProducer(t, "--max-pending=10000")
	var submitted atomic.Int64
	admitAll := func(lines int) bool {
		submitted.Add(int64(lines))
		return true
	}

	t.Run("it holds one message for a full producer", func(t *testing.T) {
		q := newQueue(numbered(10)...)
		var attempts atomic.Int64
		run(t, q, producer, func(int) bool {
			q.Lock()
			defer q.Unlock()
			return attempts.Add(1) > 5 || !assert.Equal(t, 1, q.deliveries)
		})
		q.awaitEmpty(t)
		assert.Equal(t, 10, q.deliveries)
	})

	t.Run("messages do not pile up when room comes in bursts", func(t *testing.T) {
		q := newQueue(numbered(1200)...)
		var room atomic.Int64
		room.Store(100)
		run(t, q, producer, func(lines int) bool {
			fits := room.Add(int64(-lines)) >= 0
			if !fits {
				room.Store(30)
			}
			return fits
		})
		q.awaitEmpty(t)
		assert.Len(t, producer.IDs(t), 1200)
		assert.LessOrEqual(t, q.mostHeld, 2*256, "the first burst allows a window of 256")
	})

	t.Run("a refused message is set aside, and one without an id gets its own", func(t *testing.T) {
		before := len(producer.IDs(t))
		q := newQueue(
			relay.Message{ID: "flawed", Flaw: errors.New("too large")}, relay.Message{ID: "urgent", Options: map[string]string{"priority": "urgent"}},
			relay.Message{Body: []byte("same")}, relay.Message{Body: []byte("same")})
		log := run(t, q, producer, admitAll)
		q.awaitEmpty(t)
		assert.Equal(t, "too large", q.setAside["flawed"])
		assert.Contains(t, q.setAside["urgent"], "priority")
		assert.Len(t, producer.IDs(t), before+2)
		assert.Equal(t, 2, log.Count("a message is set aside"))
		assert.Equal(t, 1, log.Count("has no id"))
	})

	t.Run("a removal that fails or is forgotten causes no second submission", func(t *testing.T) {
		submitted.Store(0)
		q := newQueue(relay.Message{ID: "once", Body: []byte("body")})
		q.settleErr, q.forgetful = errors.New("the broker is away"), true
		run(t, q, producer, admitAll).Await(t, "the broker is away")
		q.Lock()
		q.settleErr = nil
		q.Unlock()
		q.awaitEmpty(t)
		assert.Equal(t, 2, q.deliveries)
		assert.EqualValues(t, 1, submitted.Load())
	})
}

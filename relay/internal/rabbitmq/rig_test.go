package rabbitmq

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/rabbittest"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

const (
	mails, aside = "mails", "mails" + SetAsideSuffix
	// largest is the size above which the relays of these tests stream a body.
	largest = 1 << 20

	working = "the relay is working"
	failing = "cannot relay messages"
)

var versions = map[string]rabbittest.Version{"3": rabbittest.V3, "4": rabbittest.V4}

func TestMain(m *testing.M) {
	defer rabbittest.RemoveShared()
	m.Run()
}

// rig is a virtual host, and a producer.
type rig struct {
	*testing.T
	server   *rabbittest.Server
	host     *rabbittest.VirtualHost
	channel  *amqp.Channel
	producer *relaytest.Producer
	folder   string // has the file "url", which the relays read
}

func newRig(t *testing.T, server *rabbittest.Server) *rig {
	r := &rig{T: t, server: server, host: server.VirtualHost(t), folder: t.TempDir()}
	r.useURL(r.host.URL)
	r.connect()
	return r
}

// eachVersion runs a test with each shared server.
func eachVersion(t *testing.T, test func(*rig)) {
	t.Parallel()
	for name, version := range versions {
		t.Run(name, func(t *testing.T) { test(newRig(t, rabbittest.Shared(t, version))) })
	}
}

// eachQueue runs a test with a classic queue and a quorum queue in each shared server.
func eachQueue(t *testing.T, arguments amqp.Table, test func(*rig)) {
	eachVersion(t, func(r *rig) {
		for _, kind := range []string{"classic", "quorum"} {
			r.Run(kind, func(t *testing.T) {
				r := newRig(t, r.server)
				r.declare(mails, kind, arguments)
				test(r)
			})
		}
	})
}

func (r *rig) useURL(url string) { relaytest.Replace(r, r.folder, "url", url) }

func (r *rig) connect() {
	connection, err := amqp.DialConfig(r.host.URL, amqp.Config{FrameSize: amqp.FrameSizeUnlimited})
	require.NoError(r, err)
	r.Cleanup(func() { _ = connection.CloseDeadline(time.Now().Add(time.Second)) }) // its server may be gone
	r.channel, err = connection.Channel()
	require.NoError(r, err)
	require.NoError(r, r.channel.Confirm(false))
}

func (r *rig) declare(queue, kind string, arguments amqp.Table) {
	all := amqp.Table{"x-queue-type": kind}
	maps.Copy(all, arguments)
	_, err := r.channel.QueueDeclare(queue, true, false, false, false, all)
	require.NoError(r, err)
}

func (r *rig) delete(queue string) {
	_, err := r.channel.QueueDelete(queue, false, false, false)
	require.NoError(r, err)
}

func (r *rig) publish(messages ...amqp.Publishing) { r.publishTo("", mails, messages...) }

// publishTo returns when the broker has stored the messages.
func (r *rig) publishTo(exchange, key string, messages ...amqp.Publishing) {
	var confirmations []*amqp.DeferredConfirmation
	for _, m := range messages {
		m.DeliveryMode = amqp.Persistent
		confirmation, err := r.channel.PublishWithDeferredConfirm(exchange, key, false, false, m)
		require.NoError(r, err)
		confirmations = append(confirmations, confirmation)
	}
	for _, confirmation := range confirmations {
		stored, err := confirmation.WaitContext(await.Context(r))
		require.True(r, stored, err)
	}
}

func good(id string) amqp.Publishing { return amqp.Publishing{MessageId: id, Body: []byte(id)} }

func bad(id string) amqp.Publishing {
	return amqp.Publishing{MessageId: id, Body: []byte(id), Headers: amqp.Table{"Workpull-Priority": "urgent"}}
}

func numbered(prefix string, count int) (messages []amqp.Publishing) {
	for i := range count {
		messages = append(messages, good(fmt.Sprint(prefix, i)))
	}
	return messages
}

// take removes the next message of a queue.
func (r *rig) take(queue string) (d amqp.Delivery) {
	await.True(r, "the queue "+queue+" has a message", func() bool {
		var found bool
		var err error
		d, found, err = r.channel.Get(queue, true)
		require.NoError(r, err)
		return found
	})
	return d
}

// awaitMessages waits until a queue has so many messages, including the unacknowledged ones.
func (r *rig) awaitMessages(queue string, wanted int) {
	r.Helper()
	await.Until(r, fmt.Sprintf("the queue %s has %d messages", queue, wanted), func() error {
		if n := r.host.Messages(r, queue); n != wanted {
			return fmt.Errorf("it has %d", n)
		}
		return nil
	})
}

func (r *rig) awaitNoConsumer() {
	await.True(r, "the broker has noticed the relay's end", func() bool {
		q, err := r.channel.QueueDeclarePassive(mails, false, false, false, false, nil)
		require.NoError(r, err)
		return q.Consumers == 0
	})
}

func (r *rig) startProducer(flags ...string) { r.producer = relaytest.NewProducer(r, flags...) }

// startFullProducer starts a producer whose only room is taken by the job "first", until a worker starts.
func (r *rig) startFullProducer() {
	r.startProducer("--max-pending=1")
	source := http.Header{joboption.SourceHeader: {joboption.SourceAt(mails, "rabbitmq "+r.host.Name)}} // each source has its own room
	client := httpapi.Client{URL: r.producer.URL, Transport: httpapi.NewTransport(nil), Header: source}
	answer, err := client.Send(r.Context(), http.MethodPost, "/v1/batch", []byte(`{"id":"first","text":"first"}`))
	require.NoError(r, err)
	require.NoError(r, answer.Err())
}

// proxy returns the URL of a proxy before the producer, which leaves the batches to a function.
func (r *rig) proxy(batch func(w http.ResponseWriter, request *http.Request, producer http.Handler)) string {
	target, err := url.Parse(r.producer.URL)
	require.NoError(r, err)
	producer := httputil.NewSingleHostReverseProxy(target)
	server := httptest.NewServer(relaytest.Divert(func(w http.ResponseWriter, request *http.Request) { batch(w, request, producer) }, producer))
	r.Cleanup(server.Close)
	return server.URL
}

// running is a relay in the test's process.
type running struct {
	*relaytest.Log
	health *relaytest.Health
	stop   func()
}

func (r *rig) startRelay() *running { return r.startRelayTo("") }

// startRelayTo starts a relay that submits to a URL, or to the producer if that is empty. It starts a producer if there is none.
func (r *rig) startRelayTo(url string) *running {
	if r.producer == nil {
		r.startProducer()
	}
	log, health, folder := new(relaytest.Log), relaytest.NewHealth(r), r.folder
	source := New(Config{Queue: mails, LargestMessage: largest, Logger: log.Logger(), Address: func() (*Address, error) {
		text, err := os.ReadFile(filepath.Join(folder, "url"))
		if err != nil {
			return nil, err
		}
		return ParseAddress(string(text))
	}})
	listener, err := net.Listen("tcp", health.Address)
	require.NoError(r, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended, to := make(chan error, 1), relay.Address{URL: cmp.Or(url, r.producer.URL)}
	go func() {
		ended <- relay.Run(ctx, source, to, listener, log.Logger())
		close(ended)
	}()
	stop := func() {
		cancel()
		assert.NoError(r, await.Value(r, "the relay ends", ended))
	}
	r.Cleanup(func() {
		if stop(); r.Failed() {
			r.Logf("the relay's log:\n%s", log)
		}
	})
	return &running{log, health, stop}
}

// worker counts how often it has run each body.
type worker struct {
	mu   sync.Mutex
	runs map[string]int
}

func (r *rig) startWorker() *worker {
	w := &worker{runs: map[string]int{}}
	handler := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		body, err := io.ReadAll(request.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		w.runs[string(body)]++
	}))
	r.Cleanup(handler.Close)
	r.producer.StartAgent(r, handler.Listener.Addr().(*net.TCPAddr).Port)
	return w
}

// awaitRuns waits until the queue and the producer are empty. The worker must then have run so many bodies, each once.
func (r *rig) awaitRuns(w *worker, wanted int) {
	r.Helper()
	r.awaitMessages(mails, 0)
	await.True(r, "all jobs have run", func() bool { return len(r.producer.IDs(r)) == 0 })
	w.mu.Lock()
	defer w.mu.Unlock()
	total := 0
	for _, n := range w.runs {
		total += n
	}
	require.Equal(r, [2]int{wanted, wanted}, [2]int{len(w.runs), total}, "the bodies that have run, and their runs")
}

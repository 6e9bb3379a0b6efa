package node_test

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/internal/node"
)

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// noLeaks returns a check that the goroutines which were started since have
// ended. goleak's own waits for half a second only.
func noLeaks(t *testing.T) (check func()) {
	before := goleak.IgnoreCurrent()
	return func() {
		t.Helper()
		await.Until(t, "the links' goroutines end", func() error { return goleak.Find(before) })
	}
}

func listenLinks(t *testing.T, address string) (*node.LinkServer, <-chan node.Hello) {
	t.Helper()
	lost := make(chan node.Hello, 10)
	server, err := node.ServeLinks(address, node.LinkOptions{System: "workpull-test", Lost: func(h node.Hello) { lost <- h }, Logger: quiet()})
	require.NoError(t, err)
	return server, lost
}

func portOf(t *testing.T, address string) int {
	t.Helper()
	_, text, err := net.SplitHostPort(address)
	require.NoError(t, err)
	port, err := strconv.Atoi(text)
	require.NoError(t, err)
	return port
}

func hold(ctx context.Context, port int, hello node.Hello) (*node.Link, <-chan struct{}) {
	link := &node.Link{
		Hello: hello, Port: port, Logger: quiet(),
		Find: func(context.Context) (string, error) { return "127.0.0.1", nil },
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		link.Run(ctx)
	}()
	return link, ended
}

var hello = node.Hello{System: "workpull-test", Host: "10.0.0.9", Port: 9000, Process: "uid/nonce", Pod: "thumbs-0"}

// held waits until both ends of a link are open.
func held(t *testing.T, server *node.LinkServer, link *node.Link) {
	t.Helper()
	await.True(t, "the link is open", func() bool { return link.Up() && len(server.Pods()) == 1 })
}

// S28: the end of a worker's process is reported. Only the end of its connection
// can do that here: the kernel answers for a peer that is silent, so that no
// time-out ends a link.
func TestLinkEndIsReported(t *testing.T) {
	defer noLeaks(t)()
	server, lost := listenLinks(t, "127.0.0.1:0")
	defer server.Close()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	link, ended := hold(ctx, portOf(t, server.Addr()), hello)
	held(t, server, link)
	require.Equal(t, map[string]string{"uid/nonce": "thumbs-0"}, server.Pods())
	require.Empty(t, lost)
	fromWorker := func() []bool {
		return []bool{server.FromWorker("10.0.0.9", ""), server.FromWorker("127.0.0.6", "thumbs-0"), server.FromWorker("10.0.0.8", "other-0"), server.FromWorker("", "")}
	}
	require.Equal(t, []bool{true, true, false, false}, fromWorker())

	begun := time.Now()
	cancel()
	require.Equal(t, hello, await.Value(t, "the end of the link is reported", lost))
	t.Logf("reported after %v", time.Since(begun))
	await.Value(t, "the worker's end returns", ended)
	require.False(t, link.Up())
	require.Empty(t, server.Pods())
	require.NotContains(t, fromWorker(), true)
}

func TestLinkComesBack(t *testing.T) {
	defer noLeaks(t)()
	// A port that no outgoing connection gets while nobody listens on it.
	port := testport.Free(t, 1)[0]
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	first, lost := listenLinks(t, address)
	defer first.Close()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	link, ended := hold(ctx, port, hello)
	held(t, first, link)

	first.Close()
	await.True(t, "the link ends with the producer", func() bool { return !link.Up() })
	require.Empty(t, lost, "a producer that ends has lost no worker")

	second, _ := listenLinks(t, address)
	defer second.Close()
	held(t, second, link)
	cancel()
	await.Value(t, "the worker's end returns", ended)
}

func TestLinkRefusesStrangers(t *testing.T) {
	defer noLeaks(t)()
	server, lost := listenLinks(t, "127.0.0.1:0")
	defer server.Close()
	for name, c := range map[string]struct{ greeting, answer string }{
		"another system": {`{"system":"workpull-other","host":"10.0.0.1","port":9000}` + "\n", `{"system":"workpull-test"}` + "\n"},
		"no system":      {greeting: "{}\n"},
		"no greeting":    {greeting: "GET / HTTP/1.1\r\n"},
		"endless":        {greeting: strings.Repeat("x", 8<<10)},
	} {
		t.Run(name, func(t *testing.T) {
			connection, err := net.Dial("tcp", server.Addr())
			require.NoError(t, err)
			defer connection.Close()
			_, err = io.WriteString(connection, c.greeting)
			require.NoError(t, err)
			require.NoError(t, connection.SetReadDeadline(time.Now().Add(await.Patience)))
			answer, _ := io.ReadAll(connection) // ends with the connection, by FIN or reset
			require.Equal(t, c.answer, string(answer))
		})
	}
	await.True(t, "no pod is known", func() bool { return len(server.Pods()) == 0 })
	require.Empty(t, lost, "who was not greeted is not lost")
}

// A worker whose pod was deleted before it could be told by a signal hears of it
// from the producer.
func TestWorkerHearsThatItsPodIsDeleted(t *testing.T) {
	defer noLeaks(t)()
	asked, answers := make(chan node.Hello, 10), make(chan bool)
	server, err := node.ServeLinks("127.0.0.1:0", node.LinkOptions{
		System: "workpull-test", Lost: func(node.Hello) {}, Logger: quiet(),
		Deleted: func(ctx context.Context, worker node.Hello) bool {
			asked <- worker
			select {
			case answer := <-answers:
				return answer
			case <-ctx.Done():
				return false
			}
		},
	})
	require.NoError(t, err)
	defer server.Close()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	run := func(port int) (told <-chan struct{}, link *node.Link) {
		deleted := make(chan struct{}, 10)
		link = &node.Link{
			Hello: hello, Port: port, Logger: quiet(), Deleted: func() { deleted <- struct{}{} },
			Find: func(context.Context) (string, error) { return "127.0.0.1", nil },
		}
		go link.Run(ctx)
		return deleted, link
	}
	told, link := run(portOf(t, server.Addr()))
	question := await.Value(t, "the producer is asked", asked)
	require.Equal(t, "thumbs-0", question.Pod)
	require.Equal(t, "uid", question.PodUID())
	held(t, server, link)
	answers <- true
	await.Value(t, "the worker hears that its pod is being deleted", told)

	// A worker that does not ask gets no answer.
	earlier, ended := hold(ctx, portOf(t, server.Addr()), hello)
	await.True(t, "an earlier worker is linked", earlier.Up)
	cancel()
	await.Value(t, "its end returns", ended)
	server.Close() // waits for the question, if there is one
	require.Empty(t, asked)
}

// The answer may be lost with the link, so the worker asks again by the next one.
// Once it has an answer it asks no more. Lines that it does not know are skipped.
func TestWorkerAsksUntilItHasAnAnswer(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	link := &node.Link{
		Hello: hello, Port: portOf(t, listener.Addr().String()), Logger: quiet(),
		Find:    func(context.Context) (string, error) { return "127.0.0.1", nil },
		Deleted: func() { t.Error("the answer was false") },
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go link.Run(ctx)
	for _, c := range []struct {
		answer string
		asks   bool
	}{
		{"ok\n", true},
		{"ok\n" + `{"weather":"fine"}` + "\n" + strings.Repeat("x", 8<<10) + "\n" + `{"deleted":false}` + "\n", true},
		{"ok\n", false},
	} {
		connection, err := listener.Accept()
		require.NoError(t, err)
		line, err := bufio.NewReader(connection).ReadBytes('\n')
		require.NoError(t, err)
		var greeting node.Hello
		require.NoError(t, json.Unmarshal(line, &greeting))
		require.Equal(t, c.asks, greeting.AskDeleted)
		_, err = io.WriteString(connection, c.answer)
		require.NoError(t, err)
		require.NoError(t, connection.Close())
	}
}

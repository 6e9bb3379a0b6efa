package node

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/internal/pace"
)

// A worker with a wrong producer name tries about 30 times a minute.
func TestProducerLogsRefusedWorkersOnceAMinute(t *testing.T) {
	var log record
	clock := clocktesting.NewFakePassiveClock(time.Unix(0, 0))
	server, err := serveLinks("127.0.0.1:0", LinkOptions{System: "workpull-test", Lost: func(Hello) {}, Logger: log.logger(slog.LevelInfo)}, clock)
	require.NoError(t, err)
	defer server.Close()
	greet := func(system string) {
		t.Helper()
		connection, err := net.Dial("tcp", server.Addr())
		require.NoError(t, err)
		defer connection.Close()
		require.NoError(t, json.NewEncoder(connection).Encode(Hello{System: system, Pod: "thumbs-0"}))
		_, err = io.ReadAll(connection) // the server logs before it closes
		require.NoError(t, err)
	}
	for range 30 {
		greet("workpull-other")
	}
	require.Len(t, log.lines(""), 1)
	require.Regexp(t, `level=WARN msg="rejected a worker connection" .* pod=thumbs-0 .*workpull-other.*workpull-test`, log.lines("")[0])
	greet("workpull-third")
	require.Len(t, log.lines("workpull-third"), 1)
	clock.SetTime(clock.Now().Add(pace.Interval))
	greet("workpull-other")
	require.Len(t, log.lines("workpull-other"), 2)
	require.Contains(t, log.lines("workpull-other")[1], "unlogged=29")
}

// The worker says which producer it reached, also when nobody listened at first.
// The link opens when the right producer takes the address.
func TestWorkerNamesTheOtherProducer(t *testing.T) {
	port := testport.Free(t, 1)[0]
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	var log record
	link := &Link{
		Hello: Hello{System: "workpull-test", Process: "uid/nonce"}, Port: port, Logger: log.logger(slog.LevelInfo),
		Find: func(context.Context) (string, error) { return "127.0.0.1", nil },
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		link.Run(ctx)
	}()
	defer func() {
		cancel()
		await.Value(t, "the worker's end returns", ended)
	}()
	await.True(t, "nobody listens", func() bool { return len(log.lines("refused")) > 0 })
	require.Contains(t, log.lines("refused")[0], "level=INFO", "the producer may be starting")

	other, err := ServeLinks(address, LinkOptions{System: "workpull-other", Lost: func(Hello) {}, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	defer other.Close()
	const reason = `the producer at 127.0.0.1 belongs to actor system \"workpull-other\", but this worker belongs to \"workpull-test\"`
	await.True(t, "the worker names the other producer", func() bool { return len(log.lines(reason)) > 0 })
	require.Contains(t, log.lines(reason)[0], "level=WARN")
	require.False(t, link.Up())
	other.Close()

	right, err := ServeLinks(address, LinkOptions{System: "workpull-test", Lost: func(Hello) {}, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	defer right.Close()
	await.True(t, "the link is open", link.Up)
}

// A producer of an earlier release refuses without an answer.
func TestWorkerLogsTheAnswer(t *testing.T) {
	for answer, want := range map[string]string{
		"":                      "EOF",
		"no\n":                  `unexpected reply "no\n"`,
		"{}\n":                  `unexpected reply "{}\n"`,
		`{"system":"b"}` + "\n": `the producer at 127.0.0.1 belongs to actor system "b", but this worker belongs to "a"`,
	} {
		t.Run(answer, func(t *testing.T) {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			require.NoError(t, err)
			defer listener.Close()
			go func() {
				connection, err := listener.Accept()
				if err != nil {
					return
				}
				defer connection.Close()
				_, _ = bufio.NewReader(connection).ReadString('\n')
				_, _ = fmt.Fprint(connection, answer)
			}()
			link := &Link{
				Hello: Hello{System: "a"}, Port: listener.Addr().(*net.TCPAddr).Port,
				Find: func(context.Context) (string, error) { return "127.0.0.1", nil },
			}
			require.ErrorContains(t, link.hold(t.Context()), want)
		})
	}
}

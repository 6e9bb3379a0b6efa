package node

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	gerrors "github.com/tochemey/goakt/v3/errors"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/runtime/internal/pace"
)

// record keeps what is logged, a line each: "LEVEL message name=value".
type record struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (r *record) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.Write(p)
}

// lines returns those that contain a text.
func (r *record) lines(with string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var found []string
	for line := range strings.Lines(r.text.String()) {
		if strings.Contains(line, with) {
			found = append(found, strings.TrimSpace(line))
		}
	}
	return found
}

func (r *record) logger(level slog.Level) *slog.Logger {
	return slog.New(slog.NewTextHandler(r, &slog.HandlerOptions{Level: level}))
}

// A producer whose workers are attached is the only member of its cluster for as
// long as it lives. Nothing is missing then, so its log must not warn.
func TestLoneProducerDoesNotWarnOfMissingMembers(t *testing.T) {
	var log record
	startLoneProducer(t, log.logger(slog.LevelInfo))
	require.Empty(t, log.lines("level=WARN"))
}

func startLoneProducer(t *testing.T, logger *slog.Logger) *Node {
	t.Helper()
	ports := testport.Free(t, 3)
	s := &Settings{
		Producer: "thumbs", System: "workpull-test", PodIP: "127.0.0.1",
		RemotingPort: ports[0], GossipPort: ports[1], PeersPort: ports[2],
	}
	n, err := Start(await.Context(t), s, Options{
		Role: Producer, Logger: logger, Kinds: []actor.Actor{&idle{}}, Peers: StaticPeers{},
	})
	require.NoError(t, err)
	t.Cleanup(func() { n.Stop(t.Context()) })
	return n
}

type idle struct{}

func (idle) PreStart(*actor.Context) error { return nil }
func (idle) PostStop(*actor.Context) error { return nil }
func (idle) Receive(*actor.ReceiveContext) {}

func TestLinesOfGoAkt(t *testing.T) {
	const (
		alone   = "Desired replica count is 2 and the cluster has 1 members currently"
		missing = "(actor address=goakt://workpull-test@10.0.0.1:9000/Workpull-directory-10.0.0.1-9000) address not found"
	)
	for _, c := range []struct {
		name  string
		role  Role
		write func(bridge)
		want  string
	}{
		{"a name is free", Producer, func(b bridge) { b.Warn("Actor thumbs not found") }, "DEBUG"},
		{"a producer is the only member", Producer, func(b bridge) { b.Warn(alone) }, "DEBUG"},
		{"a worker is the only member: it has lost its producer", Worker, func(b bridge) { b.Warn(alone) }, "WARN"},
		{"another count", Producer, func(b bridge) { b.Warn(strings.Replace(alone, "2", "3", 1)) }, "WARN"},
		{"a message for an actor that has stopped", Producer, func(b bridge) { b.Error(missing) }, "DEBUG"},
		{"a message for an actor that is stopping", Attached, func(b bridge) { b.Error(gerrors.NewErrRemoteSendFailure(gerrors.ErrDead).Error()) }, "DEBUG"},
		{"something else failed", Producer, func(b bridge) { b.Errorf("no %s", "address not found") }, "ERROR"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var log record
			c.write(newBridge(log.logger(slog.LevelDebug), "workpull-test", c.role, clocktesting.NewFakePassiveClock(time.Unix(0, 0))))
			require.Len(t, log.lines("level="+c.want), 1, log.text.String())
		})
	}
}

// Each endpoint of a worker that wants another producer asks once a second.
func TestCallsOfAnotherSystemAreLoggedOnceAMinute(t *testing.T) {
	var log record
	clock := clocktesting.NewFakePassiveClock(time.Unix(0, 0))
	b := newBridge(log.logger(slog.LevelDebug), "workpull-test", Producer, clock)
	call := func() {
		b.Error("(actor address=goakt://workpull-other@10.0.0.1:9000/Workpull-directory-10.0.0.1-9000) address not found")
	}
	for range 100 {
		call()
	}
	require.Len(t, log.lines(""), 1)
	require.Regexp(t, `level=WARN msg="received a message for another producer's actor system: .*workpull-other@`, log.lines("")[0])
	clock.SetTime(clock.Now().Add(pace.Interval))
	call()
	require.Len(t, log.lines(""), 2)
	require.Contains(t, log.lines("")[1], "unlogged=99")
}

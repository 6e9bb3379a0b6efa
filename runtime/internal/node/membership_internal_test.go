package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
)

type peerList []Peer

func (p peerList) List(context.Context) ([]Peer, error) { return p, nil }

func members(peers Peers) *membership {
	return &membership{
		role: Producer, peers: peers, reach: (*TLS)(nil).reaches, clock: clocktesting.NewFakeClock(time.Unix(0, 0)),
		logger: slog.New(slog.DiscardHandler), ctx: context.Background(),
	}
}

func open(t *testing.T) (address string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	return listener.Addr().String()
}

func closed(t *testing.T) (address string) {
	t.Helper()
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(testport.Free(t, 1)[0]))
}

// A producer that restarts joins the workers that live; the addresses of those
// that do not are not waited for.
func TestProducerJoinsWhoeverLives(t *testing.T) {
	alive := open(t)
	m := members(peerList{{Gossip: closed(t), Producer: true}, {Gossip: alive}})
	// One that does not answer within reachTimeout is left out, even if it lives.
	await.Until(t, "the member that lives is found, and no other", func() error {
		found, err := m.DiscoverPeers()
		if err == nil && !slices.Equal(found, []string{alive}) {
			err = fmt.Errorf("found %v", found)
		}
		return err
	})
}

func TestFirstProducerFormsTheCluster(t *testing.T) {
	found, err := members(peerList{{Gossip: closed(t)}}).DiscoverPeers()
	require.NoError(t, err)
	require.Empty(t, found)
}

type unlisted struct{}

func (unlisted) List(context.Context) ([]Peer, error) { return nil, io.EOF }

// An error makes GoAkt ask again for a minute. Only a new pod gains by that, because a NetworkPolicy may admit it late.
func TestOldProducerStartsWithoutTheAPIServer(t *testing.T) {
	for name, c := range map[string]struct {
		role     Role
		admitted time.Time
		want     error
	}{
		"a worker":               {Worker, time.Time{}, io.EOF},
		"a new producer":         {Producer, time.Now().Add(time.Hour), io.EOF},
		"a producer that is old": {Producer, time.Now().Add(-time.Hour), nil},
	} {
		m := members(unlisted{})
		m.clock, m.role, m.admitted = clock.RealClock{}, c.role, c.admitted
		_, err := m.DiscoverPeers()
		require.ErrorIs(t, err, c.want, name)
	}
}

func TestNewProducerWaitsUntilItReachesAMember(t *testing.T) {
	for name, c := range map[string]struct {
		joined              bool
		age                 time.Duration // of the process
		refusals, wantDials int
	}{
		"the worker waits for a producer": {false, 0, 100, 0},
		"it is reached at once":           {true, 0, 0, 1},
		"its node admits late":            {true, 0, 3, 4},
		"its node is lost":                {true, 0, 100, int(policyDelay / joinInterval)},
		"a standby takes over":            {true, time.Minute, 100, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			m, dials := members(peerList{{Gossip: "worker", Joined: c.joined}}), 0
			m.clock = clock.RealClock{}
			m.reach = func(context.Context, string) bool {
				dials++
				return dials > c.refusals
			}
			begun := time.Now()
			m.awaitMember(t.Context(), begun.Add(-c.age))
			require.Equal(t, c.wantDials, dials, name)
			require.Equal(t, time.Duration(min(dials, c.refusals))*joinInterval, time.Since(begun), name)
		})
	}
}

// A worker that started before any producer would form a cluster of its own,
// and another worker may join that: it waits.
func TestWorkerWaitsForAProducer(t *testing.T) {
	m := members(peerList{{Gossip: open(t)}, {Gossip: "127.0.0.1:1", Producer: true}})
	var up atomic.Bool
	m.reach = func(_ context.Context, address string) bool { return address == "127.0.0.1:1" && up.Load() }
	time := m.clock.(*clocktesting.FakeClock)
	done := make(chan error, 1)
	go func() { done <- m.awaitProducer(context.Background()) }()
	step(t, time, func() bool { return time.HasWaiters() })
	require.Empty(t, done)
	up.Store(true)
	step(t, time, func() bool { return len(done) == 1 })
	require.NoError(t, <-done)
}

// The producer has answered before the start of the actor system, and then stalls. The other worker may be starting too.
func TestWorkerJoinsOnlyThroughAProducer(t *testing.T) {
	m, stalled := members(peerList{{Gossip: "producer", Producer: true}, {Gossip: "worker"}}), true
	m.role = Worker
	m.reach = func(_ context.Context, address string) bool { return address == "worker" || !stalled }
	_, err := m.DiscoverPeers()
	require.ErrorIs(t, err, ErrNoProducer)

	stalled = false
	found, err := m.DiscoverPeers()
	require.NoError(t, err)
	require.Equal(t, []string{"producer"}, found)
}

func TestWorkerGivesUpWithoutAProducer(t *testing.T) {
	m := members(peerList{{Gossip: open(t)}})
	time := m.clock.(*clocktesting.FakeClock)
	done := make(chan error, 1)
	go func() { done <- m.awaitProducer(context.Background()) }()
	step(t, time, func() bool { return len(done) == 1 })
	require.ErrorIs(t, <-done, ErrNoProducer)

	ctx, cancel := context.WithCancelCause(context.Background())
	told := errors.New("told to leave")
	cancel(told)
	require.ErrorIs(t, members(peerList{}).awaitProducer(ctx), told)
}

// step moves the clock on until a condition holds.
func step(t *testing.T, clock *clocktesting.FakeClock, until func() bool) {
	t.Helper()
	await.True(t, "the clock is stepped until the condition holds", func() bool {
		clock.Step(joinInterval)
		return until()
	})
}

package workpull_test

import (
	"context"
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
)

// name is a DNS name whose answer a test sets. Port 0 is an outage.
type name struct{ port atomic.Int32 }

func nameOf(port int) *name {
	n := new(name)
	n.port.Store(int32(port))
	return n
}

func (n *name) option() workpull.WorkerOption {
	return workpull.WithReliableRemoteProducerFunc(func(context.Context) (string, int, error) {
		port := int(n.port.Load())
		if port == 0 {
			return "", 0, errors.New("DNS is down")
		}
		return "127.0.0.1", port, nil
	})
}

func announce(t *testing.T, producer *actor.PID, port int) (mayFollow bool) {
	t.Helper()
	await.Until(t, "the announcement is answered", func() (err error) {
		mayFollow, err = workpull.Announce(t.Context(), producer, "127.0.0.1", port)
		return err
	})
	return mayFollow
}

// A worker that resumes starts a new registration, as one that has lost its lease does.
func TestAWorkerRegistersAgainWithoutDNS(t *testing.T) {
	home, port := startRemote(t)
	away, _ := startRemote(t)
	d := newDispatcher()
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
	dns := nameOf(port)
	w := spawnWorker(t, away, "w", &worker{}, dns.option())
	awaitRegistered(t, w)

	dns.port.Store(0)
	require.NoError(t, workpull.Pause(t.Context(), w))
	awaitProducer(t, producer, "the worker has paused", func(s workpull.Snapshot) bool { return len(s.Workers) == 1 && s.Workers[0].Draining })
	require.NoError(t, workpull.Resume(t.Context(), w))
	submit(t, producer, "a")
	awaitConfirmations(t, d, 1)
	awaitWorker(t, w, "the worker names its producer", func(s workpull.Status) bool { return s.ProducerHost == "127.0.0.1" })
}

func TestAnAnnouncementReplacesAStaleAddress(t *testing.T) {
	old, oldPort := startRemote(t)
	home, _ := startRemote(t)
	away, awayPort := startRemote(t)
	spawnProducer(t, old, newDispatcher(), workpull.WithReliableAnnouncements())
	awaitRegistered(t, spawnWorker(t, away, "w", &worker{}, nameOf(oldPort).option(), workpull.WithReliableResendInterval(time.Second)))

	d := newDispatcher("a")
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
	stopSystem(old)
	require.True(t, announce(t, producer, awayPort)) // once, and before the worker has missed an answer
	awaitConfirmations(t, d, 1)
}

func TestAWorkerFindsASuccessorThatDoesNotAnnounceItself(t *testing.T) {
	old, oldPort := startRemote(t)
	home, port := startRemote(t)
	away, _ := startRemote(t)
	spawnProducer(t, old, newDispatcher())
	dns := nameOf(oldPort)
	awaitRegistered(t, spawnWorker(t, away, "w", &worker{}, dns.option()))

	d := newDispatcher("a")
	spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
	dns.port.Store(int32(port))
	awaitConfirmations(t, d, 1)
}

// The old producer may still answer, for example on a node without a kubelet. Only DNS can then
// say which is right, and a worker asks only after an announcement.
func TestAnAnnouncementMakesAWorkerAskDNS(t *testing.T) {
	old, oldPort := startRemote(t)
	home, port := startRemote(t)
	away, awayPort := startRemote(t)
	spawnProducer(t, old, newDispatcher(), workpull.WithReliableAnnouncements())
	dns := nameOf(oldPort)
	awaitRegistered(t, spawnWorker(t, away, "w", &worker{}, dns.option(), workpull.WithReliableResendInterval(time.Second)))

	d := newDispatcher("a")
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation())
	dns.port.Store(int32(port))
	await.True(t, "the worker runs the new producer's job", func() bool {
		announce(t, producer, awayPort)
		return d.confirmations() == 1
	})
}

func TestAnnounceSaysWhereNoWorkerLives(t *testing.T) {
	home, _ := startRemote(t)
	away, awayPort := startRemote(t)
	producer := spawnProducer(t, home, newDispatcher())
	closed := testport.Free(t, 1)[0]
	await.True(t, "a closed port refuses", func() bool {
		_, err := workpull.Announce(t.Context(), producer, "127.0.0.1", closed)
		return errors.Is(err, syscall.ECONNREFUSED)
	})
	require.False(t, announce(t, producer, awayPort), "the system has no endpoint")
	w := spawnWorker(t, away, "w", &worker{})
	require.False(t, announce(t, producer, awayPort), "its worker follows a producer of its own system")

	_, err := workpull.Announce(t.Context(), w, "127.0.0.1", awayPort)
	require.ErrorIs(t, err, workpull.ErrNotEndpoint)
}

package workpull_test

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/workpull"
)

// Faults that users of similar systems met, and the tests that show them absent
// here, with real actors and processes:
//
//	S27 a dead worker's job stays active    TestAKilledWorkerProcessLosesNothing (watch),
//	                                        TestAKilledWorkerProcessIsFoundByTheNextSend (refusal),
//	                                        TestTheFirstConfirmationWins (lease)
//	S28 redelivery waits for a time-out     TestAJobIsRequeuedAtTheEndOfItsProcess
//	S29 a long job outlasts a time-out      TestALongJobKeepsItsLease
//	S30 jobs wait behind a busy worker      TestBufferedJobsAreRecalledForAnIdleWorker
//	S31 a job kills its workers for ever    TestAJobThatKillsItsWorkersIsADeadLetter
//	S32 a rescue overwrites a completion    TestTheFirstConfirmationWins
//	S36 a stop drops what has not started   TestDrain
//	S37 a stop ignores its time-out         TestADrainEndsWithItsTimeout
//	S39 dispatch to an unreachable worker   TestAFrozenWorkerProcessStopsNobody

// awaitWorkerOf waits until the producer has a worker endpoint that is as
// wanted, and returns what it knows of it.
func awaitWorkerOf(t *testing.T, producer *actor.PID, endpoint, what string, wanted func(workpull.WorkerSnapshot) bool) (found workpull.WorkerSnapshot) {
	t.Helper()
	awaitProducer(t, producer, what, func(s workpull.Snapshot) bool {
		i := slices.IndexFunc(s.Workers, func(w workpull.WorkerSnapshot) bool { return w.Endpoint == endpoint && wanted(w) })
		if i >= 0 {
			found = s.Workers[i]
		}
		return i >= 0
	})
	return found
}

func isBound(workpull.WorkerSnapshot) bool { return true }

func submit(t *testing.T, producer *actor.PID, jobs ...string) {
	t.Helper()
	for _, job := range jobs {
		require.NoError(t, actor.Tell(context.Background(), producer, wrapperspb.String(job)))
	}
}

// The end of a worker's process requeues its job; no time-out has to pass: the
// lease is an hour, and so are all others (S28).
func TestAJobIsRequeuedAtTheEndOfItsProcess(t *testing.T) {
	home, port := startRemote(t)
	d := newDispatcher("job-0")
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(time.Hour),
		workpull.WithReliableRetryPolicy(10, time.Hour))
	victim := startProcess(t, "victim", port, untilTold)
	require.Equal(t, "job-0", victim.started(t))
	victim.kill(t)
	ended := time.Now()
	require.NoError(t, workpull.PeerLost(context.Background(), home, "127.0.0.1", victim.port))
	awaitProducer(t, producer, "1 job waits", func(s workpull.Snapshot) bool { return s.Waiting == 1 })
	t.Logf("process ended → requeued: %v", time.Since(ended))
	spawnWorker(t, home, "survivor", &worker{})
	awaitConfirmations(t, d, 1)
}

// A job that takes longer than the lease is not given to anybody else: the
// controller of its worker gives signs of life while the handler runs, within
// the lease and whatever the resend interval (S29, B5). The lease itself is held
// in virtual time, by the transcripts of workpull/internal/core.
func TestALongJobKeepsItsLease(t *testing.T) {
	home, port := startRemote(t)
	away, awayPort := startRemote(t)
	d := newDispatcher("long")
	producer := spawnProducer(t, home, d, workpull.WithReliableLease(30*time.Second), workpull.WithReliableDeliveryConfirmation())
	l := newLedger()
	running, finish := make(chan struct{}, 10), make(chan struct{})
	spawnWorker(t, away, "busy", &worker{ledger: l, handle: func(*actor.ReceiveContext, *workpull.Delivery) bool {
		running <- struct{}{}
		<-finish
		return true
	}}, workpull.WithReliableResendInterval(time.Hour), workpull.WithReliableRemoteProducer("127.0.0.1", port))
	await.Value(t, "the job runs", running)
	spawnWorker(t, home, "idle", &worker{ledger: l})
	for range 2 {
		// After news of its end a worker is uncertain until it gives a sign of life.
		require.NoError(t, workpull.PeerLost(context.Background(), home, "127.0.0.1", awayPort))
		awaitWorkerOf(t, producer, "busy", "the busy worker gives a sign of life", func(w workpull.WorkerSnapshot) bool { return !w.Uncertain })
	}
	require.Zero(t, inspectProducer(t, producer).Requeued)
	close(finish)
	awaitConfirmations(t, d, 1)
	require.Equal(t, 1, l.ran("long"))
	require.Equal(t, 1, l.count("busy"))
}

// A job that ends the process of each of its workers, as one does that takes
// more memory than there is, is charged an attempt for each, and put aside
// after the last (S31, B3).
func TestAJobThatKillsItsWorkersIsADeadLetter(t *testing.T) {
	const attempts = 3
	home, port := startRemote(t)
	ctx := context.Background()
	events, err := workpull.Subscribe(ctx, home)
	require.NoError(t, err)
	d := newDispatcher("poison")
	producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(time.Hour),
		workpull.WithReliableRetryPolicy(attempts, time.Millisecond))
	for attempt := 1; attempt <= attempts; attempt++ {
		require.Zero(t, inspectProducer(t, producer).Dead)
		p := startProcess(t, fmt.Sprintf("victim-%d", attempt), port, untilTold)
		await.Until(t, fmt.Sprintf("attempt %d runs", attempt), func() error {
			s, err := workpull.Explain(ctx, producer, "poison")
			if err == nil && (s.State != "running" || s.Attempt != attempt) {
				err = fmt.Errorf("the job is %s, attempt %d; the worker's process wrote: %s", s.State, s.Attempt, &p.errors)
			}
			return err
		})
		p.kill(t)
		require.NoError(t, workpull.PeerLost(ctx, home, "127.0.0.1", p.port))
		awaitWorkers(t, producer, 0)
	}
	letter := await.Value(t, "the job is a dead letter", events.DeadLetters()).Job()
	require.Equal(t, "poison", letter.MessageID)
	require.Equal(t, attempts, letter.Attempts)
	require.Len(t, letter.History, attempts)
	for i, failed := range letter.History {
		require.Contains(t, failed.Worker, fmt.Sprintf("victim-%d", i+1))
		require.Contains(t, failed.Reason, "while it ran")
	}
	spawnWorker(t, home, "survivor", &worker{})
	submit(t, producer, "innocent")
	awaitConfirmations(t, d, 1)
	require.Equal(t, 1, inspectProducer(t, producer).Dead)
}

// A worker that is cut off loses its job to the lease and finishes it all the
// same. Whoever confirms first completes the job; the other confirmation
// changes nothing (S27, S32, B5, B6).
func TestTheFirstConfirmationWins(t *testing.T) {
	for name, survivorFirst := range map[string]bool{"the survivor's": true, "the late one's": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // most of the time goes by while a lease ends
			ctx := context.Background()
			home, port := startRemote(t)
			d := newDispatcher("job-0")
			producer := spawnProducer(t, home, d, workpull.WithReliableDeliveryConfirmation(), workpull.WithReliableLease(10*time.Second))
			frozen := startProcess(t, "frozen", port, untilTold)
			require.Equal(t, "job-0", frozen.started(t))
			w := awaitWorkerOf(t, producer, "frozen", "the worker is bound", isBound)
			_, err := workpull.Retire(ctx, producer, w.Identity) // it does not get the job a second time
			require.NoError(t, err)
			frozen.signal(t, syscall.SIGSTOP)
			awaitProducer(t, producer, "the lease ends", func(s workpull.Snapshot) bool { return s.Waiting == 1 })
			l := newLedger()
			if survivorFirst {
				spawnWorker(t, home, "survivor", &worker{ledger: l})
				awaitConfirmations(t, d, 1)
			}
			frozen.signal(t, syscall.SIGCONT)
			awaitWorkerOf(t, producer, "frozen", "the thawed worker is bound again", isBound)
			frozen.finish(t)
			await.True(t, "the thawed worker ends its job", func() bool { return frozen.ended.Load() == 1 })
			if !survivorFirst {
				awaitConfirmations(t, d, 1) // by the late confirmation
				spawnWorker(t, home, "survivor", &worker{ledger: l})
			}
			submit(t, producer, "job-1") // by the survivor
			awaitConfirmations(t, d, 2)
			d.mu.Lock()
			defer d.mu.Unlock()
			require.Equal(t, map[string]int{"job-0": 1, "job-1": 1}, d.confirmed)
			if !survivorFirst {
				require.Zero(t, l.ran("job-0"))
			}
			require.Empty(t, frozen.starts, "it was not given the job again")
		})
	}
}

// A drain that is not done when its time is over says so; the worker may be
// stopped then, and what it ran goes to others (S37, B13).
func TestADrainEndsWithItsTimeout(t *testing.T) {
	system := startSystem(t)
	d := newDispatcher("long")
	spawnProducer(t, system, d, workpull.WithReliableDeliveryConfirmation())
	running, release := make(chan struct{}, 10), make(chan struct{})
	defer close(release)
	busy := spawnWorker(t, system, "busy", &worker{handle: func(*actor.ReceiveContext, *workpull.Delivery) bool {
		running <- struct{}{}
		<-release
		return true
	}})
	await.Value(t, "the job runs", running)
	began := time.Now()
	timeout, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	err := workpull.Drain(timeout, busy)
	require.ErrorIs(t, err, context.DeadlineExceeded)
	require.GreaterOrEqual(t, time.Since(began), 50*time.Millisecond, "not before")
	t.Logf("a drain of 50 ms ended after %v", time.Since(began))
	l := newLedger()
	spawnWorker(t, system, "survivor", &worker{ledger: l})
	require.Zero(t, l.distinct(), "its job is still its own")
	require.NoError(t, busy.Shutdown(context.Background()))
	awaitConfirmations(t, d, 1)
	require.Equal(t, 1, l.count("survivor"))
}

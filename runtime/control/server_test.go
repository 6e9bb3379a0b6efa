package control

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control/controlpb"
)

// network is the producer's network in memory. The tests below run in virtual
// time, which stands still while anybody waits for a real socket; those of
// endpoint use real ones.
type network struct {
	mu       sync.Mutex
	listener *bufconn.Listener // nil while nobody listens
	attempts int               // to connect
}

// inNetwork runs a test in virtual time.
func inNetwork(t *testing.T, test func(t *testing.T, n *network)) {
	synctest.Test(t, func(t *testing.T) { test(t, &network{}) })
}

func (n *network) listen(l *bufconn.Listener) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listener = l
}

func (n *network) connect(ctx context.Context, _ string) (net.Conn, error) {
	n.mu.Lock()
	listener := n.listener
	n.attempts++
	n.mu.Unlock()
	if listener == nil {
		return nil, syscall.ECONNREFUSED
	}
	return listener.DialContext(ctx)
}

// serve serves a source until stop is called.
func (n *network) serve(t *testing.T, source Source) (stop func()) {
	t.Helper()
	listener := bufconn.Listen(1 << 20)
	n.listen(listener)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- Serve(ctx, listener, source) }()
	stopped := false
	stop = func() {
		if !stopped {
			stopped = true
			n.listen(nil)
			cancel()
			require.NoError(t, <-done)
		}
	}
	t.Cleanup(stop)
	return stop
}

// dial makes a client. Its windows do not grow with what seems to be an endless
// bandwidth in virtual time.
func (n *network) dial(t *testing.T) *Client {
	t.Helper()
	client, err := Dial("passthrough:///memory", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(n.connect), grpc.WithInitialWindowSize(64<<10), grpc.WithInitialConnWindowSize(64<<10))
	require.NoError(t, err)
	t.Cleanup(func() { _ = client.Close() })
	return client
}

// watching has a client watch until the test ends and passes the views on.
func watching(t *testing.T, client *Client) <-chan View {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	views := make(chan View)
	done := make(chan struct{})
	go func() {
		defer close(done)
		client.Watch(ctx, func(v View) {
			select {
			case views <- v:
			case <-ctx.Done():
			}
		})
	}()
	t.Cleanup(func() { cancel(); <-done })
	return views
}

// seen reads views until one is as wanted.
func seen(t *testing.T, views <-chan View, what string, wanted func(View) bool) View {
	t.Helper()
	var last View
	await.Until(t, what, func() error {
		select {
		case last = <-views:
			if wanted(last) {
				return nil
			}
		default:
		}
		return fmt.Errorf("the last view, of %v, has a snapshot: %t, and the error %w", last.Heard, last.Snapshot != nil, last.Err)
	})
	return last
}

func waits(n int) func(View) bool {
	return func(v View) bool { return v.Snapshot != nil && v.Snapshot.Waiting == n && v.Err == nil }
}

func TestWatchOutlivesTheServer(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		client := n.dial(t)
		views := watching(t, client)
		seen(t, views, "there is no connection, and nothing is known", func(v View) bool {
			return v.Snapshot == nil && v.Err != nil && v.Stale(time.Now()) && strings.Contains(v.Err.Error(), "connection refused")
		})

		first := &pool{state: Snapshot{Producer: report.Producer{Waiting: 7, Workers: []Worker{{Identity: "b/n/0"}, {Identity: "a/n/0"}}}}}
		stop := n.serve(t, first)
		v := seen(t, views, "seven jobs wait", waits(7))
		require.Equal(t, "a/n/0", v.Snapshot.Workers[0].Identity)
		require.False(t, v.Stale(time.Now()))

		stop()
		v = seen(t, views, "the server is gone", func(v View) bool { return v.Err != nil })
		require.EqualValues(t, 7, v.Snapshot.Waiting, "what was known is kept, with its time")

		n.serve(t, &pool{state: Snapshot{Producer: report.Producer{Waiting: 1}}})
		v = seen(t, views, "one job waits", waits(1))
		require.Empty(t, v.Snapshot.Workers, "nothing is left of what the other server said")
	})
}

// A change of the pool reaches the watcher as a delta.
func TestWatchFollowsChanges(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		p := &pool{state: *manyWorkers(3)}
		n.serve(t, p)
		views := watching(t, n.dial(t))
		seen(t, views, "there are three workers", func(v View) bool { return v.Snapshot != nil && len(v.Snapshot.Workers) == 3 })
		p.set(true, func(p *pool) {
			p.state.Workers = p.state.Workers[1:]
			p.state.Workers[0].InFlight = 2
			p.state.Waiting = 5
		})
		v := seen(t, views, "five jobs wait", waits(5))
		require.Len(t, v.Snapshot.Workers, 2)
		require.EqualValues(t, 2, v.Snapshot.Workers[0].InFlight)
		require.EqualValues(t, 1, v.Snapshot.Workers[1].InFlight)
		p.set(true, func(p *pool) { p.err = errors.New("gone fishing") })
		v = seen(t, views, "the controller does not answer", func(v View) bool { return v.Err != nil })
		require.ErrorContains(t, v.Err, "watch the state at the producer passthrough:///memory: gone fishing")
		require.EqualValues(t, 5, v.Snapshot.Waiting)
	})
}

// A watcher that does not read gets the latest state once it does, however many
// there were: nothing is queued for it, and nobody else waits for it.
func TestSlowWatcher(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		p := &pool{state: *manyWorkers(2_000)} // more than gRPC's windows hold
		n.serve(t, p)
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		slow, err := n.dial(t).api.Watch(ctx, &controlpb.WatchRequest{})
		require.NoError(t, err)
		first, err := slow.Recv()
		require.NoError(t, err)

		views := watching(t, n.dial(t))
		const changes = 12
		for i := 1; i <= changes; i++ {
			p.set(true, func(p *pool) {
				p.state.Waiting = i
				workers := append([]Worker(nil), p.state.Workers...)
				for j := range workers {
					workers[j].Demand = i
				}
				p.state.Workers = workers
			})
			seen(t, views, "the change is seen", waits(i))
		}

		var a assembly
		states := 0
		for u := first; ; {
			s, err := a.add(u)
			require.NoError(t, err)
			if s != nil {
				if states++; s.Waiting == changes {
					require.EqualValues(t, changes, s.Workers[1_999].Demand)
					break
				}
			}
			u, err = slow.Recv()
			require.NoError(t, err)
		}
		require.Less(t, states, changes/2, "the states in between were skipped")
	})
}

func TestAPodThatIsGoneIsReported(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		p := &pool{}
		n.serve(t, p)
		client := n.dial(t)
		gone, err := client.WorkerGone(t.Context(), "uid")
		require.NoError(t, err)
		require.Equal(t, 1, gone)
		_, err = client.WorkerGone(t.Context(), "uid/boot")
		require.Equal(t, codes.InvalidArgument, status.Code(err))
		require.Equal(t, []string{"uid"}, p.gone)
	})
}

func TestAProducerThatIsNotThere(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		client := n.dial(t)
		_, err := client.RetirePods(context.Background(), "a")
		require.Equal(t, codes.Unavailable, status.Code(err))
		require.ErrorContains(t, err, "connection refused")
		_, err = Dial("passthrough:///127.0.0.1:1")
		require.ErrorContains(t, err, "no transport security set")
	})
}

// An operator has a client for each producer. Many of them may not answer for long.
func TestWatchConnectsSeldomWhereNobodyAnswers(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		heard := make(chan time.Time, 1)
		watching, end := context.WithCancel(t.Context())
		watched := make(chan struct{})
		client := n.dial(t)
		go func() {
			defer close(watched)
			client.Watch(watching, func(v View) {
				if v.Snapshot != nil {
					select {
					case heard <- v.Heard:
					default:
					}
				}
			})
		}()
		time.Sleep(time.Hour)
		synctest.Wait()
		n.mu.Lock()
		attempts := n.attempts
		n.mu.Unlock()
		require.Less(t, attempts, 3600)

		n.serve(t, &pool{})
		start := time.Now()
		require.LessOrEqual(t, (<-heard).Sub(start), lastPause+firstPause)
		end()
		<-watched
	})
}

// What comes from a server that lives and says nothing any more grows stale, is
// told to be, and is asked for anew.
func TestSilenceMakesStale(t *testing.T) {
	inNetwork(t, func(t *testing.T, n *network) {
		p := &pool{state: Snapshot{Producer: report.Producer{Waiting: 3}}}
		n.serve(t, p)
		client := n.dial(t)
		var mu sync.Mutex
		var views []View
		take := func() []View { // what was told since
			mu.Lock()
			defer mu.Unlock()
			defer func() { views = nil }()
			return views
		}
		watched := make(chan struct{})
		watching, end := context.WithCancel(t.Context())
		go func() {
			defer close(watched)
			client.Watch(watching, func(v View) {
				mu.Lock()
				defer mu.Unlock()
				views = append(views, v)
			})
		}()
		time.Sleep(10 * time.Second)
		synctest.Wait()
		told := take()
		require.InDelta(t, 11, len(told), 2)
		for i := range told {
			require.NoError(t, told[i].Err)
			require.Less(t, time.Since(told[len(told)-1].Heard), time.Second)
		}

		p.set(false, func(p *pool) { p.takes = time.Hour })
		time.Sleep(StaleAfter + time.Second)
		synctest.Wait()
		told = take()
		require.NotEmpty(t, told)
		last := told[len(told)-1]
		require.True(t, last.Stale(time.Now()), "it was told when it had become stale")
		require.EqualValues(t, 3, last.Snapshot.Waiting)
		require.ErrorContains(t, last.Err, "no update for 5s")

		p.set(false, func(p *pool) { p.takes = 0 })
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		told = take()
		last = told[len(told)-1]
		require.False(t, last.Stale(time.Now()))
		require.NoError(t, last.Err)
		end()
		<-watched
	})
}

func TestPauses(t *testing.T) {
	require.Equal(t, firstPause, pauseAfter(0, 0))
	require.Equal(t, firstPause/2, pauseAfter(0, 1))
	for failures := 0; failures < 100; failures++ {
		require.LessOrEqual(t, pauseAfter(failures, 0), lastPause)
		require.GreaterOrEqual(t, pauseAfter(failures, 1), firstPause/2)
	}
	require.Equal(t, lastPause, pauseAfter(50, 0))
}

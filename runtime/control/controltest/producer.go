// Package controltest stands in for a producer's pod in tests that have no kubelet to run one.
// It serves the real control service, and the test says what the workers hold.
//
// This package is the operator's own, and is not meant for other programs.
package controltest

import (
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control"
)

// Producer is a controller whose workers have the jobs that a test gives them.
type Producer struct {
	control.Source // of the methods that are missing below, which must not be called

	mu      sync.Mutex
	session uint64
	waiting int
	later   int // scheduled jobs
	dead    int
	running map[string]job // by the UID of the worker's pod
	held    map[string]int // by the UID of the worker's pod
	done    map[string]uint64
	idle    map[string]time.Time
	late    map[string]func()
	retired map[string]bool
	unready []string
	failure error
	changes chan<- struct{}
	asked   int
	entries control.ManifestEntries
	intake  control.IntakeTrouble
}

// job is a running job that a test has named.
type job struct {
	id    string
	since time.Time
}

// New returns a producer without workers.
func New() *Producer {
	return &Producer{session: 1, running: map[string]job{}, held: map[string]int{}, done: map[string]uint64{}, idle: map[string]time.Time{}, late: map[string]func(){}, retired: map[string]bool{}}
}

// Serve is Serve for this producer.
func (p *Producer) Serve(t testing.TB) (port int, stop func()) {
	t.Helper()
	return Serve(t, p)
}

// Serve serves the control service of a source on a free port of 127.0.0.1 until stop is called
// or the test ends.
func Serve(t testing.TB, source control.Source) (port int, stop func()) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- control.Serve(ctx, listener, source) }()
	stop = sync.OnceFunc(func() {
		cancel()
		assert.NoError(t, await.Value(t, "the end of the control service", done))
	})
	t.Cleanup(stop)
	return listener.Addr().(*net.TCPAddr).Port, stop
}

// Wait has so many jobs wait for a worker.
func (p *Producer) Wait(jobs int) { p.change(func() { p.waiting = jobs }) }

// SetScheduled sets the number of scheduled jobs.
func (p *Producer) SetScheduled(jobs int) { p.change(func() { p.later = jobs }) }

// SetManifest sets what the producer says of its manifest's periodic entries.
func (p *Producer) SetManifest(entries control.ManifestEntries) {
	p.change(func() { p.entries = entries })
}

// SetIntake sets what the producer says of the clients that it refuses.
func (p *Producer) SetIntake(trouble control.IntakeTrouble) { p.change(func() { p.intake = trouble }) }

// SetDead sets the number of dead jobs.
func (p *Producer) SetDead(jobs int) { p.change(func() { p.dead = jobs }) }

// Run has the worker in a pod registered with one job, which has run for a time.
func (p *Producer) Run(podUID, id string, age time.Duration) {
	p.change(func() {
		p.hold(podUID, 1)
		p.running[podUID] = job{id, time.Now().Add(-age)}
	})
}

// Hold has the worker in a pod registered with so many jobs. The pod's name is its UID.
func (p *Producer) Hold(podUID string, jobs int) {
	p.change(func() { p.hold(podUID, jobs) })
}

func (p *Producer) hold(podUID string, jobs int) {
	if before := p.held[podUID]; jobs < before { // it has finished the others
		p.done[podUID] += uint64(before - jobs)
	}
	p.held[podUID], p.idle[podUID] = jobs, time.Now()
}

// Take has the worker in a pod registered, and gives it a job that waits.
func (p *Producer) Take(podUID string) {
	p.change(func() {
		p.waiting--
		p.hold(podUID, p.held[podUID]+1)
	})
}

// TakeLate has a worker get a job just before it is retired the next time. The channel then closes.
func (p *Producer) TakeLate(podUID string) <-chan struct{} {
	taken := make(chan struct{})
	p.change(func() {
		p.late[podUID] = func() {
			p.hold(podUID, 1)
			close(taken)
		}
	})
	return taken
}

// Restart has another controller take over.
func (p *Producer) Restart() { p.change(func() { p.session, p.unready = p.session+1, nil }) }

// Leave has the worker in a pod not registered any more.
func (p *Producer) Leave(podUID string) { p.change(func() { delete(p.held, podUID) }) }

// Retired lists the UIDs of retired pods.
func (p *Producer) Retired() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Sorted(maps.Keys(p.retired))
}

// Fail has the producer say, from now on, why it has no state. Nil ends that.
func (p *Producer) Fail(why error) {
	p.change(func() { p.failure = why })
}

// Asked returns how often the producer has been asked for its state.
func (p *Producer) Asked() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.asked
}

func (p *Producer) change(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	select {
	case p.changes <- struct{}{}:
	default:
	}
}

// Inspect implements control.Source.
func (p *Producer) Inspect(context.Context) (*control.Snapshot, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.asked++
	if p.failure != nil {
		return nil, p.failure
	}
	s := &control.Snapshot{Producer: report.Producer{At: time.Now(), Session: p.session}, Manifest: p.entries, Intake: p.intake}
	running := 0
	for pod, held := range p.held {
		w := control.Worker{
			Identity: pod + "/boot/0", Pod: pod, InFlight: held, Done: p.done[pod],
			Retired: p.retired[pod], Unready: slices.Contains(p.unready, pod),
		}
		if held == 0 {
			w.IdleSince = p.idle[pod]
		} else if job, named := p.running[pod]; named {
			w.Running, w.RunningID, w.RunningSince = true, job.id, job.since
		}
		running += held
		s.Workers = append(s.Workers, w)
	}
	s.Scheduled = p.later
	s.Waiting, s.Running = p.waiting, running
	s.Dead = p.dead
	return s, nil
}

// RetirePods implements control.Source.
func (p *Producer) RetirePods(_ context.Context, uids []string) ([]control.PodRetirement, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.failure != nil {
		return nil, p.failure
	}
	answer := make([]control.PodRetirement, len(uids))
	for i, uid := range uids {
		if take := p.late[uid]; take != nil {
			take()
			delete(p.late, uid)
		}
		p.retired[uid] = true
		answer[i] = control.PodRetirement{PodUID: uid, Session: p.session}
		if held, registered := p.held[uid]; registered {
			answer[i].Workers, answer[i].Held = 1, held
		}
	}
	return answer, nil
}

// ReleasePods implements control.Source.
func (p *Producer) ReleasePods(_ context.Context, uids []string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, uid := range uids {
		delete(p.retired, uid)
	}
	return p.failure
}

// SetUnready implements control.Source.
func (p *Producer) SetUnready(_ context.Context, uids []string) error {
	p.change(func() { p.unready = uids })
	return nil
}

// ExplainCrash implements control.Source. The crash hit the pod's running job.
func (p *Producer) ExplainCrash(_ context.Context, podUID string, _ time.Time, _ string) (ids []string, _ error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if j, runs := p.running[podUID]; runs {
		ids = append(ids, j.id)
	}
	return ids, nil
}

// Gone implements control.Source. The worker answers no probe, so its jobs wait again.
func (p *Producer) Gone(_ context.Context, podUID string) (workers int, _ error) {
	p.change(func() {
		if held, registered := p.held[podUID]; registered {
			p.waiting += held
			workers = 1
		}
		delete(p.held, podUID)
	})
	return workers, nil
}

// Count implements control.Source.
func (p *Producer) Count(context.Context) (report.Totals, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return report.Totals{Session: p.session}, nil
}

// Notify implements control.Source.
func (p *Producer) Notify(changes chan<- struct{}) (stop func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.changes = changes
	return func() {}
}

// Measured implements control.Source.
func (*Producer) Measured(control.Rates) {}

// Compare implements control.Source. No job fails here, so it counts only those that the canaries have finished.
func (p *Producer) Compare(_ context.Context, sets []canary.Set) (control.Comparison, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	found := control.Comparison{Session: p.session, Tallies: make([]canary.Tally, len(sets))}
	for i, set := range sets {
		for _, pod := range set.Canaries {
			found.Tallies[i].Confirmed += p.done[pod]
		}
	}
	return found, p.failure
}

// RetryFailed implements control.Source.
func (*Producer) RetryFailed(context.Context) error { return nil }

//go:build e2e

package load

import (
	"context"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/internal/meter"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

// job runs until a scenario finishes it.
type job struct {
	submitted, began time.Time
	waited           time.Duration // for its first attempt
	worker           *corev1.Pod   // nil while it waits
	done             bool
	interruptions    int
}

// backlog is a producer whose workers run one job each. Only the test's goroutine changes it, so only others lock to read.
type backlog struct {
	*controltest.Producer

	mu                 sync.Mutex // also keeps a job from going to a worker while that is being retired
	opened             time.Time
	jobs               []*job
	workers            map[string]*job // by the UID of the pod; nil for an idle one
	confirmed          uint64
	worked             time.Duration
	arrivals, services meter.Rate
	jobTime            meter.JobTime
}

func newBacklog() *backlog {
	return &backlog{Producer: controltest.New(), opened: time.Now(), workers: map[string]*job{}}
}

func (b *backlog) submit(count int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for range count {
		b.jobs = append(b.jobs, &job{submitted: time.Now()})
	}
	b.Wait(len(b.waiting()))
}

func (b *backlog) finish(jobs ...*job) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, j := range jobs {
		j.done, b.workers[string(j.worker.UID)] = true, nil
		b.confirmed, b.worked = b.confirmed+1, b.worked+time.Since(j.began)
		b.Hold(string(j.worker.UID), 0)
	}
}

func (b *backlog) waiting() []*job {
	return slices.DeleteFunc(slices.Clone(b.jobs), func(j *job) bool { return j.worker != nil })
}

func (b *backlog) running() []*job {
	return slices.DeleteFunc(slices.Clone(b.jobs), func(j *job) bool { return j.worker == nil || j.done })
}

// dispatch takes the workers that run now. The job of any other one is interrupted, as if it outlasted drain.timeout.
func (b *backlog) dispatch(pods []*corev1.Pod) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for uid, j := range b.workers {
		if slices.ContainsFunc(pods, func(pod *corev1.Pod) bool { return string(pod.UID) == uid }) {
			continue
		}
		if j != nil {
			j.worker, j.interruptions = nil, j.interruptions+1
		}
		delete(b.workers, uid)
		b.Leave(uid)
		b.Wait(len(b.waiting()))
	}
	for _, pod := range pods {
		uid := string(pod.UID)
		if _, registered := b.workers[uid]; !registered {
			b.workers[uid] = nil
			b.Hold(uid, 0)
		}
		waiting := b.waiting()
		if len(waiting) == 0 || b.workers[uid] != nil || slices.Contains(b.Retired(), uid) {
			continue
		}
		j := waiting[0]
		if j.worker, j.began, b.workers[uid] = pod, time.Now(), j; j.interruptions == 0 {
			j.waited = time.Since(j.submitted)
		}
		b.Run(uid, "job", 0)
		b.Wait(len(waiting) - 1)
	}
}

// RetirePods implements control.PodSource.
func (b *backlog) RetirePods(ctx context.Context, uids []string) ([]control.PodRetirement, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.Producer.RetirePods(ctx, uids)
}

// Gone implements control.Source. It does nothing, because dispatch notices the end of a pod.
func (*backlog) Gone(context.Context, string) (workers int, _ error) { return 0, nil }

// Inspect implements control.Source. It adds the measurements by which pools scale.
func (b *backlog) Inspect(ctx context.Context) (*control.Snapshot, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	s, err := b.Producer.Inspect(ctx)
	if err != nil {
		return nil, err
	}
	now, accepted := time.Since(b.opened), uint64(len(b.jobs))
	b.arrivals.Observe(now, 1, accepted)
	b.services.Observe(now, 1, b.confirmed)
	b.jobTime.Observe(now, 1, b.confirmed, b.worked)
	s.Arrived, s.Confirmed = accepted, b.confirmed
	s.ArrivalRate, s.ServiceRate, s.JobTime = measured(b.arrivals.PerSecond()), measured(b.services.PerSecond()), measured(b.jobTime.Mean())
	if waiting := b.waiting(); len(waiting) > 0 {
		s.OldestAge = time.Since(waiting[0].submitted)
		s.UnstartedAge = s.OldestAge
	}
	return s, nil
}

func measured[T any](value T, known bool) *T {
	if !known {
		return nil
	}
	return &value
}

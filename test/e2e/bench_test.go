//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/workpull/operator/api/v1alpha1"
)

// These benchmarks are part of `make bench-elastic`. Each runs once and repeats by itself. A pod counts as created or
// deleted when a watch shows that.

var samples = flag.Int("samples", 100, "samples of each percentile in the benchmarks")

// reportTimes reports percentiles by the nearest rank.
func reportTimes(b *testing.B, name string, times []time.Duration) {
	b.Helper()
	slices.Sort(times)
	for _, p := range []int{50, 99, 100} {
		b.ReportMetric(1000*times[(len(times)*p+99)/100-1].Seconds(), fmt.Sprintf("%s-p%d-ms", name, p))
	}
}

// life has the times of a worker's pod. Those that have not come are zero.
type life struct {
	pod                           string
	created, ready, deleted, gone time.Time
}

// lives returns the workers that were created after a point of the history, the oldest first.
func (w *world) lives(from int) []*life {
	w.Helper()
	var lives []*life
	byUID := map[types.UID]*life{}
	for _, e := range w.history.after(w, from) {
		if e.kind == watch.Added && e.pod.Labels[v1alpha1.LabelPool] != "" {
			byUID[e.pod.UID] = &life{pod: e.pod.Name, created: e.at}
			lives = append(lives, byUID[e.pod.UID])
		}
		switch l := byUID[e.pod.UID]; {
		case l == nil:
		case e.kind == watch.Deleted:
			l.gone = e.at
		case e.pod.DeletionTimestamp != nil && l.deleted.IsZero():
			l.deleted = e.at
		case isReady(e.pod) && l.ready.IsZero():
			l.ready = e.at
		}
	}
	return lives
}

// countWorkers counts the workers' pods that meet a condition, without a request to the API server.
func (h *history) countWorkers(meets func(*corev1.Pod) bool) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	n := 0
	for _, pod := range h.now {
		if pod.Labels[v1alpha1.LabelPool] != "" && meets(pod) {
			n++
		}
	}
	return n
}

func (w *world) awaitCount(want int, meets func(*corev1.Pod) bool) {
	w.Helper()
	w.eventually(fmt.Sprintf("%d pods", want), func() error {
		if got := w.history.countWorkers(meets); got != want {
			return fmt.Errorf("there are %d", got)
		}
		return nil
	})
}

func exists(*corev1.Pod) bool    { return true }
func stays(pod *corev1.Pod) bool { return pod.DeletionTimestamp == nil }

// One job wakes a pool, which then returns to zero. The worker is due when the idle timeout has passed since the job's end.
func BenchmarkFromZeroAndBack(b *testing.B) {
	const idleSeconds = 1
	needOperator(b)
	w := newWorld(b, "wake")
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(3, idleSeconds)))
	w.awaitSize("workers", 0)
	var created, running, deleted []time.Duration
	for n := range *samples {
		from, job := w.history.mark(w), fmt.Sprint("job-", n)
		time.Sleep(rand.N(time.Second)) // any moment between two periodic reports of the producer
		sent := time.Now()
		in.submit(job, work{Sleep: rand.N(500 * time.Millisecond).String()})
		run := w.awaitRun(job, 1)
		w.awaitCount(0, exists)
		worker, due := w.lives(from)[0], time.Unix(idleSeconds, w.of("end")[job][0].Time)
		created = append(created, worker.created.Sub(sent))
		running = append(running, time.Unix(0, run.Time).Sub(sent))
		deleted = append(deleted, worker.deleted.Sub(due))
	}
	reportTimes(b, "created", created)
	reportTimes(b, "running", running)
	reportTimes(b, "deleted", deleted)
}

// The time from the first of 40 long jobs to 40 ready workers.
func BenchmarkFortyWorkers(b *testing.B) {
	const workers = 40
	needOperator(b)
	w := newWorld(b, "forty")
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(workers, 60)))
	w.awaitSize("workers", 0)
	begun := time.Now()
	in.submitMany("long", workers, work{Hold: "long"})
	w.awaitCount(workers, isReady)
	b.ReportMetric(time.Since(begun).Seconds(), "ready-s")
}

// The time from SIGKILL to the job's start on another worker. It includes the start of the command that sends the signal.
func BenchmarkKilledWorker(b *testing.B) {
	const workers = 3
	needOperator(b)
	w := newWorld(b, "killed")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", workers))
	var times []time.Duration
	for n := range *samples {
		job := fmt.Sprint("job-", n)
		in.submit(job, work{Hold: job})
		pod := w.pod(w.awaitRun(job, 1).Pod)
		killed := w.kill(pod, "SIGKILL")
		times = append(times, time.Unix(0, w.awaitRun(job, 2).Time).Sub(killed))
		w.release(job)
		w.must(env.api.Delete(w.ctx, pod), "delete the pod") // a second kill would begin the kubelet's backoff
		w.awaitCount(workers, func(p *corev1.Pod) bool { return p.UID != pod.UID && isReady(p) })
	}
	reportTimes(b, "resumed", times)
}

// Waves of long jobs raise a pool without an idle timeout. It shrinks while short jobs keep arriving. A job counts as
// interrupted if it ran twice, or ran at all while its pod was being deleted.
func BenchmarkScaleDownUnderLoad(b *testing.B) {
	const peak, trough = 24, 4
	needOperator(b)
	w := newWorld(b, "waves")
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(peak, 0), func(p *v1alpha1.WorkerPool) {
		p.Spec.Autoscaling.TargetJobsPerSlot = new(int32(1))
	}))
	var jobs []string
	submit := func(body work) {
		jobs = append(jobs, fmt.Sprint("job-", len(jobs)))
		in.submit(jobs[len(jobs)-1], body)
	}
	victims := func() []*life {
		return slices.DeleteFunc(w.lives(0), func(l *life) bool { return l.ready.IsZero() || l.deleted.IsZero() })
	}
	for wave := 0; len(victims()) < 3**samples; wave++ {
		for n := range peak {
			submit(work{Hold: fmt.Sprint(wave, "-", n)})
		}
		w.awaitCount(peak, func(p *corev1.Pod) bool { return stays(p) && isReady(p) })
		released := 0
		w.eventually("the end of the wave", func() error {
			w.release(fmt.Sprint(wave, "-", released))
			released++
			submit(work{Sleep: rand.N(300 * time.Millisecond).String()})
			if left := w.history.countWorkers(stays); released < peak || left > trough {
				return fmt.Errorf("%d workers are left", left)
			}
			return nil
		})
	}
	b.ReportMetric(float64(len(victims())), "victims")
	in.awaitDone(jobs...)
	w.awaitCount(0, exists)
	starts, ends, lives := w.of("start"), w.of("end"), w.lives(0)
	interrupted := 0
	for _, job := range jobs {
		start, end := starts[job][0], ends[job][0]
		if len(starts[job]) > 1 || slices.ContainsFunc(lives, func(l *life) bool {
			return l.pod == start.Pod && !l.deleted.IsZero() && start.Time < l.gone.UnixNano() && end.Time > l.deleted.UnixNano()
		}) {
			b.Logf("interrupted: %v %v", starts[job], ends[job])
			interrupted++
		}
	}
	b.ReportMetric(float64(len(jobs)), "jobs")
	b.ReportMetric(float64(interrupted), "interrupted")
}

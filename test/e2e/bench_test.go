//go:build e2e

package e2e

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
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
	pod                                  string
	uid                                  types.UID
	created, ready, deleted, ended, gone time.Time
}

// lives returns the workers that were created after a point of the history, the oldest first.
func (w *world) lives(from int) []*life {
	w.Helper()
	var lives []*life
	byUID := map[types.UID]*life{}
	for _, e := range w.history.after(w, from) {
		if e.kind == watch.Added && e.pod.Labels[v1alpha1.LabelPool] != "" {
			byUID[e.pod.UID] = &life{pod: e.pod.Name, uid: e.pod.UID, created: e.at}
			lives = append(lives, byUID[e.pod.UID])
		}
		l := byUID[e.pod.UID]
		if l != nil && l.ended.IsZero() && (e.kind == watch.Deleted || podstate.Ended(e.pod)) {
			l.ended = e.at
		}
		switch {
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

// Waves of long jobs raise a pool without an idle timeout. It shrinks while short jobs keep arriving.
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
	b.ReportMetric(float64(len(jobs)), "jobs")
	b.ReportMetric(float64(len(w.interrupted(jobs))), "interrupted")
}

// interrupted returns the jobs that ran twice, or ran at all while their pod was being deleted. All pods must be gone.
func (w *world) interrupted(jobs []string) (found []string) {
	w.Helper()
	starts, ends, lives := w.of("start"), w.of("end"), w.lives(0)
	for _, job := range jobs {
		start, end := starts[job][0], ends[job][0]
		if len(starts[job]) > 1 || slices.ContainsFunc(lives, func(l *life) bool {
			return l.pod == start.Pod && !l.deleted.IsZero() && start.Time < l.gone.UnixNano() && end.Time > l.deleted.UnixNano()
		}) {
			w.Logf("interrupted: %v %v", starts[job], ends[job])
			found = append(found, job)
		}
	}
	return found
}

// Two pools with waiting jobs take turns at one GPU. Each job ends after its worker was retired. The place is free when
// the watch shows that the worker's pod has ended or is gone, whichever comes first.
func BenchmarkPlaceChangesHands(b *testing.B) {
	needOperator(b)
	w := newWorld(b, "turns")
	w.advertiseGPUs(1)
	w.create(w.gpuBudget(1))
	pools := []intake{w.openInBudget("even", 1), w.openInBudget("odd", 1)}
	submit := func(n int) { pools[n%2].submit(fmt.Sprint("job-", n), work{Hold: fmt.Sprint("job-", n)}) }
	submit(0)
	w.awaitRun("job-0", 1)
	submit(1)
	for n := range *samples {
		submit(n + 2)
		pools[n%2].awaitRetired()
		time.Sleep(rand.N(time.Second)) // any moment between two periodic reports of the producer
		w.release(fmt.Sprint("job-", n))
		w.awaitRun(fmt.Sprint("job-", n+1), 1)
	}
	ends, lives := w.of("end"), w.lives(0)
	require.Len(b, lives, *samples+1, "one pod for each job")
	var afterFree, afterJob []time.Duration
	for n, next := range lives[1:] {
		afterFree = append(afterFree, next.created.Sub(lives[n].ended))
		afterJob = append(afterJob, next.created.Sub(time.Unix(0, ends[fmt.Sprint("job-", n)][0].Time)))
	}
	reportTimes(b, "after-free", afterFree)
	reportTimes(b, "after-job", afterJob)
}

// awaitRetired waits until the producer has retired its only worker. A pool's status would show that later.
func (i intake) awaitRetired() {
	i.Helper()
	i.eventually("a retired worker of Producer "+i.name, func() error {
		status, err := i.status()
		if err == nil && (len(status.Workers) != 1 || !status.Workers[0].Retired) {
			err = fmt.Errorf("its workers are %+v", status.Workers)
		}
		return err
	})
}

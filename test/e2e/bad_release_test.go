//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestBadReleaseUnderLoadGoesBack(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		workers       int32
		length, every time.Duration
		fullBudget    bool
	}{
		"quick":  {workers: 2, length: 100 * time.Millisecond, every: time.Second},
		"slow":   {workers: 4, length: 10 * time.Second, every: 5 * time.Second},
		"budget": {workers: 2, length: 100 * time.Millisecond, every: time.Second, fullBudget: true},
	} {
		t.Run(name, func(t *testing.T) {
			shareOperator(t)
			w := newWorld(t, "release-"+name)
			pool := w.pool("workers", "jobs", c.workers)
			if c.fullBudget {
				budget := w.gpuBudget(int64(c.workers))
				budget.Spec.Resource = "" // it counts workers
				w.create(budget)
				pool.Spec.Budget = &v1alpha1.BudgetReference{Name: budgetName}
				pool.Spec.Autoscaling = &v1alpha1.Autoscaling{MinReplicas: &c.workers, MaxReplicas: 4}
			}
			in := w.start(w.producer("jobs", twoAttempts), pool)
			stop := in.submitEvery(c.every, "job", work{Sleep: c.length.String()})
			in.awaitDone("job-0", "job-1")

			good := w.deploy("bad", failsJobs)
			w.plugin().refuses(v1alpha1.ReasonJobsFail, rolloutStatus()...)
			w.awaitWayBack(good)
			in.deployFix()
			in.awaitDone(stop()...)
		})
	}
}

func TestBadReleaseOfAnIdlePoolGoesBackWhenJobsCome(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ workers, jobs int }{"zero": {0, 200}, "one": {1, 1}} {
		t.Run(name, func(t *testing.T) {
			shareOperator(t)
			w := newWorld(t, "release-"+name)
			pool := w.pool("workers", "jobs", 1)
			if c.workers == 0 {
				autoscaled(4, 2)(pool)
				pool.Spec.Strategy.TryTemplate = true
			}
			w.create(w.producer("jobs", twoAttempts), pool)
			in := w.intake("jobs")
			in.awaitDone(in.submitMany("before", 1, work{})...)
			in.awaitWorkers(c.workers)
			w.plugin().run(rolloutStatus()...) // a worker can finish a job before its pod is ready

			good := w.deploy("bad", failsJobs)
			w.plugin().run(rolloutStatus()...)
			in.awaitWorkers(c.workers)
			in.awaitDone(in.submitMany("job", c.jobs, work{})...)
			w.awaitWayBack(good)
			in.deployFix()
		})
	}
}

func TestFixReplacesABadReleaseDuringAnOutage(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "release-outage")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 2))
	stop := in.submitEvery(time.Second, "job", work{})
	in.awaitDone("job-0")
	w.awaitWayBack(w.deploy("bad", failsJobs))

	end := w.beginOutage()
	w.awaitJobsFailing(metav1.ConditionTrue, v1alpha1.ReasonCircuitBreakerTripped, topCommand)
	w.deploy("fix", doesJobs)
	w.plugin().run(rolloutStatus()...)
	end()
	in.awaitDone(stop()...)
	w.plugin().run(rolloutStatus()...)
	w.awaitPool("workers")
}

func TestPoisonJobDiesAndItsReleaseStays(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "release-poison")
	in := w.start(w.producer("jobs", twoAttempts), w.pool("workers", "jobs", 1))
	in.awaitDone(in.submitMany("before", 1, work{})...)
	w.deploy("good", doesJobs)
	w.plugin().run(rolloutStatus()...)

	in.submit("poison", work{Fail: 1000})
	w.awaitCause("workers", v1alpha1.ReasonRollingOut, "checking")
	w.eventually("the poison job dead", func() error {
		if status := in.now(); status.Dead != 1 {
			return fmt.Errorf("the status is %+v", status)
		}
		return nil
	})
	w.plugin().run(rolloutStatus()...)
	w.awaitPool("workers")
}

func TestReleaseIsJudgedWhateverTheBackoff(t *testing.T) {
	t.Parallel()
	for how, then := range map[string]func(w *world, in intake, good string){
		"1": func(w *world, _ intake, good string) {
			w.plugin().refuses(v1alpha1.ReasonJobsFail, rolloutStatus()...)
			w.awaitWayBack(good)
		},
		"kind": func(w *world, in intake, good string) {
			w.plugin().run(rolloutStatus()...)
			in.submit("rare", work{}, "Workpull-Header-Kind", "rare")
			w.awaitCause("workers", v1alpha1.ReasonJobsFail, `"rare"`)
			w.awaitWayBack(good)
			in.awaitDone("rare")
		},
		"hangs": func(w *world, _ intake, _ string) {
			w.plugin().refuses("do not finish", rolloutStatus()...)
			time.Sleep(4 * time.Minute) // one pod keeps its job for five, because it may be loading a model
		},
		"cold": func(w *world, _ intake, _ string) { w.plugin().run(rolloutStatus()...) },
	} {
		t.Run(how, func(t *testing.T) {
			shareOperator(t)
			w := newWorld(t, "backoff-"+how)
			pool := w.pool("workers", "jobs", 1)
			pool.Spec.Drain.Timeout = &metav1.Duration{Duration: 5 * time.Second}
			in := w.start(w.producer("jobs", func(p *v1alpha1.Producer) { p.Spec.Delivery.Backoff.Initial.Duration = 30 * time.Minute }), pool)
			in.awaitDone(in.submitMany("before", 10, work{})...)
			stop := in.submitEvery(time.Second, "job", work{})
			in.awaitDone("job-0", "job-1")
			then(w, in, w.deploy("next", func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_BROKEN", how) }))
			in.awaitDone(stop()...)
		})
	}
}

func twoAttempts(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 2 }

func failsJobs(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_BROKEN", "1") }
func doesJobs(p *v1alpha1.WorkerPool)  { workerEnv(p, "E2E_BROKEN", "") }

func rolloutStatus() []string { return []string{"rollout", "status", "pool/workers", patience} }

// deploy gives the pool workers a new template, and returns the revision that it had before.
func (w *world) deploy(release string, change func(*v1alpha1.WorkerPool)) (before string) {
	w.Helper()
	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) {
		before = p.Status.CurrentRevision
		workerEnv(p, "E2E_REVISION", release)
		change(p)
	})
	w.Logf("%s: release %s is applied", time.Now().Format(time.TimeOnly), release)
	return before
}

// awaitWayBack waits until the pool workers reports that its template fails jobs, and has only pods of a good revision
// and one trial.
func (w *world) awaitWayBack(good string) {
	w.Helper()
	w.awaitCause("workers", v1alpha1.ReasonJobsFail, topCommand)
	w.Logf("%s: the template has failed", time.Now().Format(time.TimeOnly))
	w.plugin().refuses(topCommand, rolloutStatus()...)
	w.awaitReasonInTop()
	w.eventually("only workers of revision "+good, func() error {
		var others []string
		for name, pod := range w.workers("workers") {
			if pod.Labels[v1alpha1.LabelRevision] != good {
				others = append(others, name)
			}
		}
		if len(others) > 1 {
			return fmt.Errorf("the pods %s have other revisions", others)
		}
		return nil
	})
	p := &v1alpha1.WorkerPool{}
	w.must(w.get("workers", p), "read the pool")
	require.Equal(w, good, p.Status.LastGoodRevision)
	for _, kind := range []string{v1alpha1.ConditionDegraded, v1alpha1.ConditionStalled} {
		require.NoError(w, wantCondition(p.Status.Conditions, kind, metav1.ConditionTrue, p.Generation))
	}
}

// deployFix requires that a corrected template is rolled out and runs the next job, and that no job has died.
func (i intake) deployFix() {
	i.Helper()
	from := i.history.mark(i.world)
	i.deploy("fix", doesJobs)
	i.plugin().run(rolloutStatus()...)
	i.submit("fixed", work{})
	i.awaitDone("fixed")
	ran, p := i.awaitRun("fixed", 1), &v1alpha1.WorkerPool{}
	i.must(i.get("workers", p), "read the pool")
	require.True(i, slices.ContainsFunc(i.history.after(i.world, from), func(e podEvent) bool {
		return string(e.pod.UID) == ran.UID && e.pod.Labels[v1alpha1.LabelRevision] == p.Status.Template.Revision
	}), "pod %s has an older template", ran.Pod)
	require.Zero(i, i.now().Dead, "dead jobs")
}

// submitEvery submits a job at each interval, and repeats it until it is accepted. stop returns the accepted jobs.
func (i intake) submitEvery(interval time.Duration, prefix string, body any) (stop func() []string) {
	i.Helper()
	data, err := json.Marshal(body)
	i.must(err, "encode a job")
	ctx, cancel := context.WithCancel(i.Context())
	var ids []string
	var running sync.WaitGroup
	running.Go(func() {
		for ticks := time.Tick(interval); ctx.Err() == nil; <-ticks {
			id := fmt.Sprintf("%s-%d", prefix, len(ids))
			answer, _ := i.do(ctx, http.MethodPost, "/v1/jobs?id="+id, data, "Content-Type", "application/json")
			if answer.code == http.StatusAccepted || answer.code == http.StatusOK {
				ids = append(ids, id)
			}
		}
	})
	return func() []string {
		cancel()
		running.Wait()
		return ids
	}
}

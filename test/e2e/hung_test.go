//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/producer"
)

// plainServer runs one job at a time, and does not notice a cancellation.
func TestPodOfAHungServerIsReplaced(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "handler-hung")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1, python(plainServer)))
	hung := w.follow("workers-0")
	in.submit("hung", greeting{Name: "Ann", Seconds: 86400})
	hung.await(w, "job hung attempt 1 started")
	in.succeed("cancel the job", func() reply { return in.call(http.MethodPost, "/v1/jobs/hung/cancel", nil) })
	in.submit("next", greeting{Name: "Ann"})

	w.eventually("the canceled job dropped", func() error {
		job, err := in.job("hung")
		if err == nil && job.State != producer.Dropped {
			return fmt.Errorf("it is %s", job.State)
		}
		return err
	})
	w.awaitGone("workers-0")
	in.awaitDone("next")
	if got, want := hung.all(w), []string{"job hung attempt 1 started"}; !slices.Equal(got, want) {
		t.Errorf("the hung server printed %q, want %q", got, want)
	}
	w.awaitPool("workers")
	if s := in.now(); s.Rejected != 0 {
		t.Errorf("want no failed attempt, got %+v", s)
	}
}

// While stubbornServer runs a job, it ignores SIGTERM and prints a line ten times a second.
var stubbornServer = "import os, signal; busy = set(); signal.signal(signal.SIGTERM, lambda *_: busy or os._exit(0))" +
	strings.Replace(plainServer, `time.sleep(job["seconds"])`, `while True: busy.add(1); print("job runs", flush=True); time.sleep(0.1)`, 1)

// The second pod is free for the retry all the time.
func TestRetryOfAHungJobStartsAfterItsKill(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "hung-retry")
	in := w.start(w.producer("jobs", func(p *v1alpha1.Producer) {
		p.Spec.Delivery.MaxAttempts, p.Spec.Delivery.JobTimeout = 2, &metav1.Duration{Duration: 5 * time.Second}
	}), w.pool("workers", "jobs", 2, python(stubbornServer)))
	in.submit("hung", greeting{Name: "Ann"})
	var logs []*output
	for attempt := 1; attempt <= 2; attempt++ {
		var job producer.JobStatus
		w.eventually(fmt.Sprintf("attempt %d running", attempt), func() (err error) {
			if job, err = in.job("hung"); err == nil && (job.State != producer.Running || job.Attempt != attempt) {
				return fmt.Errorf("it is %+v", job)
			}
			return err
		})
		logs = append(logs, w.follow(job.Pod))
	}
	retried := logs[1].await(w, "job hung attempt 2 started")
	lines := logs[0].all(w)
	if last := logs[0].times[len(lines)-1]; last.After(retried) {
		t.Errorf("the first attempt ran for %s beside the second", last.Sub(retried))
	}
	w.eventually("the job dead", func() error {
		job, err := in.job("hung")
		if err == nil && (job.State != producer.Dead || job.Reason != "timed out after 5s") {
			return fmt.Errorf("it is %+v", job)
		}
		return err
	})
	w.awaitPool("workers")
}

// The time-out reaches a running producer. It then ends a job whose server never answers, so that a rollout can end.
func TestTimeoutEndsAHungJobAndItsRollout(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "timeout")
	in := w.start(w.producer("jobs", func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 1 }), w.pool("workers", "jobs", 1, python(plainServer)))
	since := in.now().Since
	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Delivery.JobTimeout = &metav1.Duration{Duration: 5 * time.Second} })
	w.eventually("the time-out in force", func() error {
		if s := in.now(); s.Settings[podenv.JobTimeout] != "5s" || !s.Since.Equal(since) {
			return fmt.Errorf("the status is %+v", s)
		}
		return nil
	})
	hung := w.follow("workers-0")
	in.submit("hung", greeting{Name: "Ann", Seconds: 86400})
	hung.await(w, "job hung attempt 1 started")
	update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_REVISION", "2") })

	w.eventually("the job dead", func() error {
		job, err := in.job("hung")
		if err == nil && (job.State != producer.Dead || job.Reason != "timed out after 5s") {
			return fmt.Errorf("it is %+v", job)
		}
		return err
	})
	w.awaitGone("workers-0")
	w.awaitPool("workers")
	in.submit("next", greeting{Name: "Ann"})
	in.awaitDone("next")
}

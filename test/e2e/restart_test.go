//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// The producer's process gets SIGKILL: a queue in memory is lost with it, which
// is said and not hidden.
func TestRestartedProducerReportsItsLoss(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "producer")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 2))

	in.submit("done", work{})
	in.awaitDone("done")
	in.submit("running", work{Hold: "running"})
	w.awaitRun("running", 1)
	lost := append(in.submitMany("lost", 5, work{Hold: "running"}), "running")
	before := in.now()

	pod := w.producerPod("jobs")
	killed := w.kill(pod, "SIGKILL")
	w.eventually("a new incarnation of the producer", func() error {
		status, err := in.status()
		if err == nil && !status.Since.After(before.Since) {
			return fmt.Errorf("the one that answers is from %s", status.Since)
		}
		return err
	})
	t.Logf("SIGKILL of the producer: it answers again after %.1f s", time.Since(killed).Seconds())
	status := in.now()
	if status.Accepted != 0 || status.Confirmed != 0 {
		t.Errorf("want a new incarnation that knows no job, got %+v", status)
	}
	for _, id := range append(lost, "done") {
		answer := in.call(http.MethodGet, "/v1/jobs/"+id, nil)
		if answer.code != http.StatusNotFound || !strings.Contains(answer.body, "since "+status.Since.Format(time.RFC3339)) ||
			!strings.Contains(answer.body, "in memory") {
			t.Errorf("job %s of before the restart: want 404 that says since when the memory queue exists, got %d %s", id, answer.code, answer.body)
		}
	}
	log, err := logs(w.ctx, w.ns, pod.Name, podenv.ProducerContainer, false)
	w.must(err, "read the producer's log")
	if !strings.Contains(log, "the queue is in memory") {
		t.Errorf("the producer's log does not say that what an earlier process held is lost:\n%s", log)
	}

	in.awaitWorkers(2)
	t.Logf("both workers are registered again after %.1f s", time.Since(killed).Seconds())
	w.release("running")
	in.submit("new", work{})
	in.awaitDone("new")
	w.ranOnce("new")
	w.awaitProducer("jobs")
	w.awaitPool("workers")

	// Stopped in order, it says how many jobs go with it.
	in.submit("held", work{Hold: "held"})
	w.awaitRun("held", 1)
	pod = w.producerPod("jobs")
	w.kill(pod, "SIGTERM")
	w.eventually("the loss in the log of the producer that stopped", func() error {
		log, err := logs(w.ctx, w.ns, pod.Name, podenv.ProducerContainer, true)
		if err == nil && !strings.Contains(log, `"lost":1`) {
			return fmt.Errorf("the log is\n%s", log)
		}
		return err
	})
	w.release("held")
	in.awaitWorkers(2)
	in.submit("last", work{})
	in.awaitDone("last")
}

// A change of delivery settings reaches the producer that runs, and jobs in its memory
// stay. A change that replaces its pod is announced with what it costs.
func TestSettingsReachTheRunningProducer(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "settings")
	in := w.start(w.producer("jobs"))
	pod := w.producerPod("jobs")
	in.submitMany("waiting", 5, work{})
	before := in.now()

	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 3 })
	changed := time.Now()
	w.eventually("the settings in force", func() error {
		status, err := in.status()
		if err == nil && status.Settings[podenv.MaxAttempts] != "3" {
			return fmt.Errorf("they are %v", status.Settings)
		}
		return err
	})
	t.Logf("the producer has the settings after %.1f s", time.Since(changed).Seconds())
	if status := in.now(); !status.Since.Equal(before.Since) || status.Waiting != 5 {
		t.Errorf("want the same process with 5 jobs waiting, got %+v", status)
	}

	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { onSafeNode(p) })
	w.eventually("another pod", func() error {
		var old corev1.Pod
		if err := w.get(pod.Name, &old); err == nil && old.UID == pod.UID && old.DeletionTimestamp == nil {
			return fmt.Errorf("pod %s is still there", pod.Name)
		}
		return nil
	})
	w.awaitProducer("jobs")
	events := w.kubectl("get", "events", "--field-selector", "reason="+v1alpha1.EventPodsReplaced, "-o", "jsonpath={.items[*].message}")
	want := "replacing pod " + pod.Name + " because of a change to spec.template.spec.nodeSelector" +
		"; the queue is in memory, so unfinished jobs will be lost (currently 5)"
	if events != want {
		t.Errorf("want one event %q, got %q", want, events)
	}
	if status := in.now(); status.Settings[podenv.MaxAttempts] != "3" {
		t.Errorf("want the settings in the next pod too, got %v", status.Settings)
	}
}

// The operator's process gets SIGKILL while workers are busy: nothing happens
// to them, and the next process goes on.
func TestRestartedOperatorTouchesNothing(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "operator")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 2))
	in.submit("busy", work{Hold: "busy"})
	w.awaitRun("busy", 1)

	from := w.history.mark(w)
	pods, err := operatorPods(w.ctx)
	w.must(err, "list the operator's pods")
	if len(pods) != 1 {
		t.Fatalf("want one pod of the operator, got %d", len(pods))
	}
	killed := w.kill(&pods[0], "SIGKILL")
	ids := in.submitMany("meanwhile", 20, work{})

	w.kubectl("scale", "workerpool/workers", "--replicas=3")
	w.awaitPool("workers")
	t.Logf("SIGKILL of the operator: the next process has scaled a pool after %.1f s", time.Since(killed).Seconds())
	in.awaitWorkers(3)
	if made, deleted := w.history.workers(w, "workers", from); len(made) != 1 || made[0] != "workers-2" || len(deleted) != 0 {
		t.Errorf("want pod workers-2 made and none deleted, got %v made, %v deleted", made, deleted)
	}
	for _, e := range w.history.after(w, from) {
		if e.pod.DeletionTimestamp != nil {
			t.Errorf("pod %s is being deleted", e.pod.Name)
		}
	}
	w.release("busy")
	ids = append(ids, "busy")
	in.awaitDone(ids...)
	w.ranOnce(ids...)
	w.kubectl("scale", "workerpool/workers", "--replicas=1")
	w.awaitPool("workers")
}

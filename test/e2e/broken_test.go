//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/runtime/producer"
)

func TestBrokenWorkerIsNamedAndReplacedAndNoJobDies(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "broken-worker")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 4))
	in.awaitWorkers(4)
	w.awaitPool("workers")
	time.Sleep(canary.WarmUp) // a younger pod may be warming up, and is replaced later
	broken := w.pod("workers-0")
	w.breakWorker(broken)

	// There are always more jobs than the other pods take, so the broken one gets a job after each pause.
	var ids []string
	w.eventually("the end of the broken pod", func() error {
		if s := in.now(); s.Waiting+s.InFlight < 8 {
			ids = append(ids, in.submitMany(fmt.Sprint("after-", len(ids)), 8, map[string]string{"sleep": "500ms"})...)
		}
		if pod, there := w.workers("workers")[broken.Name]; there && pod.UID == broken.UID {
			return fmt.Errorf("it is still there after %d jobs", len(ids))
		}
		return nil
	})
	in.awaitDone(ids...)
	if dead := in.now().Dead; dead > 0 {
		t.Errorf("%d jobs are dead", dead)
	}
	w.awaitPool("workers")
	w.awaitNote(v1alpha1.EventWorkersPaused, fmt.Sprintf("paused pod %s on node %s ", broken.Name, broken.Spec.NodeName))
	w.awaitNote(v1alpha1.EventWorkerDeleted, "pod "+broken.Name+" (failed jobs that other pods finished)")
}

// awaitNote waits for an Event with a reason and a part of its message.
func (w *world) awaitNote(reason, part string) {
	w.Helper()
	w.eventually(fmt.Sprintf("the Event %s with %q", reason, part), func() error {
		var events corev1.EventList
		if err := env.api.List(w.ctx, &events, client.InNamespace(w.ns), client.MatchingFields{"reason": reason}); err != nil {
			return err
		}
		var notes []string
		for i := range events.Items {
			notes = append(notes, events.Items[i].Message)
		}
		if !slices.ContainsFunc(notes, func(note string) bool { return strings.Contains(note, part) }) {
			return fmt.Errorf("the messages are %q", notes)
		}
		return nil
	})
}

// overfill writes 4 MiB, and then runs until its pod is killed.
const overfill = `printf '%4194304s' '' >/scratch/file; exec sleep 3600`

// The first two evictions make the job a suspect, and each further one uses an attempt. The kubelet measures a volume
// about once a minute, so each eviction has a wait of its own.
func TestJobThatOverfillsItsVolumeEndsDead(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "overfill")
	jobs := w.producer("jobs", func(p *v1alpha1.Producer) { p.Spec.Delivery.MaxAttempts = 2 })
	in := w.start(jobs, w.pool("workers", "jobs", 1, execIn("e2e-shell", "sh", "-c", overfill), func(p *v1alpha1.WorkerPool) {
		drainTimeout(time.Minute)(p) // an eviction does not wait for it, and the end of a failed test does
		pod, limit := &p.Spec.Template.Spec, resource.MustParse("2Mi")
		pod.Volumes = []corev1.Volume{{Name: "scratch", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: &limit}}}}
		pod.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "scratch", MountPath: "/scratch"}}
	}))
	in.submit("large", text("x"))

	var job producer.JobStatus
	for run := 1; job.State != producer.Dead; run++ {
		if run > 4 {
			t.Fatalf("the job is not dead after four evictions: %+v", job)
		}
		for _, step := range []struct {
			what    string
			running bool
		}{{"start", true}, {"eviction", false}} {
			w.eventually(fmt.Sprint(step.what, " ", run, " of the job"), func() (err error) {
				if job, err = in.job("large"); err == nil && (job.State == producer.Running) != step.running {
					return fmt.Errorf("the job is %+v", job)
				}
				return err
			})
		}
		t.Logf("after eviction %d: %+v", run, job)
	}
	if job.Attempt != 2 || !strings.HasPrefix(job.Pod, "workers-") {
		t.Errorf("want attempt 2 and the name of a pod, got %+v", job)
	}
}

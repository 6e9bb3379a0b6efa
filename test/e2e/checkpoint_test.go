//go:build e2e

package e2e

import (
	"fmt"
	"testing"
	"time"

	"github.com/workpull/operator/api/v1alpha1"
)

// savingWorker has jobs of an hour, which end as soon as they have moved.
const savingWorker = `
import time, workpull
def handle(job):
    if job.checkpoint is None:
        print("job", job.id, "attempt", job.attempt, "started")
        for step in range(36000):
            time.sleep(0.1)
            job.save(step)
workpull.serve(handle)
`

func saving(p *v1alpha1.WorkerPool) {
	before := p.Spec.Template.Spec
	python(savingWorker)(p)
	p.Spec.Template.Spec.Affinity, p.Spec.Template.Spec.Containers[0].Resources = before.Affinity, before.Containers[0].Resources
}

// moves checks that the job of an hour goes on elsewhere after a change, without a failed attempt.
func moves(w *world, in intake, pod string, change func()) {
	in.submit("hour", text(""))
	w.eventually("the job runs", func() error {
		if s := in.now(); s.Running != 1 {
			return fmt.Errorf("the status is %+v", s)
		}
		return nil
	})
	w.follow(pod).await(w, "job hour attempt 1 started")
	began := time.Now()
	change()
	in.awaitDone("hour")
	w.Logf("the job has gone on after %.1f s", time.Since(began).Seconds())
	if s := in.now(); s.Rejected != 0 {
		w.Errorf("want no failed attempt, got %+v", s)
	}
}

func TestJobOfAnHourMovesForADrain(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "move-drain")
	in := w.start(w.producer("jobs", onSafeNode), w.pool("workers", "jobs", 1, onNodes("node2", "node3"), saving))
	moves(w, in, "workers-0", func() {
		node := w.workers("workers")["workers-0"].Spec.NodeName
		w.cordon(node)
		_, err := w.drain(node, "workers", patience)
		w.must(err, "drain "+node)
	})
}

func TestJobOfAnHourMovesForARollout(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "move-rollout")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1, saving))
	moves(w, in, "workers-0", func() {
		update(w, "workers", &v1alpha1.WorkerPool{}, func(p *v1alpha1.WorkerPool) { workerEnv(p, "E2E_REVISION", "2") })
		w.awaitGone("workers-0")
	})
}

func TestJobOfAnHourMovesForABudget(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "move-budget")
	w.advertiseGPUs(2)
	w.create(w.gpuBudget(1))
	chat, speech := w.openInBudget("chat", 1, saving), w.openInBudget("speech", 1)
	moves(w, chat, "chat-0", func() { speech.awaitDone(speech.submitMany("speech", 1, work{})...) })
}

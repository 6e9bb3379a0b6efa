//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/job"
)

func serves(lanes ...string) func(*v1alpha1.WorkerPool) {
	return func(p *v1alpha1.WorkerPool) { p.Spec.Lanes = lanes }
}

// awaitDetail waits until a job waits for a reason.
func (i intake) awaitDetail(id string, want job.Detail) {
	i.Helper()
	i.eventually(fmt.Sprintf("the detail %s of job %s", want, id), func() error {
		var j job.Info
		err := i.ask("/v1/jobs/"+id, &j)
		if err == nil && j.Detail != want {
			err = fmt.Errorf("it is %+v", j)
		}
		return err
	})
}

// One Producer feeds a pool in Go and a pool in Python. Each sleeps while only the other has jobs.
func TestLanesFeedPoolsWithTwoImages(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "lanes")
	const kind = "Workpull-Header-Kind"
	w.create(w.producer("jobs", onVolume(w.volume()), func(p *v1alpha1.Producer) {
		p.Spec.Lanes = &[]v1alpha1.Lane{
			{Name: "greetings", Kinds: []string{"greet.*"}},
			{Name: "imports", Kinds: []string{"import"}, Concurrency: new(int32(1))},
		}
	}), w.pool("light", "jobs", 0, autoscaled(3, 2), concurrency(2), serves(job.DefaultLane, "imports")))
	w.awaitProducer("jobs")
	in, first := w.intake("jobs"), w.producerPod("jobs").UID

	w.awaitReason(v1alpha1.ConditionLanesServed, v1alpha1.ReasonNoPool, "")
	in.submit("ann", greeting{Name: "Ann"}, kind, "greet.person")
	in.awaitDetail("ann", job.NoPool)
	w.create(w.pool("heavy", "jobs", 0, autoscaled(2, 2), python(""), serves("greetings")))
	in.awaitDone("ann")
	require.Empty(t, w.workers("light"))
	w.awaitSize("heavy", 0)

	asleep := w.history.mark(w)
	defer w.release("import")
	imports := []string{"import-0", "import-1", "import-2"}
	for _, id := range imports {
		in.submit(id, work{Hold: "import"}, kind, "import")
	}
	w.awaitRun(imports[0], 1)
	in.awaitDetail(imports[1], job.LaneFull)
	mails := in.submitMany("mail", 20, work{})
	in.awaitDone(mails...)
	require.Len(t, w.of("start"), len(mails)+1)
	_, most := w.history.leastReady(w, "heavy", asleep)
	require.Zero(t, most)

	plugin := w.plugin()
	plugin.run("pause", "jobs", "--lane", "greetings")
	w.awaitProducer("jobs")
	in.submit("bob", greeting{Name: "Bob"}, "Workpull-Lane", "greetings")
	in.awaitDetail("bob", job.LanePaused)
	require.Equal(t, first, w.producerPod("jobs").UID, "neither a new pool nor a pause replaces the producer")

	w.kubectl("delete", "pod", "-n", w.ns, w.producerPod("jobs").Name)
	in.awaitDetail("bob", job.LanePaused)
	in.awaitDetail(imports[1], job.LaneFull)
	plugin.run("resume", "jobs", "--lane", "greetings")
	w.release("import")
	in.awaitDone(append(imports, "bob")...)
	w.ranOnce(append(mails, imports...)...)
	require.Len(t, w.of("start"), len(mails)+len(imports), "the pool in Go has got no greeting")

	update(w, "light", &v1alpha1.WorkerPool{}, serves(job.DefaultLane, "imports", "greetings"))
	w.awaitReason(v1alpha1.ConditionLanesServed, v1alpha1.ReasonLanesOverlap, "")
}

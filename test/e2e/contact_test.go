//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/workpull/operator/workpull"
)

// awaitNoAnnouncements waits out the 35 s in which a ready producer calls new workers.
func (i intake) awaitNoAnnouncements() { <-time.After(40 * time.Second) }

// A worker with a full buffer is cut off for longer than its lease. Only its running job runs twice.
func TestCutOffWorkerStartsNoBufferedJob(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "cut")
	in := w.start(w.producer("jobs", onSafeNode), w.pool("workers", "jobs", 1, onNodes("node2")))
	in.awaitDone(in.submitMany("quick", 100, work{})...) // they deepen the buffer
	in.submit("running", work{Hold: "running"})
	w.awaitRun("running", 1)
	behind := in.submitMany("behind", 20, work{Sleep: "100ms"})
	if held := in.now().InFlight; held < 2 {
		t.Fatalf("the worker holds %d jobs, want some behind the running one", held)
	}

	w.must(env.node(w.ctx, "cut", "node2"), "cut node2 off")
	mend := w.mender("node2")
	in.awaitWaiting(len(behind) + 1)
	w.release("running")
	w.eventually("the end of the running job", func() error {
		if len(w.of("end")["running"]) == 0 {
			return fmt.Errorf("the records are %v", w.of("start")["running"])
		}
		return nil
	})
	mended := time.Now()
	mend()
	in.awaitDone(append(behind, "running")...)
	w.ranOnce(behind...)
	for _, id := range behind {
		if start := w.of("start")[id][0]; start.Time < mended.UnixNano() {
			t.Errorf("the worker started a requeued job while it was cut off: %v", start)
		}
	}
}

// Long jobs run beside an idle worker, which would get every job that the producer takes for lost.
// The cluster's DNS keeps the address of a producer's old pod for 30 s.
func TestJobsRunOnceWhateverDNSDoes(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "dns")
	in := w.start(w.producer("jobs", onVolume(w.volume())), w.pool("workers", "jobs", 4))
	long := in.submitMany("long", 3, work{Hold: "long"})
	for _, id := range long {
		w.awaitRun(id, 1)
	}
	replaceProducer := func(during string) {
		deleted := time.Now()
		w.kubectl("delete", "pod/"+w.producerPod("jobs").Name)
		since := in.awaitIncarnation(deleted).Since
		in.awaitWorkers(4)
		t.Logf("%s: all workers are registered %.1f s after the new producer started", during, time.Since(since).Seconds())
		in.submit(during, work{})
		in.awaitDone(during)
	}
	replaceProducer("cache")

	w.kubectl("--namespace", "kube-system", "scale", "deployment/coredns", "--replicas", "0")
	t.Cleanup(func() {
		for _, args := range [][]string{{"scale", "--replicas", "3"}, {"rollout", "status"}} {
			if _, err := env.kubectl(context.Background(), append(args, "--namespace", "kube-system", "deployment/coredns")...); err != nil {
				t.Errorf("start the cluster's DNS again: %v", err)
			}
		}
	})
	w.kubectl("--namespace", "kube-system", "wait", "--for", "delete", "pod", "--selector", "k8s-app=kube-dns", "--timeout", "5m")
	<-time.After(2 * workpull.DefaultLease) // the length of the fault
	if status := in.now(); status.Requeued != 0 || len(status.Workers) != 4 {
		t.Errorf("want four workers and no requeued job after two leases without DNS, got %+v", status)
	}
	replaceProducer("outage")

	w.release("long")
	in.awaitDone(long...)
	w.ranOnce(long...)
}

//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/runtime/producer"
)

func TestInstallByChart(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "chart")
	w.start(w.producer("jobs"), w.pool("workers", "jobs", 2))

	// A person reads the columns: each has a heading and a value.
	w.wantTable([]string{"NAME", "AVAILABLE", "REASON", "ENDPOINT", "WAITING", "BUFFERED", "RUNNING", "DEAD", "AGE", "MESSAGE"},
		[]string{"jobs", "True", v1alpha1.ReasonReady, "http://jobs." + w.ns + ".svc", "0", "0", "0", "0"}, "get", "producers")
	w.wantTable([]string{"NAME", "PRODUCER", "DESIRED", "READY", "BUSY", "IDLE", "LIMITED", "BY", "UPDATED", "AVAILABLE", "REASON", "AGE", "MESSAGE"},
		[]string{"workers", "jobs", "2", "2", "0", "2", "2", "True", v1alpha1.ReasonReady}, "get", "workerpools")
	both := w.kubectl("get", "producers,workerpools")
	for _, want := range []string{"producer.workpull.dev/jobs", "workerpool.workpull.dev/workers"} {
		if !strings.Contains(both, want) {
			t.Errorf("kubectl get producers,workerpools lacks %s:\n%s", want, both)
		}
	}
	t.Logf("kubectl get producers,workerpools\n%s", both)
	for _, name := range []string{"wpp", "wp", "workpull"} {
		if out := w.kubectl("get", name, "-o", "name"); strings.TrimSpace(out) == "" {
			t.Errorf("kubectl get %s shows nothing", name)
		}
	}
	for name, pod := range w.workers("workers") {
		if len(pod.Finalizers) > 0 {
			t.Errorf("pod %s has finalizers %v, want none (S21)", name, pod.Finalizers)
		}
	}
}

// wantTable waits until a table has one row, which goes on with an age and a message. A probe that
// a busy machine answers late changes the row for a moment.
func (w *world) wantTable(headings, row []string, args ...string) {
	w.Helper()
	w.eventually("the table of kubectl "+strings.Join(args, " "), func() error {
		out, err := env.kubectl(w.ctx, append([]string{"-n", w.ns}, args...)...)
		if err != nil {
			return err
		}
		lines := strings.Split(strings.TrimSpace(out), "\n")
		if len(lines) != 2 {
			return fmt.Errorf("want a heading and one row, got\n%s", out)
		}
		if got := strings.Fields(lines[0]); strings.Join(got, " ") != strings.Join(headings, " ") {
			return fmt.Errorf("want the columns %v, got %v", headings, got)
		}
		if got := strings.Fields(lines[1]); len(got) < len(row)+2 || strings.Join(got[:len(row)], " ") != strings.Join(row, " ") {
			return fmt.Errorf("want %v, an age and a message, got %v", row, got)
		}
		return nil
	})
}

func TestJobsAreDoneOnce(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "jobs")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 3, onNodes("node1", "node2")))

	// Three jobs at once need all three workers.
	ids := in.submitMany("held", 3, work{Hold: "all"})
	for _, id := range ids {
		w.awaitRun(id, 1)
	}
	w.release("all")
	start := time.Now()
	ids = append(ids, in.submitMany("job", 197, work{Sleep: "20ms"})...)
	accepted := time.Since(start)
	in.awaitDone(ids...)
	t.Logf("197 jobs of 20 ms over HTTP: accepted in %.2f s, confirmed after %.2f s", accepted.Seconds(), time.Since(start).Seconds())
	w.ranOnce(ids...)

	pods, nodes := map[string]int{}, map[string]int{}
	for _, runs := range w.of("start") {
		for _, r := range runs {
			pods[r.Pod]++
			nodes[r.Node]++
		}
	}
	if len(pods) != 3 || len(nodes) != 2 {
		t.Errorf("want jobs at 3 pods on 2 nodes, got pods %v, nodes %v", pods, nodes)
	}
	status := in.now()
	if status.Accepted != 200 || status.Confirmed != 200 || status.Requeued != 0 || status.Waiting+status.InFlight+status.Delayed != 0 {
		t.Errorf("want 200 accepted and confirmed, none requeued or left, got %+v", status)
	}

	// Only a rejected job is tried again.
	in.submit("stubborn", work{Fail: 2})
	in.awaitDone("stubborn")
	if starts := w.of("start")["stubborn"]; len(starts) != 3 || starts[2].Attempt != 3 {
		t.Errorf("want three attempts, the last numbered 3, got %v", starts)
	}
}

// A job is accepted and kept before there is any worker (B7).
func TestJobsWaitForTheFirstWorker(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "first")
	in := w.start(w.producer("jobs"))
	ids := in.submitMany("early", 20, work{})
	in.awaitWaiting(len(ids))
	w.create(w.pool("workers", "jobs", 1))
	in.awaitDone(ids...)
	w.ranOnce(ids...)
}

func TestMembersBesideAttachedWorkers(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "members")
	in := w.start(w.producer("jobs"), w.pool("attached", "jobs", 3), w.pool("members", "jobs", 3, asMembers))

	ids := in.submitMany("each", 6, work{Hold: "each"}) // at once, so that each pod has one
	for _, id := range ids {
		w.awaitRun(id, 1)
	}
	w.release("each")
	ids = append(ids, in.submitMany("job", 300, work{Sleep: "20ms"})...)
	in.awaitDone(ids...)
	w.ranOnce(ids...)
	pods := map[string]int{}
	for _, runs := range w.of("start") {
		pods[runs[0].Pod]++
	}
	t.Logf("jobs by pod: %v", pods)
	for _, pool := range []string{"attached", "members"} {
		for name, pod := range w.workers(pool) {
			if pods[name] == 0 {
				t.Errorf("pod %s of pool %s did no job", name, pool)
			}
			mounted := pod.Spec.AutomountServiceAccountToken == nil || *pod.Spec.AutomountServiceAccountToken
			if mounted != (pool == "members") {
				t.Errorf("pod %s of pool %s: API token mounted is %v", name, pool, mounted)
			}
		}
	}

	// A member that dies loses nothing either.
	in.submit("held", work{Hold: "held"})
	first := w.awaitRun("held", 1)
	killed := w.kill(w.pod(first.Pod), "SIGKILL")
	second := w.awaitRun("held", 2)
	t.Logf("worker %s killed: its job runs on %s %.2f s later", first.Pod, second.Pod, time.Unix(0, second.Time).Sub(killed).Seconds())
	w.release("held")
	in.awaitDone("held")
	in.awaitWorkers(6)

	// Nor does it take along what the others need to find the producer.
	for name := range w.workers("members") {
		before := in.now().Workers
		w.kill(w.pod(name), "SIGKILL")
		w.eventually("another worker for that in "+name, func() error {
			for _, now := range in.now().Workers {
				if now.Pod == name && slices.ContainsFunc(before, func(b producer.WorkerStatus) bool { return b.Identity == now.Identity }) {
					return fmt.Errorf("%s still counts", now.Identity)
				}
			}
			return nil
		})
		in.awaitWorkers(6)
	}
}

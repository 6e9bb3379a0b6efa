//go:build e2e

package e2e

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/client"
)

// largeJob is a little less than the default maxJobBytes.
const largeJob = 1_000_000

// padding returns about that many bytes of random text, which neither Pebble nor PostgreSQL compresses.
func padding(bytes int) string {
	random := make([]byte, bytes*3/4)
	_, _ = rand.Read(random) // never fails
	return base64.StdEncoding.EncodeToString(random)
}

// limited keeps the producer on the safe node, and gives its container a limit.
func limited(name corev1.ResourceName, amount string) func(*v1alpha1.Producer) {
	return func(p *v1alpha1.Producer) {
		onSafeNode(p)
		p.Spec.Template.Spec.Containers[0].Resources.Limits = corev1.ResourceList{name: resource.MustParse(amount)}
	}
}

// recommendedMemory is the limit of docs/operate/production.md.
var recommendedMemory = limited(corev1.ResourceMemory, "512Mi")

// remembering lets the producer report the state of each job at the end of a test, also after a restart.
func remembering(p *v1alpha1.Producer) {
	p.Spec.Delivery.DeduplicationWindow = &metav1.Duration{Duration: 168 * time.Hour}
}

// Many clients upload large jobs at once, and tiny jobs join the backlog of large ones, before and
// after a restart. The producer stays within its limit.
func TestMixedBacklogFitsTheMemoryLimit(t *testing.T) {
	for name, queue := range map[string]func(*world) func(*v1alpha1.Producer){
		"embedded": func(w *world) func(*v1alpha1.Producer) { return onVolume(w.volume()) },
		"postgres": func(w *world) func(*v1alpha1.Producer) { w.database(); return inPostgres(1) },
	} {
		t.Run(name, func(t *testing.T) {
			needOperator(t)
			w := newWorld(t, "memory")
			in := w.start(w.producer("jobs", queue(w), recommendedMemory, remembering), w.pool("slow", "jobs", 1, concurrency(2)))
			large, tiny := work{Sleep: "1s", Pad: padding(largeJob)}, work{}

			ids := in.submitAtOnce(0, crowd{"large", 750, 300, large}, crowd{"beside", 1000, 10, tiny})
			ids = append(ids, in.submitAtOnce(0, crowd{"behind", 1000, 10, tiny})...)
			in.logPeakMemory("with the backlog")

			in.awaitIncarnation(w.kill(w.producerPod("jobs"), "SIGKILL"))
			ids = append(ids, in.submitAtOnce(1, crowd{"restarted", 1000, 10, tiny})...)
			in.logPeakMemory("after the restart")

			w.create(w.pool("fast", "jobs", 2, concurrency(16)))
			in.awaitEmpty(1)
			in.awaitDone(ids...)
			w.ran(ids)
			in.logPeakMemory("after the last job")
			w.history.await(w)
			w.must(w.history.producerHarm(1), "check the producer")
		})
	}
}

// A queue in memory refuses jobs before they exceed the limit.
func TestMemoryQueueRefusesBeforeTheMemoryLimit(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "memory")
	in := w.start(w.producer("jobs", recommendedMemory))
	ids, refusal := in.fill("large", 1, 600)
	if refusal.code != http.StatusTooManyRequests || refusal.header.Get("Retry-After") == "" {
		t.Fatalf("want 429 with Retry-After, got %+v", refusal)
	}
	in.logPeakMemory("with the backlog")

	w.create(w.pool("workers", "jobs", 1, concurrency(4)))
	in.awaitDone(ids...)
	w.ranOnce(ids...)
	in.submit("again", work{Pad: padding(largeJob)})
	in.logPeakMemory("after the last job")
	w.history.await(w)
	w.must(w.history.producerHarm(0), "check the producer")
}

// crowd is a number of clients that share the submission of equal jobs.
type crowd struct {
	prefix        string
	jobs, clients int
	body          work
}

// submitAtOnce submits the jobs of all crowds with the Go client, which retries after 429 and 503, and returns their ids.
// It fails at once if the producer has ended more often than the test has killed it.
func (i intake) submitAtOnce(kills int32, crowds ...crowd) (ids []string) {
	i.Helper()
	// On a busy machine, the last of many uploads waits for longer than the default of two minutes.
	c, err := client.New(i.url(), client.Config{Transport: env.http.Transport, RetryFor: 15 * time.Minute})
	i.must(err, "make a client")
	ctx, fail := context.WithCancelCause(i.ctx)
	defer fail(nil)
	go func() {
		for ; ctx.Err() == nil; time.Sleep(poll) {
			if err := i.history.producerHarm(kills); err != nil {
				fail(err)
			}
		}
	}()
	begun := time.Now()
	var clients sync.WaitGroup
	for _, crowd := range crowds {
		todo := make(chan string, crowd.jobs)
		for n := range crowd.jobs {
			id := fmt.Sprintf("%s-%d", crowd.prefix, n)
			ids = append(ids, id)
			todo <- id
		}
		close(todo)
		for range crowd.clients {
			clients.Go(func() {
				for id := range todo {
					if _, err := c.Submit(ctx, client.Job{ID: id, JSON: crowd.body}); err != nil {
						fail(fmt.Errorf("job %s: %w", id, err))
						return
					}
				}
			})
		}
	}
	clients.Wait()
	i.must(context.Cause(ctx), "submit the jobs "+crowds[0].prefix)
	i.Logf("%d jobs accepted in %.1f s, and %d wait", len(ids), time.Since(begun).Seconds(), i.now().Waiting)
	return ids
}

// fill has each client submit large jobs until one is refused. It returns the accepted jobs and a refusal.
// It fails if the producer ends, or accepts more jobs than most.
func (i intake) fill(prefix string, clients, most int) (ids []string, refusal reply) {
	i.Helper()
	body := fmt.Appendf(nil, `{"pad":%q}`, padding(largeJob))
	var mu sync.Mutex
	var next atomic.Int64
	var group sync.WaitGroup
	for range clients {
		group.Go(func() {
			for n := next.Add(1); n <= int64(most) && i.history.producerHarm(0) == nil; n = next.Add(1) {
				id := fmt.Sprintf("%s-%d", prefix, n)
				answer, err := i.do(i.ctx, http.MethodPost, "/v1/jobs?id="+id, body, "Content-Type", "application/json")
				if err != nil { // the history will have the cause
					time.Sleep(poll)
					continue
				}
				if strings.Contains(answer.body, "was not stored within") { // a slow disk, and no refusal
					continue
				}
				mu.Lock()
				if answer.code != http.StatusAccepted {
					refusal = answer
					mu.Unlock()
					return
				}
				ids = append(ids, id)
				mu.Unlock()
			}
		})
	}
	group.Wait()
	i.Logf("%d large jobs accepted, then: %d %s", len(ids), refusal.code, refusal.body)
	i.must(i.history.producerHarm(0), "fill the queue")
	if refusal.code == 0 {
		i.Fatalf("none of %d large jobs was refused", most)
	}
	return ids, refusal
}

// awaitEmpty waits until the producer has no job left. It fails as submitAtOnce does.
func (i intake) awaitEmpty(kills int32) {
	i.Helper()
	i.eventually("no job left", func() error {
		i.must(i.history.producerHarm(kills), "wait for the last job")
		s, err := i.status()
		if left := s.Waiting + s.InFlight + s.Delayed; left > 0 {
			return fmt.Errorf("%d are left", left)
		}
		return err
	})
}

// producerHarm returns an error if a producer's pod was evicted, or its container was killed for its memory or
// has restarted more often than the test has killed it.
func (h *history) producerHarm(kills int32) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, e := range h.events {
		if e.pod.Labels[v1alpha1.LabelComponent] != v1alpha1.ComponentProducer {
			continue
		}
		// An evicted producer exits with code 0, so its pod has no reason.
		if phase := e.pod.Status.Phase; e.pod.DeletionTimestamp == nil && (phase == corev1.PodSucceeded || phase == corev1.PodFailed) {
			return fmt.Errorf("pod %s has ended without a deletion, as after an eviction", e.pod.Name)
		}
		for _, c := range e.pod.Status.ContainerStatuses {
			ends := []*corev1.ContainerStateTerminated{c.State.Terminated, c.LastTerminationState.Terminated}
			if slices.ContainsFunc(ends, func(end *corev1.ContainerStateTerminated) bool { return end != nil && end.Reason == "OOMKilled" }) {
				return fmt.Errorf("pod %s was OOMKilled", e.pod.Name)
			}
			if c.RestartCount > kills {
				return fmt.Errorf("pod %s has restarted %d times, want at most %d: %v", e.pod.Name, c.RestartCount, kills, ends[1])
			}
		}
	}
	return nil
}

// logPeakMemory logs the most resident memory that the producer's process has had. The peak of its
// cgroup would include the page cache, which grows to the limit.
func (i intake) logPeakMemory(when string) {
	i.Helper()
	pod := i.producerPod(i.name)
	id := strings.TrimPrefix(pod.Status.ContainerStatuses[0].ContainerID, "containerd://")
	tasks, err := env.onNode(i.ctx, pod.Spec.NodeName, "ctr", "--namespace", "k8s.io", "tasks", "list")
	peak := "unknown"
	if pid := regexp.MustCompile(id + `\s+(\d+)`).FindStringSubmatch(tasks); pid != nil {
		peak, err = env.onNode(i.ctx, pod.Spec.NodeName, "grep", "VmHWM", "/proc/"+pid[1]+"/status")
	}
	if err != nil {
		peak = err.Error()
	}
	i.Logf("the producer's peak memory %s: %s", when, strings.Join(strings.Fields(peak), " "))
}

//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// An ephemeral queue refuses jobs before the kubelet evicts its pod, empties itself, and accepts jobs again.
// Admission adds the limit, so the operator does not know it.
func TestEphemeralQueueRefusesBeforeItsPodIsEvicted(t *testing.T) {
	shareOperator(t)
	const limit = 256 << 20
	w := newWorld(t, "ephemeral")
	w.create(&corev1.LimitRange{
		ObjectMeta: metav1.ObjectMeta{Name: "storage", Namespace: w.ns},
		Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{{
			Type:    corev1.LimitTypeContainer,
			Default: corev1.ResourceList{corev1.ResourceEphemeralStorage: *resource.NewQuantity(limit, resource.BinarySI)},
		}}},
	})
	in := w.start(w.producer("jobs", onSafeNode, remembering, func(p *v1alpha1.Producer) {
		p.Spec.Queue = v1alpha1.Queue{Embedded: &v1alpha1.EmbeddedQueue{Ephemeral: true}}
	}))
	// Many clients make large commits, and with them large logs.
	for round, clients := range []int{100, 4} {
		// The second round starts with jobs that fit only if those of the first have left the disk.
		first := in.submitMany(fmt.Sprint("first", round), round*limit/3/largeJob, work{Pad: padding(largeJob)})
		ids, refusal := in.fill(fmt.Sprint("round", round), clients, 2*limit/largeJob)
		if refusal.code != http.StatusServiceUnavailable || refusal.header.Get("Retry-After") == "" || !strings.Contains(refusal.body, "the queue is full") {
			t.Fatalf("want 503 for a full queue, with Retry-After, got %+v", refusal)
		}
		used := w.awaitStorageUsage(w.producerPod("jobs"))
		t.Logf("the kubelet counts %d of %d MiB", used>>20, limit>>20)
		if used > limit {
			t.Fatal("the pod exceeds its limit")
		}

		ids = append(ids, first...)
		w.create(w.pool("workers", "jobs", 1, concurrency(4)))
		in.awaitDone(ids...)
		w.ranOnce(ids...)
		in.awaitEmpty(0) // a job that got 503 may be stored later
		w.kubectl("delete", "workerpool/workers", "--cascade=foreground")
	}
	w.history.await(w)
	w.must(w.history.producerHarm(0), "check the producer")
}

// awaitStorageUsage waits for the kubelet's next measurement of a producer's queue. It returns the bytes that the kubelet
// compares with the pod's limit.
func (w *world) awaitStorageUsage(pod *corev1.Pod) (used int64) {
	w.Helper()
	since := time.Now()
	w.eventually("a new measurement of the volume of pod "+pod.Name, func() error {
		w.must(w.history.producerHarm(0), "wait for the kubelet")
		time.Sleep(10 * poll) // a summary is expensive
		data, err := env.pods.CoreV1().RESTClient().Get().AbsPath("/api/v1/nodes", pod.Spec.NodeName, "proxy/stats/summary").DoRaw(w.ctx)
		if err != nil {
			return err
		}
		var summary struct {
			Pods []struct {
				PodRef struct{ UID string }
				Volume []struct {
					Name string
					Time time.Time
				}
				Storage struct{ UsedBytes int64 } `json:"ephemeral-storage"`
			}
		}
		w.must(json.Unmarshal(data, &summary), "decode the kubelet's summary")
		for _, p := range summary.Pods {
			for _, v := range p.Volume {
				if p.PodRef.UID == string(pod.UID) && v.Name == "workpull-queue" && v.Time.After(since) {
					used = p.Storage.UsedBytes
					return nil
				}
			}
		}
		return fmt.Errorf("there is none since %s", since)
	})
	return used
}

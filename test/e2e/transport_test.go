//go:build e2e

package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
)

func mutualTLS(p *v1alpha1.Producer) { p.Spec.Security.Transport = v1alpha1.TransportMutualTLS }
func plain(p *v1alpha1.Producer)     { p.Spec.Security.Transport = v1alpha1.TransportPlain }

// awaitReason waits until a condition of Producer jobs has a reason, and a message with this end.
func (w *world) awaitReason(condition, reason, end string) {
	w.Helper()
	w.eventually(condition+" is "+reason, func() error {
		var p v1alpha1.Producer
		err := w.get("jobs", &p)
		if c := meta.FindStatusCondition(p.Status.Conditions, condition); err == nil && (c == nil || c.Reason != reason || !strings.HasSuffix(c.Message, end)) {
			err = fmt.Errorf("it is %v", c)
		}
		return err
	})
}

// The transport is switched on and off under load. Each switch has to wait for a long job, and the operator is killed meanwhile.
func TestSwitchOfTheTransportRunsEveryJobOnce(t *testing.T) {
	needOperator(t)
	t.Run("Embedded", func(t *testing.T) {
		w := newWorld(t, "switch")
		w.switchOnAndOff(w.producer("jobs", onSafeNode, onVolume(w.volume()), plain))
	})
	t.Run("Standby", func(t *testing.T) {
		w := newWorld(t, "switch")
		w.database()
		w.switchOnAndOff(w.producer("jobs", inPostgres(2), plain))
	})
}

func (w *world) switchOnAndOff(p *v1alpha1.Producer) {
	in := w.start(p, w.pool("workers", "jobs", 2), w.pool("members", "jobs", 1, asMembers))
	var ids []string
	for _, step := range []struct {
		name    string
		change  func(*v1alpha1.Producer)
		secured string
	}{{"on", mutualTLS, v1alpha1.ReasonIntakeOpen}, {"off", plain, v1alpha1.ReasonPlain}} {
		in.submit(step.name, work{Hold: step.name})
		busy, producer := w.awaitRun(step.name, 1).Pod, w.producerPod("jobs")
		ids = append(append(ids, step.name), in.submitMany(step.name+"-before", 40, work{Sleep: "100ms"})...)
		update(w, "jobs", &v1alpha1.Producer{}, step.change)
		w.awaitReason(v1alpha1.ConditionReady, v1alpha1.ReasonSwitchingTransport, "stop: "+busy)

		operators, err := operatorPods(w.ctx)
		w.must(err, "list the operator's pods")
		w.kill(&operators[0], "SIGKILL")
		// The kubelet would wait twice as long before each restart in the same pod.
		w.must(env.api.Delete(w.ctx, &operators[0], client.GracePeriodSeconds(0)), "delete the operator's pod")
		ids = append(ids, in.submitMany(step.name+"-during", 20, work{})...)
		if now := w.producerPod("jobs"); now.UID != producer.UID {
			w.Error("the producer was replaced while a job ran")
		}
		w.release(step.name)
		w.awaitRun(ids[len(ids)-1], 1)
		in.awaitDone(ids...)
		in.awaitWorkers(3)
		w.awaitReason(v1alpha1.ConditionSecured, step.secured, "")
	}
	w.ranOnce(ids...)
}

// stepKeys makes the next step of a rotation due, and waits until every pod has its files.
func (w *world) stepKeys() {
	w.Helper()
	var before, after corev1.Secret
	update(w, children.KeysSecret, &before, func(s *corev1.Secret) {
		var rotation map[string]any
		w.must(json.Unmarshal(s.Data["jobs.rotation"], &rotation), "read the rotation")
		rotation["lastStep"] = time.Now().Add(-11 * time.Minute)
		s.Data["jobs.rotation"], _ = json.Marshal(rotation)
	})
	w.eventually("all pods have new keys", func() error {
		if err := w.get(children.KeysSecret, &after); err != nil || bytes.Equal(before.Data["jobs.trust"], after.Data["jobs.trust"]) {
			return errors.Join(err, errors.New("the Secret has the old keys"))
		}
		// A change of a pod makes its kubelet update the files at once.
		w.kubectl("annotate", "pods", "--all", "--overwrite", "example.com/sync="+time.Now().Format(time.RFC3339Nano))
		var pods corev1.PodList
		w.must(env.api.List(w.ctx, &pods, client.InNamespace(w.ns)), "list the pods")
		for i := range pods.Items {
			pod := &pods.Items[i]
			file := filepath.Join("/var/lib/kubelet/pods", string(pod.UID), "volumes/kubernetes.io~secret/workpull-tls/ca.pem")
			if text, err := env.onNode(w.ctx, pod.Spec.NodeName, "cat", file); err != nil || !strings.Contains(text+"\n", string(after.Data["jobs.trust"])) {
				return errors.Join(err, fmt.Errorf("pod %s has the old keys", pod.Name))
			}
		}
		return nil
	})
}

// After each step, a new worker connects to the first producer. From the second step on, its first keys would not do.
func TestRotationUnderLoadRestartsNothing(t *testing.T) {
	needOperator(t)
	w := newWorld(t, "rotate")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1), w.pool("members", "jobs", 1, asMembers))
	in.submit("long", work{Hold: "long"})
	w.awaitRun("long", 1)
	ids, from := []string{"long"}, w.history.mark(w)
	w.kubectl("annotate", "producer/jobs", v1alpha1.AnnotationRotate+"=leaked")
	for step := range 3 {
		ids = append(ids, in.submitMany(fmt.Sprint("step", step), 100, work{Sleep: "100ms"})...)
		w.stepKeys()
		w.kubectl("scale", "workerpool/members", fmt.Sprint("--replicas=", step+2))
		in.awaitWorkers(step + 3)
	}
	w.awaitReason(v1alpha1.ConditionSecured, v1alpha1.ReasonIntakeOpen, "admits anyone")
	w.kubectl("exec", w.producerPod("jobs").Name, "--", "/workpull", "top", "--once")
	w.release("long")
	in.awaitDone(ids...)
	w.ranOnce(ids...)
	if restarts := w.kubectl("get", "pods", "-o", "jsonpath={..restartCount}"); strings.TrimSpace(restarts) != "0 0 0 0 0 0" {
		t.Errorf("want six containers without a restart, got %s", restarts)
	}
	for _, pool := range []string{"workers", "members"} {
		if _, deleted := w.history.workers(w, pool, from); len(deleted) > 0 {
			t.Errorf("the pods %v were deleted", deleted)
		}
	}
}

// All slots register with the new producer at once, and each connection costs a handshake.
func TestProducerWithLittleCPURepeatsNoJob(t *testing.T) {
	needOperator(t)
	t.Run("Attached", func(t *testing.T) { restartWithLittleCPU(t, v1alpha1.MembershipAttached, 8, 100, "250m") })
	t.Run("Member", func(t *testing.T) { restartWithLittleCPU(t, v1alpha1.MembershipMember, 6, 50, "100m") })
}

func restartWithLittleCPU(t *testing.T, membership v1alpha1.Membership, pods, each int32, workerCPU string) {
	slots := int(pods * each)
	w := newWorld(t, "handshakes")
	limit := func(cpu string) corev1.ResourceRequirements {
		return corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m")}, Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)},
		}
	}
	p, pool := w.producer("jobs", onSafeNode, onVolume(w.volume())), w.pool("workers", "jobs", pods, concurrency(each))
	p.Spec.Template.Spec.Containers[0].Resources, pool.Spec.Template.Spec.Containers[0].Resources = limit("250m"), limit(workerCPU)
	pool.Spec.Worker.Membership = membership
	pool.Spec.Drain.Timeout = &metav1.Duration{Duration: time.Second}
	in := w.start(p, pool)
	ids := in.submitMany("long", slots/2, work{Sleep: "1h"})
	for _, id := range ids {
		w.awaitRun(id, 1)
	}
	deleted := time.Now()
	w.kubectl("delete", "pod/jobs-producer-0")
	in.awaitIncarnation(deleted)
	in.awaitWorkers(slots)
	t.Logf("all slots are registered %.1f s after the deletion", time.Since(deleted).Seconds())
	in.awaitWaiting(0)
	if n := w.producerPod("jobs").Status.ContainerStatuses[0].RestartCount; n > 0 {
		t.Errorf("the new producer has restarted %d times", n)
	}
	for id, starts := range w.of("start") {
		if len(starts) > 1 {
			t.Fatalf("job %s started %d times", id, len(starts))
		}
	}
}

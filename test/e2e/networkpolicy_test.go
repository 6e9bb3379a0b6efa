//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

// apiServer is the address from which the tests' requests reach an intake.
const apiServer = "198.18.0.250/32"

// closed gives a Producer NetworkPolicies that admit the tests to its intake.
func closed(p *v1alpha1.Producer) {
	p.Spec.Security.NetworkPolicy = &v1alpha1.NetworkPolicy{IntakeFrom: []v1alpha1.NetworkPeer{{IPBlock: &v1alpha1.IPBlock{CIDR: apiServer}}}}
}

// printOpen takes arguments of the form name:host:port, and prints name:port of those that accept a connection.
const printOpen = `
import socket, sys
for name, host, port in (target.split(":") for target in sys.argv[1:]):
    with socket.socket() as s:
        s.settimeout(2)
        if s.connect_ex((host, int(port))) == 0:
            print(name + ":" + port)
`

// visitor starts a pod of the application "web". The function waits until the pod reaches exactly the wanted targets.
func (w *world) visitor() (reaches func(targets []string, want string)) {
	w.createPod(&corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "visitor", Labels: map[string]string{"app": "web"}},
		Spec: corev1.PodSpec{NodeName: safeNode, Containers: []corev1.Container{{
			Name: "visitor", Image: env.image("e2e-python"), Command: []string{"python3", "-c", "import signal; signal.pause()"},
		}}},
	})
	return func(targets []string, want string) {
		w.Helper()
		w.eventually(fmt.Sprintf("a pod of %s reaches only %q", w.ns, want), func() error {
			out, err := env.kubectl(w.ctx, append([]string{"-n", w.ns, "exec", "visitor", "--", "python3", "-c", printOpen}, targets...)...)
			if got := strings.Join(strings.Fields(out), " "); err == nil && got != want {
				err = fmt.Errorf("it reaches %q", got)
			}
			return err
		})
	}
}

func targetsAt(name string, pod *corev1.Pod, ports ...int) (targets []string) {
	for _, port := range ports {
		targets = append(targets, fmt.Sprintf("%s:%s:%d", name, pod.Status.PodIP, port))
	}
	return targets
}

// The policies are turned on and off while a job runs.
func TestNetworkPoliciesKeepStrangersOut(t *testing.T) {
	shareOperator(t)
	w, elsewhere := newWorld(t, "closed"), newWorld(t, "stranger")
	neighborReaches, strangerReaches := w.visitor(), elsewhere.visitor()
	in := w.open(w.pool("workers", "jobs", 0, autoscaled(2, 2)))
	in.submit("long", work{Hold: "long"})
	busy := w.awaitRun("long", 1).Pod
	w.awaitSize("workers", 1)
	producer := w.producerPod("jobs")
	targets := append(targetsAt("producer", producer, 8080, 8081, 9000, 9001, 9002, 9003, 9004), targetsAt("worker", w.pod(busy), 8081, 9000)...)
	const all = "producer:8080 producer:8081 producer:9000 producer:9001 producer:9002 producer:9003 producer:9004 worker:8081 worker:9000"
	strangerReaches(targets, all)

	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Security.NetworkPolicy = &v1alpha1.NetworkPolicy{} })
	strangerReaches(targets, "")
	neighborReaches(targets, "producer:8080 producer:8081 worker:8081")

	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) {
		closed(p)
		policy := p.Spec.Security.NetworkPolicy
		policy.IntakeFrom = append(policy.IntakeFrom, v1alpha1.NetworkPeer{
			NamespaceSelector: metav1.SetAsLabelSelector(map[string]string{corev1.LabelMetadataName: elsewhere.ns}),
			PodSelector:       metav1.SetAsLabelSelector(map[string]string{"app": "web"}),
		})
	})
	strangerReaches(targets, "producer:8080")
	neighborReaches(targets, "producer:8081 worker:8081")
	in.submit("beside", work{})
	in.awaitDone("beside") // by a new worker

	update(w, "jobs", &v1alpha1.Producer{}, func(p *v1alpha1.Producer) { p.Spec.Security.NetworkPolicy = nil })
	strangerReaches(targets, all)
	w.release("long")
	in.awaitDone("long")
	w.ranOnce("long", "beside")
	if now := w.producerPod("jobs"); now.UID != producer.UID {
		t.Errorf("pod %s has replaced %s", now.Name, producer.Name)
	}
}

// freezeFirewall keeps a node from learning of new pods, as a busy network plug-in does.
func (w *world) freezeFirewall(node string) (thaw func()) {
	signal := func(name string) {
		_, err := env.onNode(w.ctx, node, "sh", "-c", "kill -"+name+" $(grep -lx kube-router /proc/[0-9]*/comm | cut -d/ -f3)")
		w.must(err, "signal the firewall of "+node)
	}
	signal("STOP")
	thaw = sync.OnceFunc(func() { signal("CONT") })
	w.Cleanup(thaw)
	return thaw
}

// The workers' node refuses a new producer's connections for a while. An idle worker on another node would get every job
// that the producer takes for lost.
func TestLateNetworkPolicyRepeatsNoJob(t *testing.T) {
	needOperator(t)
	for _, membership := range []v1alpha1.Membership{v1alpha1.MembershipAttached, v1alpha1.MembershipMember} {
		t.Run(string(membership), func(t *testing.T) {
			w := newWorld(t, "late")
			in := w.start(w.producer("jobs", onSafeNode, onVolume(w.volume()), closed),
				w.pool("busy", "jobs", 2, onNodes("node2"), func(p *v1alpha1.WorkerPool) { p.Spec.Worker.Membership = membership }))
			long := in.submitMany("long", 2, work{Hold: "long"})
			for _, id := range long {
				w.awaitRun(id, 1)
			}
			w.create(w.pool("idle", "jobs", 1, onNodes("node3")))
			in.awaitWorkers(3)

			thaw := w.freezeFirewall("node2")
			deleted := time.Now()
			w.kubectl("delete", "pod/jobs-producer-0")
			w.eventually("the new producer's first try", func() error {
				log, err := logs(w.ctx, w.ns, "jobs-producer-0", v1alpha1.ProducerContainer, false)
				if err == nil && !strings.Contains(log, "accepting jobs") && !strings.Contains(log, "cannot reach any Member") {
					err = fmt.Errorf("the log is\n%s", log)
				}
				return err
			})
			<-time.After(5 * time.Second) // the length of the fault
			thaw()
			in.awaitIncarnation(deleted)
			in.awaitWorkers(3)
			if membership == v1alpha1.MembershipMember {
				if log := w.kubectl("logs", "jobs-producer-0"); !strings.Contains(log, `"gossip":["`) {
					t.Errorf("the producer has formed a second cluster:\n%s", log)
				}
			}
			w.release("long")
			in.awaitDone(long...)
			w.ranOnce(long...)
		})
	}
}

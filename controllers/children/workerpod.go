package children

import (
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// WorkerPod is the pod of a pool in a slot. It has no finalizer, so its deletion never waits for the operator.
// With a handler, it needs SetAgentImage too.
func WorkerPod(w *v1alpha1.WorkerPool, slot int, revision string) *corev1.Pod {
	template := w.Spec.Template.DeepCopy()
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Name:        PodName(w.Name, slot),
			Namespace:   w.Namespace,
			Annotations: EvictionAnnotations(w, template.Annotations, w.Spec.EvictionSafe() == v1alpha1.EvictionSafeAlways),
			Labels: overlay(template.Labels, overlay(PoolLabels(w.Name, w.Spec.ProducerRef.Name), map[string]string{
				v1alpha1.LabelRevision:   revision,
				v1alpha1.LabelMembership: string(w.Spec.Worker.Membership),
			})),
			OwnerReferences: []metav1.OwnerReference{
				*metav1.NewControllerRef(w, v1alpha1.GroupVersion.WithKind(v1alpha1.WorkerPoolKind)),
			},
		},
		Spec: template.Spec,
	}
	if ClosedHandlerPort(w) != 0 {
		pod.Labels[v1alpha1.LabelHandlerPort] = v1alpha1.HandlerPortClosed
	}
	spec := &pod.Spec
	spec.RestartPolicy = corev1.RestartPolicyAlways
	grace := int64(math.Ceil((w.Spec.Drain.Timeout.Duration + v1alpha1.GraceBeyondDrain).Seconds()))
	spec.TerminationGracePeriodSeconds = ptr.To(max(grace, ptr.Deref(spec.TerminationGracePeriodSeconds, 0)))
	if w.Spec.Worker.Membership == v1alpha1.MembershipMember {
		if spec.ServiceAccountName == "" {
			spec.ServiceAccountName = WorkerAccountName(w.Name)
		}
	} else if spec.AutomountServiceAccountToken == nil {
		spec.AutomountServiceAccountToken = ptr.To(false) // an attached worker asks the API nothing
	}
	main := container(spec, podenv.WorkerContainer) // the container that connects to the producer
	if main != nil {
		nameSecrets(main)
	}
	if handler := w.Spec.Worker.Handler; handler != nil {
		main = addAgent(spec, handler, w.Spec.Worker.Concurrency)
	}
	if main != nil {
		setEnv(main, workerEnv(w))
		addPorts(main, workerPorts(w)...)
		setStartupProbe(main, workerStartup(time.Duration(*w.Spec.StartupDeadlineSeconds)*time.Second))
		setProbes(main)
	}
	secure(spec)
	return pod
}

// ClosedHandlerPort returns the port of a pool's HTTP handler if no other pod may connect to it, and otherwise 0.
func ClosedHandlerPort(w *v1alpha1.WorkerPool) int32 {
	if h := w.Spec.Worker.Handler; h != nil && h.HTTP != nil && !h.HTTP.Exposed {
		return h.HTTP.Port
	}
	return 0
}

func workerPorts(w *v1alpha1.WorkerPool) []corev1.ContainerPort {
	health := tcpPort(podenv.HealthPortName, podenv.DefaultHealthPort)
	if w.Spec.Worker.Membership == v1alpha1.MembershipMember {
		return append(memberPorts(), health)
	}
	return []corev1.ContainerPort{tcpPort(podenv.RemotingPortName, podenv.DefaultRemotingPort), health}
}

// ownNamespace is replaced by the kubelet, in a variable that follows identityEnv.
const ownNamespace = "$(" + podenv.PodNamespace + ")"

// MadeForAnother reports whether a worker's pod would run the jobs of another Producer.
// The restore of a backup under other names leaves such pods.
func MadeForAnother(w *v1alpha1.WorkerPool, pod *corev1.Pod) bool {
	return pod.Labels[v1alpha1.LabelProducer] != w.Spec.ProducerRef.Name
}

func valueOf(c *corev1.Container, variable string) string {
	if i := slices.IndexFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == variable }); i >= 0 {
		return c.Env[i].Value
	}
	return ""
}

// workerEnv takes the names from the pod itself, so that a copy of it in another namespace does not call the original's producer.
func workerEnv(w *v1alpha1.WorkerPool) []corev1.EnvVar {
	const producer = "$(" + podenv.Producer + ")"
	env := append(identityEnv(),
		fieldEnv(podenv.Producer, "metadata.labels['"+v1alpha1.LabelProducer+"']"),
		fieldEnv(podenv.Pool, "metadata.labels['"+v1alpha1.LabelPool+"']"),
		fieldEnv(podenv.Revision, "metadata.labels['"+v1alpha1.LabelRevision+"']"),
		corev1.EnvVar{Name: podenv.System, Value: SystemName(ownNamespace, producer)},
		corev1.EnvVar{Name: podenv.Membership, Value: string(w.Spec.Worker.Membership)},
		corev1.EnvVar{Name: podenv.ProducerHost, Value: ProducerHost(ownNamespace, producer)},
		intEnv(podenv.RemotingPort, podenv.DefaultRemotingPort),
		intEnv(podenv.LinkPort, podenv.DefaultLinkPort),
		intEnv(podenv.HealthPort, podenv.DefaultHealthPort),
	)
	if w.Spec.Worker.Membership == v1alpha1.MembershipMember {
		env = append(env,
			intEnv(podenv.GossipPort, podenv.DefaultGossipPort),
			intEnv(podenv.PeersPort, podenv.DefaultPeersPort))
	}
	return append(env,
		intEnv(podenv.Concurrency, w.Spec.Worker.Concurrency),
		intEnv(podenv.FlowControlWindow, w.Spec.Worker.FlowControlWindow),
		intEnv(podenv.Weight, w.Spec.Weight),
		corev1.EnvVar{Name: podenv.DrainTimeout, Value: w.Spec.Drain.Timeout.Duration.String()},
	)
}

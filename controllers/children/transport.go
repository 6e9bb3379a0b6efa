package children

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/trust"
)

const (
	// KeysSecret is the Secret with the TLS keys and the callers of all Producers of a namespace.
	KeysSecret = "workpull-security"
	// TrustEntry follows a Producer's name in the entry with its CAs. The entries with its certificates end in a dot and the role.
	TrustEntry = ".trust"

	keysVolume = "workpull-tls"
)

// TransportOf returns the transport that the operator gave a pod. It goes by a volume, which unlike a label cannot be changed.
func TransportOf(pod *corev1.PodSpec) v1alpha1.Transport {
	if secretOf(pod, keysVolume) == KeysSecret {
		return v1alpha1.TransportMutualTLS
	}
	return v1alpha1.TransportPlain
}

// MountWorkerKeys gives mutual TLS to a WorkerPod of a pool, in place of a mesh's. The container of an HTTP or pull handler gets no keys.
func MountWorkerKeys(w *v1alpha1.WorkerPool, pod *corev1.Pod) {
	takeWorkerOutOfMesh(pod)
	name := podenv.WorkerContainer
	if h := w.Spec.Worker.Handler; h != nil && h.Exec == nil {
		name = podenv.AgentContainer
	}
	if main := container(&pod.Spec, name); main != nil {
		setEnv(main, []corev1.EnvVar{{Name: podenv.TLSDir, Value: mountKeys(&pod.Spec, main, w.Spec.ProducerRef.Name, trust.Worker)}})
	}
}

func mountProducerKeys(p *v1alpha1.Producer, pod *corev1.PodSpec, main *corev1.Container) {
	setEnv(main, []corev1.EnvVar{{Name: podenv.TLSDir, Value: mountKeys(pod, main, p.Name, trust.Producer)}})
}

func mountKeys(pod *corev1.PodSpec, main *corev1.Container, producer string, role trust.Role) (folder string) {
	return mountSecret(pod, main, keysVolume, KeysSecret,
		corev1.KeyToPath{Key: producer + "." + string(role), Path: trust.IdentityFile}, corev1.KeyToPath{Key: producer + TrustEntry, Path: trust.CAFile})
}

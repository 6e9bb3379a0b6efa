package children

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/trust"
	"github.com/workpull/operator/runtime/podenv"
)

const (
	// KeysSecret is the Secret with the TLS keys of all Producers of a namespace.
	KeysSecret = "workpull-security"
	// TrustEntry follows a Producer's name in the entry with its CAs. The entries with its certificates end in a dot and the role.
	TrustEntry = ".trust"
	// TLSFlag makes the stock producer of an earlier release exit. It would ignore the variable, and serve strangers.
	TLSFlag = "--tls-dir"

	keysVolume = "workpull-tls"
	keysDir    = "/var/run/workpull-tls"
)

// TransportOf returns the transport that the operator gave a pod. It goes by a volume, which unlike a label cannot be changed.
func TransportOf(pod *corev1.PodSpec) v1alpha1.Transport {
	for i := range pod.Volumes {
		if v := &pod.Volumes[i]; v.Name == keysVolume && v.Secret != nil && v.Secret.SecretName == KeysSecret {
			return v1alpha1.TransportMutualTLS
		}
	}
	return v1alpha1.TransportPlain
}

// MountWorkerKeys gives mutual TLS to a WorkerPod of a pool. The container of an HTTP or pull handler gets no keys.
func MountWorkerKeys(w *v1alpha1.WorkerPool, pod *corev1.Pod) {
	name := podenv.WorkerContainer
	if h := w.Spec.Worker.Handler; h != nil && h.Exec == nil {
		name = podenv.AgentContainer
	}
	if main := container(&pod.Spec, name); main != nil {
		mountKeys(&pod.Spec, main, w.Spec.ProducerRef.Name, trust.Worker)
	}
}

func mountProducerKeys(p *v1alpha1.Producer, pod *corev1.PodSpec, main *corev1.Container) {
	mountKeys(pod, main, p.Name, trust.Producer)
	if slices.Contains(slices.Concat(main.Command, main.Args), stockCommand) {
		main.Args = append(main.Args, TLSFlag+"="+keysDir)
	}
}

// mountKeys uses no subPath, so that the kubelet updates the files.
func mountKeys(pod *corev1.PodSpec, main *corev1.Container, producer string, role trust.Role) {
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: keysVolume, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
		SecretName: KeysSecret,
		Items:      []corev1.KeyToPath{{Key: producer + "." + string(role), Path: trust.IdentityFile}, {Key: producer + TrustEntry, Path: trust.CAFile}},
	}}})
	main.VolumeMounts = append(main.VolumeMounts, corev1.VolumeMount{Name: keysVolume, MountPath: keysDir, ReadOnly: true})
	setEnv(main, []corev1.EnvVar{{Name: podenv.TLSDir, Value: keysDir}})
}

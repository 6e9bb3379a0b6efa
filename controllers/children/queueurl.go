package children

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

const (
	queueURLVolume = "workpull-queue-url"
	queueURLFile   = "url"
)

// mountQueueURL gives the producer's container the database's URL as a file too, so that it follows a changed password.
//
// The volume is optional, because the variable already keeps the container from starting without the Secret, and
// with a clearer reason.
func mountQueueURL(q *v1alpha1.PostgresQueue, pod *corev1.PodSpec, main *corev1.Container) {
	folder := mountSecret(pod, main, queueURLVolume, q.URLSecretKeyRef.Name, corev1.KeyToPath{Key: q.URLSecretKeyRef.Key, Path: queueURLFile})
	pod.Volumes[len(pod.Volumes)-1].Secret.Optional = new(true)
	setEnv(main, []corev1.EnvVar{{Name: podenv.QueueURLFile, Value: folder + "/" + queueURLFile}})
}

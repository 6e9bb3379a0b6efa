package children

import (
	corev1 "k8s.io/api/core/v1"
)

// mountSecret returns the folder. No items means all. It uses no subPath, so that the kubelet updates the files.
func mountSecret(pod *corev1.PodSpec, main *corev1.Container, volume, secret string, items ...corev1.KeyToPath) string {
	folder := "/var/run/" + volume
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: volume, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: secret, Items: items}}})
	main.VolumeMounts = append(main.VolumeMounts, corev1.VolumeMount{Name: volume, MountPath: folder, ReadOnly: true})
	return folder
}

// secretOf returns the name of a volume's Secret, or "".
func secretOf(pod *corev1.PodSpec, volume string) string {
	for i := range pod.Volumes {
		if v := &pod.Volumes[i]; v.Name == volume && v.Secret != nil {
			return v.Secret.SecretName
		}
	}
	return ""
}

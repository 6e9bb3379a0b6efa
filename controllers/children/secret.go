package children

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// The stock producer of an earlier release exits on these flags. It would ignore their variables, and serve strangers.
const (
	tlsFlag     = "--tls-dir"
	httpsFlag   = "--intake-tls-dir"
	callersFlag = "--callers-file"
)

// RefusedSecurityFlag reports whether a termination message is that of a producer without TLS or authentication.
func RefusedSecurityFlag(message string) bool {
	return slices.ContainsFunc([]string{tlsFlag, httpsFlag, callersFlag}, func(flag string) bool { return strings.Contains(message, "unknown flag: "+flag) })
}

// requireSetting sets a variable of the producer's container, and also its flag where the stock command runs.
func requireSetting(main *corev1.Container, variable, flag, value string) {
	setEnv(main, []corev1.EnvVar{{Name: variable, Value: value}})
	if slices.Contains(slices.Concat(main.Command, main.Args), stockCommand) {
		main.Args = append(main.Args, flag+"="+value)
	}
}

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

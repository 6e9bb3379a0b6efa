package children

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// CallersEntry follows a Producer's name in the entry of KeysSecret with its callers. They are not in the pod template, from
// which a restarted pod would admit a removed caller.
const CallersEntry = ".callers"

const (
	callersVolume = "workpull-callers"
	httpsVolume   = "workpull-https"
	apiKeysVolume = "workpull-api-keys"
	callersFile   = "callers.json"
)

// HasCallers reports whether the operator gave a producer's pod authentication.
func HasCallers(pod *corev1.PodSpec) bool { return secretOf(pod, callersVolume) == KeysSecret }

// mountAccess gives the producer's container its callers, its lanes and its periodic entries, and what intake.tls and intake.auth need.
func mountAccess(p *v1alpha1.Producer, pod *corev1.PodSpec, main *corev1.Container) {
	if tls := p.Spec.Intake.TLS; tls != nil {
		folder := mountSecret(pod, main, httpsVolume, tls.SecretName,
			corev1.KeyToPath{Key: corev1.TLSCertKey, Path: corev1.TLSCertKey}, corev1.KeyToPath{Key: corev1.TLSPrivateKeyKey, Path: corev1.TLSPrivateKeyKey})
		setEnv(main, []corev1.EnvVar{{Name: podenv.IntakeTLSDir, Value: folder}})
	}
	folder := mountSecret(pod, main, callersVolume, KeysSecret, corev1.KeyToPath{Key: p.Name + CallersEntry, Path: callersFile},
		corev1.KeyToPath{Key: p.Name + LanesEntry, Path: lanesFile}, corev1.KeyToPath{Key: p.Name + PeriodicEntry, Path: periodicFile})
	setEnv(main, []corev1.EnvVar{
		{Name: podenv.CallersFile, Value: folder + "/" + callersFile}, {Name: podenv.LanesFile, Value: folder + "/" + lanesFile},
		{Name: podenv.PeriodicFile, Value: folder + "/" + periodicFile},
	})
	if secret := apiKeysSecret(&p.Spec.Intake); secret != "" { // with all entries, so that a new caller replaces no pod
		setEnv(main, []corev1.EnvVar{{Name: podenv.APIKeysDir, Value: mountSecret(pod, main, apiKeysVolume, secret)}})
	}
}

func apiKeysSecret(intake *v1alpha1.Intake) string {
	if intake.Auth == nil {
		return ""
	}
	return intake.Auth.APIKeysSecretName
}

// accessChanges names the fields whose difference shows in mountAccess.
func accessChanges(before, after *v1alpha1.Intake) (fields []string) {
	if apiKeysSecret(before) != apiKeysSecret(after) {
		fields = append(fields, "spec.intake.auth.apiKeysSecretName")
	}
	if a, b := before.TLS, after.TLS; (a == nil) != (b == nil) || a != nil && *a != *b {
		fields = append(fields, "spec.intake.tls")
	}
	return fields
}

// IntakeURL is Endpoint with the scheme that the Producer asks for.
func IntakeURL(p *v1alpha1.Producer) string {
	port := p.Spec.Intake.Service.Port
	switch {
	case p.Spec.Intake.TLS == nil:
		return Endpoint(p.Namespace, p.Name, port)
	case port == 443:
		return fmt.Sprintf("https://%s.%s.svc", p.Name, p.Namespace)
	}
	return fmt.Sprintf("https://%s.%s.svc:%d", p.Name, p.Namespace, port)
}

package children

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/relaystatus"
)

const (
	sourceVolume      = "workpull-source"
	tokenVolume       = "workpull-token"
	certificateVolume = "workpull-certificate"
	tokenFile         = "token"

	// producerRestartedAt is the annotation that passes a Producer's restart on to its relays. If the operator set kubectl's own
	// annotation, it would undo each kubectl rollout restart of a relay.
	producerRestartedAt = "workpull.dev/producer-restarted-at"

	// relayGraceSeconds lets a relay finish a batch, for which the producer may take 45 s, and remove its messages.
	relayGraceSeconds = 60
	// relayLostSeconds is how long a relay stays on a node that has stopped reporting. With Kubernetes' default of five minutes,
	// its successor would come after the producer has forgotten the ids of its last batch.
	relayLostSeconds = 10
)

// relay has all that a relay's pod depends on. It is stored as JSON.
type relay struct {
	Producer string          `json:"producer"`
	URL      string          `json:"url"`
	Source   v1alpha1.Source `json:"source"`
	// Audience is that of the relay's token, or "" if the intake has no authentication.
	Audience string `json:"audience,omitempty"`
	// CertificateSecret is the Secret with the intake's certificate, or "" without HTTPS.
	CertificateSecret string `json:"certificateSecret,omitempty"`
	// RestartedAt is the time of the Producer's last kubectl workpull restart, or "".
	RestartedAt string `json:"restartedAt,omitempty"`
}

func relayOf(p *v1alpha1.Producer, source *v1alpha1.Source) relay {
	r := relay{Producer: p.Name, URL: IntakeURL(p), Source: *source}
	if p.Spec.Intake.Auth != nil {
		r.Audience = "workpull.dev/" + p.Namespace + "/" + p.Name
	}
	if tls := p.Spec.Intake.TLS; tls != nil {
		r.CertificateSecret = tls.SecretName
	}
	if t := p.Spec.Template; t != nil {
		r.RestartedAt = t.Annotations[v1alpha1.AnnotationRestartedAt]
	}
	return r
}

// pod is the source's template with everything that the operator adds.
func (r *relay) pod(image StockImage) corev1.PodTemplateSpec {
	var template corev1.PodTemplateSpec
	if r.Source.Template != nil {
		r.Source.Template.DeepCopyInto(&template)
	}
	// With a label that was copied from a worker or a producer, the pod would be taken for one.
	maps.DeleteFunc(template.Labels, func(key, _ string) bool { return strings.HasPrefix(key, v1alpha1.GroupVersion.Group+"/") })
	template.Labels = overlay(template.Labels, sourceLabels(r.Producer, r.Source.Name))
	if r.RestartedAt != "" {
		template.Annotations = overlay(template.Annotations, map[string]string{producerRestartedAt: r.RestartedAt})
	}
	bypassSidecars(&template.ObjectMeta, []int{podenv.DefaultHealthPort}, nil) // the operator asks there, and may be outside the mesh
	pod := &template.Spec
	pod.ServiceAccountName = RelayAccountOf(r.Producer, &r.Source)
	pod.AutomountServiceAccountToken = cmp.Or(pod.AutomountServiceAccountToken, new(false))
	pod.EnableServiceLinks = cmp.Or(pod.EnableServiceLinks, new(false)) // a Service named workpull-relay would set the relay's variables
	pod.TerminationGracePeriodSeconds = cmp.Or(pod.TerminationGracePeriodSeconds, new(int64(relayGraceSeconds)))
	leaveLostNode(pod)
	selectLinux(pod)
	if container(pod, v1alpha1.RelayContainer) == nil {
		pod.Containers = append([]corev1.Container{{Name: v1alpha1.RelayContainer}}, pod.Containers...)
	}
	main := container(pod, v1alpha1.RelayContainer)
	if main.Image == "" {
		useRelayImage(main, image)
	}
	r.mountSource(pod, main)
	r.mountAccess(pod, main)
	serveHealth(main)
	secure(pod)
	return template
}

func useRelayImage(main *corev1.Container, image StockImage) {
	main.Image, main.ImagePullPolicy = image.Name, cmp.Or(main.ImagePullPolicy, image.PullPolicy)
	main.SecurityContext = cmp.Or(main.SecurityContext, &corev1.SecurityContext{})
	main.SecurityContext.ReadOnlyRootFilesystem = cmp.Or(main.SecurityContext.ReadOnlyRootFilesystem, new(true))
}

// leaveLostNode shortens the tolerations that Kubernetes would add, unless the template has its own.
func leaveLostNode(pod *corev1.PodSpec) {
	for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		tolerates := func(t corev1.Toleration) bool {
			return (t.Key == taint || t.Key == "") && (t.Effect == "" || t.Effect == corev1.TaintEffectNoExecute)
		}
		if !slices.ContainsFunc(pod.Tolerations, tolerates) {
			pod.Tolerations = append(pod.Tolerations, corev1.Toleration{
				Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(relayLostSeconds)),
			})
		}
	}
}

// mountSource gives the relay its source. A URL from a Secret is a file, so that the relay follows a changed password.
func (r *relay) mountSource(pod *corev1.PodSpec, main *corev1.Container) {
	command := RelayCommandOf(&r.Source)
	if !slices.Contains(slices.Concat(main.Command, main.Args), command.Name) {
		main.Args = append([]string{command.Name}, main.Args...)
	}
	env := []corev1.EnvVar{{Name: relaystatus.EnvName, Value: r.Source.Name}}
	if secret := command.Secret; secret != nil {
		folder := mountSecret(pod, main, sourceVolume, secret.Name, corev1.KeyToPath{Key: secret.Key, Path: queueURLFile})
		env = append(env, corev1.EnvVar{Name: command.SecretVariable, Value: folder + "/" + queueURLFile})
	}
	if command.Place != "" {
		env = append(env, corev1.EnvVar{Name: command.PlaceVariable, Value: strings.ReplaceAll(command.Place, "$", "$$")}) // the kubelet expands $
	}
	setEnv(main, env)
}

// mountAccess gives the relay what it needs to submit: the URL, a token, and the intake's certificate without its key.
func (r *relay) mountAccess(pod *corev1.PodSpec, main *corev1.Container) {
	env := []corev1.EnvVar{{Name: relaystatus.EnvProducer, Value: r.URL}}
	if r.Audience != "" {
		folder := mountProjection(pod, main, tokenVolume, corev1.VolumeProjection{
			ServiceAccountToken: &corev1.ServiceAccountTokenProjection{Audience: r.Audience, ExpirationSeconds: new(int64(3600)), Path: tokenFile},
		})
		env = append(env, corev1.EnvVar{Name: relaystatus.EnvTokenFile, Value: folder + "/" + tokenFile})
	}
	if r.CertificateSecret != "" {
		entry := func(key string, optional bool) corev1.VolumeProjection {
			return corev1.VolumeProjection{Secret: &corev1.SecretProjection{
				LocalObjectReference: corev1.LocalObjectReference{Name: r.CertificateSecret}, Items: []corev1.KeyToPath{{Key: key, Path: key}}, Optional: &optional,
			}}
		}
		folder := mountProjection(pod, main, certificateVolume, entry(corev1.TLSCertKey, false), entry(corev1.ServiceAccountRootCAKey, true))
		env = append(env, corev1.EnvVar{Name: relaystatus.EnvCertificateDir, Value: folder})
	}
	setEnv(main, env)
}

// mountProjection mounts a projected volume into the container, and returns its folder.
func mountProjection(pod *corev1.PodSpec, main *corev1.Container, volume string, sources ...corev1.VolumeProjection) string {
	folder := "/var/run/" + volume
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: volume, VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: sources}}})
	main.VolumeMounts = append(main.VolumeMounts, corev1.VolumeMount{Name: volume, MountPath: folder, ReadOnly: true})
	return folder
}

// serveHealth adds the health port and the probes. A relay is ready as soon as it runs. Otherwise a wrong
// change of the source would leave the old pod at work, and the mistake would not show until that pod is replaced.
func serveHealth(main *corev1.Container) {
	addPorts(main, tcpPort(podenv.HealthPortName, podenv.DefaultHealthPort))
	setEnv(main, []corev1.EnvVar{{Name: relaystatus.EnvHealthAddress, Value: fmt.Sprintf(":%d", podenv.DefaultHealthPort)}})
	main.TerminationMessagePolicy = cmp.Or(main.TerminationMessagePolicy, corev1.TerminationMessageFallbackToLogsOnError)
	probe := func(period int32) *corev1.Probe {
		return &corev1.Probe{ProbeHandler: healthProbe(relaystatus.LivenessPath), PeriodSeconds: period, TimeoutSeconds: 5, FailureThreshold: 3, SuccessThreshold: 1}
	}
	main.ReadinessProbe, main.LivenessProbe = cmp.Or(main.ReadinessProbe, probe(5)), cmp.Or(main.LivenessProbe, probe(10))
}

package children

import (
	"maps"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// Standbys tells whether a Producer has pods that wait to take over.
func Standbys(p *v1alpha1.Producer) bool { return *p.Spec.Replicas > 1 }

// ProducerTemplate is the producer's pod: the user's template with everything
// that the operator adds.
func ProducerTemplate(p *v1alpha1.Producer, image StockImage) corev1.PodTemplateSpec {
	return withDefaults(p, producerPod(p, image, stockGroup))
}

// withDefaults adds what Rendering.Changes must not see. It would hide that the user of older pods now asks for the same.
func withDefaults(p *v1alpha1.Producer, template corev1.PodTemplateSpec) corev1.PodTemplateSpec {
	if !ownImage(p) {
		selectLinux(&template.Spec)
	}
	// A pod without requests is the first that a node evicts. There is no limit, which could keep a stored backlog from loading.
	if c := container(&template.Spec, podenv.ProducerContainer); len(c.Resources.Requests)+len(c.Resources.Limits) == 0 && template.Spec.Resources == nil {
		c.Resources.Requests = corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi"),
		}
	}
	if Standbys(p) {
		spread(p, &template.Spec)
		restartFrozen(p, &template.Spec)
	}
	takeProducerOutOfMesh(p, &template)
	return withEviction(p, template)
}

// safeLocalVolumes lists the emptyDirs that do not keep Cluster Autoscaler from evicting a pod.
const safeLocalVolumes = safeToEvict + "-local-volumes"

// withEviction tells Cluster Autoscaler whether the queue survives an eviction, unless the user's
// template has one of its annotations. Karpenter gets none: a permanent do-not-disrupt would also
// stop the upgrades of the node.
func withEviction(p *v1alpha1.Producer, template corev1.PodTemplateSpec) corev1.PodTemplateSpec {
	if metav1.HasAnnotation(template.ObjectMeta, safeToEvict) || metav1.HasAnnotation(template.ObjectMeta, safeLocalVolumes) {
		return template
	}
	switch {
	case p.Spec.Queue.Postgres == nil && Claim(p) == nil:
		metav1.SetMetaDataAnnotation(&template.ObjectMeta, safeToEvict, "false")
	case slices.ContainsFunc(template.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == tmpVolume }):
		// Unlike safe-to-evict, this leaves the user's own emptyDirs protected.
		metav1.SetMetaDataAnnotation(&template.ObjectMeta, safeLocalVolumes, tmpVolume)
	}
	return template
}

// producerPod is ProducerTemplate without withDefaults.
func producerPod(p *v1alpha1.Producer, image StockImage, group FSGroup) corev1.PodTemplateSpec {
	var template corev1.PodTemplateSpec
	if p.Spec.Template != nil {
		p.Spec.Template.DeepCopyInto(&template)
	}
	template.Labels = overlay(template.Labels, overlay(ProducerLabels(p.Name), map[string]string{
		v1alpha1.LabelRole:       role(p),
		v1alpha1.LabelMembership: string(v1alpha1.MembershipMember),
	}))
	pod := &template.Spec
	if pod.ServiceAccountName == "" {
		pod.ServiceAccountName = ProducerName(p.Name)
	}
	if pod.TerminationGracePeriodSeconds == nil {
		pod.TerminationGracePeriodSeconds = ptr.To[int64](producerGracePeriodSeconds)
	}
	main := container(pod, podenv.ProducerContainer)
	if main == nil {
		pod.Containers = append([]corev1.Container{{Name: podenv.ProducerContainer}}, pod.Containers...)
		main = &pod.Containers[0]
	}
	stock := main.Image == ""
	if stock {
		useStockImage(pod, main, image)
	}
	addPorts(main, append(memberPorts(),
		tcpPort(podenv.LinkPortName, podenv.DefaultLinkPort),
		tcpPort(podenv.IntakePortName, podenv.DefaultIntakePort),
		tcpPort(podenv.HealthPortName, podenv.DefaultHealthPort))...)
	setEnv(main, append(producerEnv(p), movedPorts(pod, main)...))
	setStartupProbe(main, producerStartup(stock))
	setProbes(main)
	if p.Spec.Queue.Embedded != nil {
		mountQueue(p, pod, main, group)
	}
	if q := p.Spec.Queue.Postgres; q != nil {
		mountQueueURL(q, pod, main)
	}
	if p.Spec.Security.Transport == v1alpha1.TransportMutualTLS {
		mountProducerKeys(p, pod, main)
	}
	mountAccess(p, pod, main)
	secure(pod)
	return template
}

// role is that of a pod when it is made. Without standbys, every pod is an active one.
func role(p *v1alpha1.Producer) string {
	if Standbys(p) {
		return v1alpha1.RoleStandby
	}
	return v1alpha1.RoleActive
}

// ownImage reports whether the template names the image of the reserved container.
func ownImage(p *v1alpha1.Producer) bool {
	if p.Spec.Template == nil {
		return false
	}
	main := container(&p.Spec.Template.Spec, podenv.ProducerContainer)
	return main != nil && main.Image != ""
}

func producerEnv(p *v1alpha1.Producer) []corev1.EnvVar {
	env := append(identityEnv(),
		corev1.EnvVar{Name: podenv.System, Value: SystemName(ownNamespace, p.Name)},
		corev1.EnvVar{Name: podenv.Producer, Value: p.Name},
		corev1.EnvVar{Name: podenv.Membership, Value: podenv.MembershipMember},
		intEnv(podenv.RemotingPort, podenv.DefaultRemotingPort),
		intEnv(podenv.GossipPort, podenv.DefaultGossipPort),
		intEnv(podenv.PeersPort, podenv.DefaultPeersPort),
		intEnv(podenv.LinkPort, podenv.DefaultLinkPort),
		intEnv(podenv.IntakePort, podenv.DefaultIntakePort),
		intEnv(podenv.HealthPort, podenv.DefaultHealthPort),
		intEnv(podenv.MaxPending, p.Spec.Intake.MaxPending),
		intEnv(podenv.MaxJobBytes, p.Spec.Intake.MaxJobBytes),
	)
	env = append(env, deliveryEnv(&p.Spec.Delivery)...)
	env = append(env, queueEnv(&p.Spec.Queue)...)
	if Standbys(p) {
		env = append(env, corev1.EnvVar{Name: podenv.Lease, Value: LeaseName(p.Name)})
	}
	return env
}

// movedPorts moves the control port and the admin port to the next free port where the pod uses the
// default one.
func movedPorts(pod *corev1.PodSpec, main *corev1.Container) (env []corev1.EnvVar) {
	taken := map[int32]bool{}
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		for _, port := range c.Ports {
			taken[port.ContainerPort] = true
		}
	}
	ports := map[string]int32{podenv.ControlPort: podenv.DefaultControlPort, podenv.AdminPort: podenv.DefaultAdminPort}
	for _, e := range main.Env {
		if _, movable := ports[e.Name]; movable { // the user's choice stays
			delete(ports, e.Name)
			port, _ := strconv.ParseInt(e.Value, 10, 32)
			taken[int32(port)] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(ports)) {
		port := ports[name]
		for taken[port] {
			port++
		}
		taken[port] = true
		if port != ports[name] {
			env = append(env, intEnv(name, port))
		}
	}
	return env
}

func deliveryEnv(d *v1alpha1.Delivery) []corev1.EnvVar {
	env := []corev1.EnvVar{
		durationEnv(podenv.RetryInterval, d.RetryInterval.Duration),
		intEnv(podenv.MaxAttempts, d.MaxAttempts),
		durationEnv(podenv.Backoff, d.Backoff.Initial.Duration),
		durationEnv(podenv.BackoffMax, d.Backoff.Max.Duration),
		durationEnv(podenv.DeduplicationWindow, d.DeduplicationWindow.Duration),
		intEnv(podenv.QueueAttempts, d.QueueRetry.Attempts),
		durationEnv(podenv.QueueBackoff, d.QueueRetry.Backoff.Duration),
	}
	if d.JobTimeout != nil {
		env = append(env, durationEnv(podenv.JobTimeout, d.JobTimeout.Duration))
	}
	if r := d.RateLimit; r != nil {
		env = append(env, intEnv(podenv.RateLimitJobs, r.Jobs), durationEnv(podenv.RateLimitInterval, r.Interval.Duration))
	}
	if d.GroupConcurrency != nil {
		env = append(env, intEnv(podenv.GroupConcurrency, *d.GroupConcurrency))
	}
	return append(env,
		intEnv(podenv.BreakerFailedJobs, d.CircuitBreaker.FailedJobs),
		durationEnv(podenv.ResultRetention, d.Results.Retention.Duration),
		corev1.EnvVar{Name: podenv.MaxResultBytes, Value: strconv.FormatInt(d.Results.MaxBytes.Value(), 10)},
		durationEnv(podenv.History, d.History.Duration),
	)
}

// queueEnv tells the program its queue. The database's URL holds a password, so
// it comes from the Secret by the kubelet and the operator never reads it.
func queueEnv(q *v1alpha1.Queue) []corev1.EnvVar {
	kind := func(value string) corev1.EnvVar { return corev1.EnvVar{Name: podenv.Queue, Value: value} }
	switch {
	case q.Embedded != nil:
		env := []corev1.EnvVar{kind(podenv.QueueEmbedded), {Name: podenv.QueueDir, Value: podenv.DefaultQueueDir}}
		if q.Embedded.Ephemeral { // the downward API also has a limit that admission adds
			env = append(env, corev1.EnvVar{Name: podenv.EphemeralStorage, ValueFrom: &corev1.EnvVarSource{
				ResourceFieldRef: &corev1.ResourceFieldSelector{Resource: "limits.ephemeral-storage", Divisor: resource.MustParse("1")},
			}})
		}
		return env
	case q.Postgres != nil:
		return []corev1.EnvVar{kind(podenv.QueuePostgres), {
			Name: podenv.QueueURL,
			ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
				LocalObjectReference: corev1.LocalObjectReference{Name: q.Postgres.URLSecretKeyRef.Name},
				Key:                  q.Postgres.URLSecretKeyRef.Key,
			}},
		}}
	}
	return []corev1.EnvVar{kind(podenv.QueueMemory)}
}

func durationEnv(name string, value time.Duration) corev1.EnvVar {
	return corev1.EnvVar{Name: name, Value: value.String()}
}

package children

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/podenv"
)

// ClusterService is the headless Service that resolves to the addresses of the
// producer's pods, ready or not: workers look the producer up by it.
func ClusterService(p *v1alpha1.Producer) Child {
	config := corev1ac.Service(ProducerName(p.Name), p.Namespace).
		WithLabels(ProducerLabels(p.Name)).
		WithOwnerReferences(ownerReference(p, v1alpha1.ProducerKind)).
		WithSpec(corev1ac.ServiceSpec().
			WithClusterIP(corev1.ClusterIPNone).
			// Workers need the IPv4 addresses, which may be the cluster's second family. Every
			// cluster accepts this policy, and it keeps the first family, which is immutable.
			WithIPFamilyPolicy(corev1.IPFamilyPolicyPreferDualStack).
			WithPublishNotReadyAddresses(true).
			WithSelector(ProducerSelector(p.Name)).
			WithPorts(
				servicePort(podenv.RemotingPortName, podenv.DefaultRemotingPort, podenv.DefaultRemotingPort),
				servicePort(podenv.GossipPortName, podenv.DefaultGossipPort, podenv.DefaultGossipPort),
				servicePort(podenv.PeersPortName, podenv.DefaultPeersPort, podenv.DefaultPeersPort),
				servicePort(podenv.LinkPortName, podenv.DefaultLinkPort, podenv.DefaultLinkPort),
			))
	return serviceChild(ProducerName(p.Name), config)
}

// IntakeService is the Service that clients submit jobs to. It selects the
// active pod.
func IntakeService(p *v1alpha1.Producer) Child {
	service := &p.Spec.Intake.Service
	port := servicePort(podenv.IntakePortName, service.Port, intakeTarget(p))
	if service.AppProtocol != "" {
		port.WithAppProtocol(service.AppProtocol)
	} else if p.Spec.Intake.TLS != nil {
		port.WithAppProtocol("https") // for gateways and meshes
	}
	if service.NodePort != 0 {
		port.WithNodePort(service.NodePort)
	}
	spec := corev1ac.ServiceSpec().
		WithType(service.Type).
		WithSelector(overlay(ProducerSelector(p.Name), map[string]string{
			v1alpha1.LabelRole: v1alpha1.RoleActive,
		})).
		WithPorts(port).
		WithLoadBalancerSourceRanges(ptr.Deref(service.LoadBalancerSourceRanges, nil)...)
	if service.LoadBalancerClass != "" {
		spec.WithLoadBalancerClass(service.LoadBalancerClass)
	}
	if service.ExternalTrafficPolicy != "" {
		spec.WithExternalTrafficPolicy(service.ExternalTrafficPolicy)
	}
	labels := map[string]string{}
	if p.Spec.Intake.Auth == nil {
		labels[istioWaypoint] = "none"
	}
	for key, value := range ptr.Deref(service.Labels, nil) {
		labels[key] = string(value)
	}
	config := corev1ac.Service(p.Name, p.Namespace).
		WithLabels(overlay(labels, ProducerLabels(p.Name))).
		WithAnnotations(ptr.Deref(service.Annotations, nil)).
		WithOwnerReferences(ownerReference(p, v1alpha1.ProducerKind)).
		WithSpec(spec)
	return serviceChild(p.Name, config)
}

// intakeTarget is the port of the pods to which the intake's Service leads.
func intakeTarget(p *v1alpha1.Producer) int32 {
	if p.Spec.Template == nil {
		return podenv.DefaultIntakePort
	}
	return IntakePort(&p.Spec.Template.Spec)
}

func serviceChild(name string, config *corev1ac.ServiceApplyConfiguration) Child {
	return newChild("Service", name, config,
		func() *corev1.Service { return &corev1.Service{} }, corev1ac.ExtractService)
}

// servicePort leads to the number of a port. The name of a container port is the
// user's choice, and a Service that leads to a name that no container lists has no
// endpoint.
func servicePort(name string, port, target int32) *corev1ac.ServicePortApplyConfiguration {
	return corev1ac.ServicePort().WithName(name).WithProtocol(corev1.ProtocolTCP).
		WithPort(port).WithTargetPort(intstr.FromInt32(target))
}

// IntakePort is the port on which a producer's pod serves the intake. The stock
// program listens on the one that the operator sets, unless a flag says otherwise.
// Another program may listen elsewhere. In both cases the container lists that port
// under the intake's name.
func IntakePort(pod *corev1.PodSpec) int32 {
	main := container(pod, podenv.ProducerContainer)
	if main == nil {
		return podenv.DefaultIntakePort
	}
	words := slices.Concat(main.Command, main.Args)
	flag := slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word, "--intake-port") })
	if stock := main.Image == "" || slices.Contains(words, stockCommand); stock && !flag {
		return podenv.DefaultIntakePort
	}
	for _, port := range main.Ports {
		if port.Name == podenv.IntakePortName && (port.Protocol == "" || port.Protocol == corev1.ProtocolTCP) {
			return port.ContainerPort
		}
	}
	return podenv.DefaultIntakePort
}

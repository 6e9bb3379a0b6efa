package children

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
)

// The containers that the meshes inject.
const (
	IstioProxy   = "istio-proxy"
	LinkerdProxy = "linkerd-proxy"
)

// Annotations with the ports that bypass a mesh's sidecar. Without that mesh, nothing reads them.
const (
	istioInbound    = "traffic.sidecar.istio.io/excludeInboundPorts"
	istioOutbound   = "traffic.sidecar.istio.io/excludeOutboundPorts"
	linkerdInbound  = "config.linkerd.io/skip-inbound-ports"
	linkerdOutbound = "config.linkerd.io/skip-outbound-ports"
)

const (
	// istioTLSMode is the label that tells the sidecars of clients whether to use Istio's TLS. They do not know which ports
	// are excluded, and would send it to the intake itself.
	istioTLSMode = "security.istio.io/tlsMode"
	// istioWaypoint is the label with a Service's waypoint, which hides the clients' addresses.
	istioWaypoint = "istio.io/use-waypoint"
	// intakeOutsideMesh is the annotation of a pod whose intake the operator has taken out of the sidecars.
	intakeOutsideMesh = "workpull.dev/intake-outside-mesh"
)

var clusterPorts = []int{podenv.DefaultRemotingPort, podenv.DefaultGossipPort, podenv.DefaultPeersPort}

// Sidecar returns the container of a name, which may be a native sidecar, or nil.
func Sidecar(pod *corev1.Pod, name string) *corev1.Container {
	for _, all := range [][]corev1.Container{pod.Spec.Containers, pod.Spec.InitContainers} {
		if i := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == name }); i >= 0 {
			return &all[i]
		}
	}
	return nil
}

// BypassesMesh reports whether a producer's pod has a mesh's sidecar, and the operator has taken its intake out of that.
func BypassesMesh(pod *corev1.Pod) bool {
	return metav1.HasAnnotation(pod.ObjectMeta, intakeOutsideMesh) && (Sidecar(pod, IstioProxy) != nil || Sidecar(pod, LinkerdProxy) != nil)
}

// takeProducerOutOfMesh lets Workpull's own ports bypass sidecars, and the intake too unless the Producer lists its callers.
// A sidecar hides the addresses that the default admits. Without mutual TLS, the mesh may be all that protects the pod, so nothing leaves it.
func takeProducerOutOfMesh(p *v1alpha1.Producer, template *corev1.PodTemplateSpec) {
	if p.Spec.Security.Transport == v1alpha1.TransportPlain {
		return
	}
	intake := int(IntakePort(&template.Spec))
	inbound := slices.Concat([]int{podenv.DefaultHealthPort}, clusterPorts, []int{podenv.DefaultLinkPort})
	if port := podstate.ControlPort(&corev1.Pod{Spec: template.Spec}); port > 0 && port <= 65_535 {
		inbound = append(inbound, port)
	}
	if p.Spec.Intake.Auth == nil {
		inbound = slices.Insert(inbound, 0, intake)
		metav1.SetMetaDataAnnotation(&template.ObjectMeta, intakeOutsideMesh, "true")
	}
	bypassSidecars(&template.ObjectMeta, inbound, clusterPorts)
	if slices.Contains(portsIn(template.Annotations[istioInbound]), strconv.Itoa(intake)) {
		template.Labels = overlay(map[string]string{istioTLSMode: "disabled"}, template.Labels)
	}
}

// takeWorkerOutOfMesh lets the ports of a worker with mutual TLS bypass sidecars.
func takeWorkerOutOfMesh(pod *corev1.Pod) {
	bypassSidecars(&pod.ObjectMeta, slices.Concat([]int{podenv.DefaultHealthPort}, clusterPorts), slices.Concat(clusterPorts, []int{podenv.DefaultLinkPort}))
}

// bypassSidecars adds ports to those that the user's annotations list. It does not leave a list of the user's as it is, because
// the two ends of a connection must agree.
func bypassSidecars(pod *metav1.ObjectMeta, inbound, outbound []int) {
	for key, ports := range map[string][]int{istioInbound: inbound, linkerdInbound: inbound, istioOutbound: outbound, linkerdOutbound: outbound} {
		for _, number := range ports {
			if port, listed := strconv.Itoa(number), portsIn(pod.Annotations[key]); !slices.Contains(listed, port) {
				metav1.SetMetaDataAnnotation(pod, key, strings.Join(append(listed, port), ","))
			}
		}
	}
}

func portsIn(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

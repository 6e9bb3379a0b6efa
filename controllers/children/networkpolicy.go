package children

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/podstate"
	"github.com/workpull/operator/internal/podenv"
)

type ingressRule = networkingv1ac.NetworkPolicyIngressRuleApplyConfiguration

// ambientTunnel is the port at which Istio's ambient mode receives all connections from the mesh. It leads to every port of the pod.
const ambientTunnel = 15008

// NetworkPolicyNames are the names of the NetworkPolicies for a Producer's own pods and for its workers.
func NetworkPolicyNames(producer string) (producers, workers string) {
	return ProducerName(producer), producer + "-workers"
}

// HandlersPolicyName is the name of the NetworkPolicy for the workers with an HTTP handler. A Producer has it unless it asks
// for the other policies.
func HandlersPolicyName(producer string) string { return producer + "-handlers" }

// NetworkPolicies returns the policies of a Producer (docs/decisions/030-network-policies.md). pods are its present
// producer pods. operatorNamespace is "" if the operator runs in no pod, and no rule admits it then.
func NetworkPolicies(p *v1alpha1.Producer, pods []corev1.Pod, operatorNamespace string) []Child {
	return NetworkPoliciesOn(NetworkOf(pods), p, pods, operatorNamespace)
}

// NetworkPoliciesOn is NetworkPolicies for a caller that knows the network from other pods.
func NetworkPoliciesOn(network PodNetwork, p *v1alpha1.Producer, pods []corev1.Pod, operatorNamespace string) []Child {
	spec := p.Spec.Security.NetworkPolicy
	if spec == nil {
		return []Child{handlersPolicy(p, network, operatorNamespace)}
	}
	metrics := admit(orNamespace(spec.MetricsFrom), podenv.DefaultHealthPort)
	clients := orNamespace(spec.IntakeFrom)
	if len(p.Spec.SourceList()) > 0 {
		clients = append(slices.Clone(clients), v1alpha1.NetworkPeer{PodSelector: metav1.SetAsLabelSelector(RelaySelector(p.Name))})
	}
	producers := []*ingressRule{admitOwnPods(p, podenv.DefaultLinkPort), admit(clients, intakeTarget(p)), metrics}
	relays := []*ingressRule{admitAmbientProbes(network)}
	workers := []*ingressRule{admitOwnPods(p), metrics}
	trusted := ownPods(p)
	if operatorNamespace != "" {
		operator := operatorPods(operatorNamespace)
		producers = append(producers, admit(operator, operatorPorts(p, pods)...))
		workers = append(workers, admit(operator, podenv.DefaultHealthPort))
		relays = append(relays, admit(operator, podenv.DefaultHealthPort, ambientTunnel))
		trusted = append(trusted, operator...)
	}
	workers = append(workers, admit(trusted, ambientTunnel), admitAmbientProbes(network))
	if p.Spec.Security.Transport == v1alpha1.TransportMutualTLS && !slices.ContainsFunc(pods, lacksTLS) { // or clients could take jobs
		trusted = append(trusted, clients...)
	}
	producers = append(producers, admit(trusted, ambientTunnel), admitAmbientProbes(network))
	producersName, workersName := NetworkPolicyNames(p.Name)
	policies := []Child{
		networkPolicy(p, producersName, v1alpha1.LabelComponent, v1alpha1.ComponentProducer, network.reachable(producers)),
		networkPolicy(p, workersName, v1alpha1.LabelComponent, v1alpha1.ComponentWorker, network.reachable(workers)),
	}
	if len(p.Spec.SourceList()) > 0 {
		policies = append(policies, networkPolicy(p, RelayAccountName(p.Name), v1alpha1.LabelComponent, v1alpha1.ComponentRelay, relays))
	}
	return policies
}

// handlersPolicy leaves only Workpull's ports open. Policies add up, so a rule for all other ports or for all sources would
// undo the user's own.
func handlersPolicy(p *v1alpha1.Producer, network PodNetwork, operatorNamespace string) Child {
	var operator []v1alpha1.NetworkPeer
	if operatorNamespace != "" {
		operator = operatorPods(operatorNamespace)
	}
	rules := []*ingressRule{
		admit(slices.Concat(orNamespace(nil), operator), podenv.DefaultHealthPort), admit(ownPods(p), podenv.DefaultRemotingPort),
		admit(slices.Concat(ownPods(p), operator), ambientTunnel), admitAmbientProbes(network),
	}
	return networkPolicy(p, HandlersPolicyName(p.Name), v1alpha1.LabelHandlerPort, v1alpha1.HandlerPortClosed, rules)
}

// networkPolicy returns a policy for those of the Producer's pods that have a label.
func networkPolicy(p *v1alpha1.Producer, name, label, value string, rules []*ingressRule) Child {
	pods := map[string]string{v1alpha1.LabelProducer: p.Name, label: value}
	config := networkingv1ac.NetworkPolicy(name, p.Namespace).
		WithLabels(ProducerLabels(p.Name)).
		WithOwnerReferences(ownerReference(p, v1alpha1.ProducerKind)).
		WithSpec(networkingv1ac.NetworkPolicySpec().
			WithPodSelector(metav1ac.LabelSelector().WithMatchLabels(pods)).
			WithPolicyTypes(networkingv1.PolicyTypeIngress).
			WithIngress(rules...))
	return newChild("NetworkPolicy", name, config,
		func() *networkingv1.NetworkPolicy { return &networkingv1.NetworkPolicy{} }, networkingv1ac.ExtractNetworkPolicy)
}

// orNamespace returns the peers, or all pods of the namespace if there are none.
func orNamespace(peers []v1alpha1.NetworkPeer) []v1alpha1.NetworkPeer {
	if len(peers) == 0 {
		return []v1alpha1.NetworkPeer{{PodSelector: &metav1.LabelSelector{}}}
	}
	return peers
}

// operatorPods selects the labels that the chart and config/manager give to the operator's pods.
func operatorPods(namespace string) []v1alpha1.NetworkPeer {
	return []v1alpha1.NetworkPeer{{
		NamespaceSelector: metav1.SetAsLabelSelector(map[string]string{corev1.LabelMetadataName: namespace}),
		PodSelector: metav1.SetAsLabelSelector(map[string]string{
			v1alpha1.LabelName: v1alpha1.NameWorkpull, v1alpha1.LabelComponent: v1alpha1.ComponentOperator,
		}),
	}}
}

// operatorPorts returns the ports at which the operator calls the present producer pods and the next ones. They can
// differ during a rollout.
func operatorPorts(p *v1alpha1.Producer, pods []corev1.Pod) []int32 {
	next := corev1.Pod{Spec: producerPod(p, StockImage{}, NoFSGroup).Spec}
	ports := []int32{podenv.DefaultHealthPort}
	for _, pod := range append([]corev1.Pod{next}, pods...) {
		ports = append(ports, IntakePort(&pod.Spec))
		if port := podstate.ControlPort(&pod); port > 0 && port <= 65_535 {
			ports = append(ports, int32(port))
		}
	}
	slices.Sort(ports)
	return slices.Compact(ports)
}

func lacksTLS(pod corev1.Pod) bool { return TransportOf(&pod.Spec) != v1alpha1.TransportMutualTLS }

// ownPods selects the Producer's pods and its workers. Its relays have the same label, and may only submit.
func ownPods(p *v1alpha1.Producer) []v1alpha1.NetworkPeer {
	return []v1alpha1.NetworkPeer{{PodSelector: &metav1.LabelSelector{
		MatchLabels: map[string]string{v1alpha1.LabelProducer: p.Name},
		MatchExpressions: []metav1.LabelSelectorRequirement{
			{Key: v1alpha1.LabelComponent, Operator: metav1.LabelSelectorOpNotIn, Values: []string{v1alpha1.ComponentRelay}},
		},
	}}}
}

// admitAmbientProbes admits the addresses that Istio's ambient mode gives to the kubelet's probes. A template can have probes on any port.
func admitAmbientProbes(network PodNetwork) *ingressRule {
	rule := networkingv1ac.NetworkPolicyIngressRule().WithPorts(networkingv1ac.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP))
	sources := []string{"169.254.7.127/32"}
	if network == ipv6First {
		sources = append(sources, "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128")
	}
	for _, cidr := range sources {
		rule.WithFrom(networkingv1ac.NetworkPolicyPeer().WithIPBlock(networkingv1ac.IPBlock().WithCIDR(cidr)))
	}
	return rule
}

// admitOwnPods opens the ports of a cluster member, and further TCP ports, to the Producer's pods and its workers.
func admitOwnPods(p *v1alpha1.Producer, further ...int32) *ingressRule {
	rule := admit(ownPods(p), further...)
	for _, port := range memberPorts() {
		rule.WithPorts(policyPort(port.Protocol, port.ContainerPort))
	}
	return rule
}

// admit opens TCP ports to peers. In Kubernetes, a rule without peers admits all clients, and one without ports opens all ports.
func admit(peers []v1alpha1.NetworkPeer, ports ...int32) *ingressRule {
	rule := networkingv1ac.NetworkPolicyIngressRule()
	for _, peer := range peers {
		from := networkingv1ac.NetworkPolicyPeer().
			WithPodSelector(labelSelector(peer.PodSelector)).WithNamespaceSelector(labelSelector(peer.NamespaceSelector))
		if block := peer.IPBlock; block != nil {
			from.WithIPBlock(networkingv1ac.IPBlock().WithCIDR(block.CIDR).WithExcept(block.Except...))
		}
		rule.WithFrom(from)
	}
	for _, port := range ports {
		rule.WithPorts(policyPort(corev1.ProtocolTCP, port))
	}
	return rule
}

func policyPort(protocol corev1.Protocol, port int32) *networkingv1ac.NetworkPolicyPortApplyConfiguration {
	return networkingv1ac.NetworkPolicyPort().WithProtocol(protocol).WithPort(intstr.FromInt32(port))
}

func labelSelector(s *metav1.LabelSelector) *metav1ac.LabelSelectorApplyConfiguration {
	if s == nil {
		return nil
	}
	config := metav1ac.LabelSelector().WithMatchLabels(s.MatchLabels)
	for _, r := range s.MatchExpressions {
		config.WithMatchExpressions(metav1ac.LabelSelectorRequirement().WithKey(r.Key).WithOperator(r.Operator).WithValues(r.Values...))
	}
	return config
}

package children

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1ac "k8s.io/client-go/applyconfigurations/networking/v1"
)

// PodNetwork tells how pods use IPv6. The policies name an IPv6 network only if packets can come from it, because
// Azure's Network Policy Manager ignores a whole policy that has one.
type PodNetwork int

// The values are in the order of increasing use of IPv6.
const (
	// UnknownNetwork means that no pod has an address yet.
	UnknownNetwork PodNetwork = iota
	onlyIPv4
	ipv6Second
	ipv6First // the kubelet sends its probes to the first address
)

// NetworkOf returns what the addresses of pods show.
func NetworkOf(pods []corev1.Pod) (network PodNetwork) {
	for i := range pods {
		switch status := &pods[i].Status; {
		case isIPv6(status.PodIP):
			return ipv6First
		case slices.ContainsFunc(status.PodIPs, func(a corev1.PodIP) bool { return isIPv6(a.IP) }):
			network = ipv6Second
		case status.PodIP != "":
			network = max(network, onlyIPv4)
		}
	}
	return network
}

func isIPv6(addressOrCIDR string) bool { return strings.Contains(addressOrCIDR, ":") }

// reachable returns the rules without the clients that cannot reach the pods.
func (n PodNetwork) reachable(rules []*ingressRule) (kept []*ingressRule) {
	if n != onlyIPv4 {
		return rules
	}
	for _, rule := range rules {
		rule.From = slices.DeleteFunc(rule.From, func(peer networkingv1ac.NetworkPolicyPeerApplyConfiguration) bool {
			return peer.IPBlock != nil && isIPv6(*peer.IPBlock.CIDR)
		})
		if len(rule.From) > 0 { // a rule without peers would admit all clients
			kept = append(kept, rule)
		}
	}
	return kept
}

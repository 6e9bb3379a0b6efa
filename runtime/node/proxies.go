package node

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
)

// proxyMarks are the labels and annotations of pods that pass on the connections of others, with the values that count.
// Without values, each one does. These proxies have modes that add no header to a request.
var proxyMarks = map[string][]string{
	// The pods of a Gateway, which include Istio's waypoints.
	"gateway.networking.k8s.io/gateway-name":    nil,
	"gateway.istio.io/managed":                  nil,
	"istio.io/gateway-name":                     nil,
	"gateway.envoyproxy.io/owning-gateway-name": nil,
	// The gateways of meshes.
	"istio":                            {"ingressgateway", "eastwestgateway", "egressgateway"},
	"inject.istio.io/templates":        {"gateway"},
	"linkerd.io/inject":                {"ingress"},
	"config.linkerd.io/enable-gateway": {"true"},
	// Ingress controllers, which also forward TCP.
	"app.kubernetes.io/name": {"ingress-nginx", "nginx-ingress", "traefik", "haproxy-ingress", "kubernetes-ingress", "kong"},
	// Tunnels and load balancers that run in pods.
	"tailscale.com/parent-resource":       nil,
	"svccontroller.k3s.cattle.io/svcname": nil,
	"k8s-app":                             {"konnectivity-agent"},
}

// isProxy reports whether connections from a pod's address may be those of strangers. That holds for the Producer's
// own pods too, because a mesh's sidecar there has their address.
func isProxy(pod *corev1.Pod, own labels.Selector) bool {
	for key, values := range proxyMarks {
		for _, marks := range []map[string]string{pod.Labels, pod.Annotations} {
			if value, marked := marks[key]; marked && (values == nil || slices.Contains(values, value)) {
				return true
			}
		}
	}
	return own.Matches(labels.Set(pod.Labels))
}

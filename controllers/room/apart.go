package room

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/workpull/operator/controllers/podstate"
)

// domains has groups of nodes, such as zones: the values of each topology key.
type domains map[string]map[string]bool

func (d domains) add(nodes Nodes, node, key string) {
	if d[key] == nil {
		d[key] = map[string]bool{}
	}
	if domain := domainOf(nodes, node, key); domain != "" {
		d[key][domain] = true
	}
}

func (d domains) has(nodes Nodes, node string) bool {
	for key, values := range d {
		if values[domainOf(nodes, node, key)] {
			return true
		}
	}
	return false
}

// domainOf returns "" for a node without the key. An unknown node is a domain of its own.
func domainOf(nodes Nodes, name, key string) string {
	if node := nodes.Node(name); node != nil && spansNodes(key) {
		return node.Labels[key]
	}
	return name
}

func spansNodes(key string) bool { return key != corev1.LabelHostname }

// keptApartBy returns the topology keys of which two pods cannot share a value, because of an anti-affinity or a host port.
func keptApartBy(a, b *corev1.Pod) []string {
	keys := append(repelsBy(a, b), repelsBy(b, a)...)
	taken := hostPorts(b)
	if slices.ContainsFunc(hostPorts(a), func(port corev1.ContainerPort) bool { return slices.Contains(taken, port) }) {
		keys = append(keys, corev1.LabelHostname)
	}
	return keys
}

// repelsBy returns the topology keys of a pod's required anti-affinity to another one. The labels of namespaces are not
// known, so a selector of them matches all.
func repelsBy(pod, other *corev1.Pod) (keys []string) {
	if pod.Spec.Affinity == nil || pod.Spec.Affinity.PodAntiAffinity == nil {
		return nil
	}
	for _, term := range pod.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
		inScope := term.NamespaceSelector != nil || slices.Contains(term.Namespaces, other.Namespace) ||
			len(term.Namespaces) == 0 && pod.Namespace == other.Namespace
		if inScope && selects(term.LabelSelector, other) {
			keys = append(keys, term.TopologyKey)
		}
	}
	return keys
}

func selects(selector *metav1.LabelSelector, pod *corev1.Pod) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return err == nil && parsed.Matches(labels.Set(pod.Labels))
}

func hostPorts(pod *corev1.Pod) (ports []corev1.ContainerPort) {
	for _, containers := range [...][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			for _, port := range containers[i].Ports {
				if port.HostPort != 0 {
					ports = append(ports, corev1.ContainerPort{HostPort: port.HostPort, Protocol: port.Protocol})
				}
			}
		}
	}
	return ports
}

// spreadsOver reports whether another pod counts for a spread that a pod requires.
func spreadsOver(pod, other *corev1.Pod) bool {
	return pod.Namespace == other.Namespace && slices.ContainsFunc(pod.Spec.TopologySpreadConstraints, func(c corev1.TopologySpreadConstraint) bool {
		return c.WhenUnsatisfiable == corev1.DoNotSchedule && selects(c.LabelSelector, other)
	})
}

// mayExclude reports whether a worker may keep a pod off a node that has enough resources for both.
func mayExclude(worker, pod *corev1.Pod) bool {
	if len(keptApartBy(pod, worker)) > 0 || spreadsOver(pod, worker) {
		return true
	}
	own, theirs := podstate.Claims(pod), podstate.Claims(worker)
	if worker.Namespace == pod.Namespace && slices.ContainsFunc(own, func(name string) bool { return slices.Contains(theirs, name) }) {
		return true
	}
	return len(theirs) > 0 && volumesUsedUp.MatchString(WhyUnscheduled(pod))
}

package room

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// fit compares a pod with the nodes.
type fit struct {
	pod      *corev1.Pod
	nodes    Nodes
	requests amounts
	// unlisted has its requests that a node may meet although it does not list the resource, as with dynamic resource allocation.
	unlisted amounts
}

// newFit takes the scheduler's message about the pod, and what the nodes have for pods.
func newFit(pod *corev1.Pod, message string, nodes Nodes, sizes map[string]corev1.ResourceList) fit {
	f := fit{pod: pod, nodes: nodes, requests: requestsOf(pod), unlisted: amounts{}}
	for name, amount := range f.requests {
		if extended(name) && (strings.Contains(message, noDevices) || !countedOnNodes(name, message, sizes)) {
			f.unlisted[name] = amount
		}
	}
	return f
}

// extended reports whether a resource is not one of Kubernetes' own.
func extended(name string) bool {
	return strings.Contains(name, "/") && !strings.HasPrefix(name, limits)
}

// countedOnNodes reports whether the nodes that have a resource list it.
func countedOnNodes(name, message string, sizes map[string]corev1.ResourceList) bool {
	for _, size := range sizes {
		if listed(size, name) > 0 {
			return true
		}
	}
	return slices.ContainsFunc(insufficient.FindAllStringSubmatch(message, -1), func(match []string) bool { return match[1] == name })
}

func listed(size corev1.ResourceList, name string) int64 {
	amount := size[corev1.ResourceName(name)]
	return amount.MilliValue()
}

// couldRunOn reports whether a node would take the pod if it had no others. Unknown nodes would.
func (f *fit) couldRunOn(name string) bool {
	if node := f.nodes.Node(name); node != nil && len(node.Status.Allocatable) > 0 {
		for resource, amount := range f.requests {
			if has := listed(node.Status.Allocatable, resource); has < amount && (has > 0 || f.unlisted[resource] == 0) {
				return false
			}
		}
	}
	return f.admittedBy(name)
}

func (f *fit) admittedBy(node string) bool { return f.nodes.Admits(node, f.pod) }

func anyNode(sizes map[string]corev1.ResourceList, suits func(node string) bool) bool {
	for node := range sizes {
		if suits(node) {
			return true
		}
	}
	return false
}

// lackIn returns what the pod is known to lack on a node that has so much free.
func (f *fit) lackIn(free amounts) amounts { return f.requests.minus(f.unlisted).minus(free) }

// shortOf returns the pod's requests of the resources that its nodes lack. It returns none if one of them may have room.
func (f *fit) shortOf(free map[string]amounts) amounts {
	short := amounts{}
	for node, left := range free {
		if !f.couldRunOn(node) {
			continue
		}
		lack := f.lackIn(left)
		if len(lack) == 0 {
			return nil
		}
		for name := range lack {
			short[name] = f.requests[name]
		}
	}
	return short
}

package room

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	podresource "k8s.io/component-helpers/resource"

	"github.com/workpull/operator/controllers/workerbudget"
)

// amounts has thousandths of resources. Requests have the name of their resource, and limits a name such as limits.cpu.
// Its methods return new values, which have only positive entries.
type amounts map[string]int64

const (
	onePod = 1000
	limits = "limits."
	// deviceClaims is held by a pod with devices from dynamic resource allocation. Their kinds and numbers are not known.
	deviceClaims = "device claims"
)

func amountsIn(list corev1.ResourceList, prefix string) amounts {
	out := amounts{}
	for name, amount := range list {
		out[prefix+string(name)] = amount.MilliValue()
	}
	return out
}

// requestsOf returns what a pod takes of a node.
func requestsOf(pod *corev1.Pod) amounts { return amountsIn(workerbudget.Requests(pod), "") }

// sizeOf returns what a pod takes of a node or of a quota.
func sizeOf(pod *corev1.Pod) amounts {
	size := requestsOf(pod).plus(amountsIn(podresource.PodLimits(pod, podresource.PodResourcesOptions{}), limits))
	if len(pod.Spec.ResourceClaims) > 0 || pod.Status.ExtendedResourceClaimStatus != nil {
		size[deviceClaims] = onePod
	}
	return size
}

// parseAmounts parses a quota's list, such as "requests.cpu=1,count/pods=1".
func parseAmounts(list string) amounts {
	out := amounts{}
	for item := range strings.SplitSeq(list, ",") {
		name, text, _ := strings.Cut(item, "=")
		if amount, err := resource.ParseQuantity(text); err == nil {
			out[strings.TrimPrefix(strings.TrimPrefix(name, "requests."), "count/")] = amount.MilliValue()
		}
	}
	return out
}

func (a amounts) plus(b amounts) amounts {
	return a.combine(b, func(x, y int64) int64 { return x + y })
}

func (a amounts) minus(b amounts) amounts {
	return a.combine(b, func(x, y int64) int64 { return x - y })
}

// atLeast has the greater amount of each resource.
func (a amounts) atLeast(b amounts) amounts {
	return a.combine(b, func(x, y int64) int64 { return max(x, y) })
}

func (a amounts) combine(b amounts, with func(x, y int64) int64) amounts {
	out := make(amounts, len(a))
	for _, names := range [...]amounts{a, b} {
		for name := range names {
			if amount := with(a[name], b[name]); amount > 0 {
				out[name] = amount
			}
		}
	}
	return out
}

// covers reports whether a has all of b.
func (a amounts) covers(b amounts) bool {
	for name, amount := range b {
		if a[name] < amount {
			return false
		}
	}
	return true
}

// overlaps reports whether both have some of the same resource.
func (a amounts) overlaps(b amounts) bool {
	for name, amount := range b {
		if amount > 0 && a[name] > 0 {
			return true
		}
	}
	return false
}

// times returns how many of b have as much as a, of each resource that both have.
func (a amounts) times(b amounts) (n int) {
	for name, amount := range a {
		if b[name] > 0 {
			n = max(n, int((amount+b[name]-1)/b[name]))
		}
	}
	return n
}

package workerpool

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/workpull/operator/api/v1alpha1"
)

// transport is what a Producer's status says about the TLS of its workers. The zero value is plain.
type transport struct {
	tls        bool // new pods get keys
	awaitsKeys bool // the Producer is new, and no pod may be created yet
	switching  bool // the pool is suspended until all pods of the Producer have one transport
}

func transportOf(producer *unstructured.Unstructured, available bool) transport {
	const mutualTLS = string(v1alpha1.TransportMutualTLS)
	asked, _, _ := unstructured.NestedString(producer.Object, "spec", "security", "transport")
	has, _, _ := unstructured.NestedString(producer.Object, "status", "transport")
	conditions, _, _ := unstructured.NestedSlice(producer.Object, "status", "conditions")
	return transport{
		tls: has == mutualTLS, awaitsKeys: has == "" && asked != string(v1alpha1.TransportPlain) && !available,
		switching: slices.ContainsFunc(conditions, func(item any) bool {
			c, _ := item.(map[string]any)
			return c["type"] == v1alpha1.ConditionProgressing && c["reason"] == v1alpha1.ReasonSwitchingTransport
		}),
	}
}

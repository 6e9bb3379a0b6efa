// Package meshpolicy finds out whether a service mesh demands its own TLS of the clients of an intake. A sidecar cannot
// enforce that at a port which bypasses it.
package meshpolicy

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/children"
)

// +kubebuilder:rbac:groups=security.istio.io,resources=peerauthentications,verbs=list

// istioRoot is the default namespace of the policies for a whole mesh.
const istioRoot = "istio-system"

// linkerdPolicy is the variable of Linkerd's proxy with the default policy of the pod, its namespace or the cluster.
const linkerdPolicy = "LINKERD2_PROXY_INBOUND_DEFAULT_POLICY"

// DemandsTLS names the policy that refuses plain connections to the intake of a producer's pod, or returns "".
func DemandsTLS(ctx context.Context, api client.Reader, pod *corev1.Pod) (string, error) {
	if proxy := children.Sidecar(pod, children.LinkerdProxy); proxy != nil {
		for _, e := range proxy.Env {
			if e.Name == linkerdPolicy && slices.Contains([]string{"all-authenticated", "cluster-authenticated", "deny"}, e.Value) {
				return "Linkerd's default inbound policy " + e.Value, nil
			}
		}
	}
	if children.Sidecar(pod, children.IstioProxy) == nil {
		return "", nil
	}
	own, err := list(ctx, api, pod.Namespace)
	if err != nil {
		return "", err
	}
	root, err := list(ctx, api, istioRoot)
	if err != nil {
		return "", err
	}
	selectsPod := func(p peerAuthentication) bool {
		return !p.selectsAll() && labels.SelectorFromSet(p.Spec.Selector.MatchLabels).Matches(labels.Set(pod.Labels))
	}
	// The narrowest policy with a mode decides.
	for _, p := range []peerAuthentication{oldest(own, selectsPod), oldest(own, peerAuthentication.selectsAll), oldest(root, peerAuthentication.selectsAll)} {
		switch p.modeAt(children.IntakePort(&pod.Spec)) {
		case "":
		case "STRICT":
			return "Istio's PeerAuthentication " + p.Metadata.Namespace + "/" + p.Metadata.Name, nil
		default:
			return "", nil
		}
	}
	return "", nil
}

// peerAuthentication has some fields of Istio's kind of that name.
type peerAuthentication struct {
	Metadata metav1.ObjectMeta `json:"metadata"`
	Spec     struct {
		Selector      metav1.LabelSelector `json:"selector"`
		MTLS          mutualTLS            `json:"mtls"`
		PortLevelMTLS map[string]mutualTLS `json:"portLevelMtls"`
	} `json:"spec"`
}

type mutualTLS struct {
	Mode string `json:"mode"`
}

func (p peerAuthentication) selectsAll() bool { return len(p.Spec.Selector.MatchLabels) == 0 }

// modeAt returns "" if a wider policy decides.
func (p peerAuthentication) modeAt(port int32) string {
	modes := []string{p.Spec.PortLevelMTLS[fmt.Sprint(port)].Mode, p.Spec.MTLS.Mode}
	return cmp.Or(slices.DeleteFunc(modes, func(mode string) bool { return mode == "UNSET" })...)
}

// oldest returns the policy that Istio takes among those that apply, or the zero value.
func oldest(all []peerAuthentication, applies func(peerAuthentication) bool) (found peerAuthentication) {
	for _, p := range all {
		if applies(p) && (found.Metadata.Name == "" || p.Metadata.CreationTimestamp.Before(&found.Metadata.CreationTimestamp)) {
			found = p
		}
	}
	return found
}

// list returns no policies for a namespace that the operator may not read, as one outside its watchNamespaces.
func list(ctx context.Context, api client.Reader, namespace string) ([]peerAuthentication, error) {
	var objects unstructured.UnstructuredList
	objects.SetAPIVersion("security.istio.io/v1beta1")
	objects.SetKind("PeerAuthenticationList")
	err := api.List(ctx, &objects, client.InNamespace(namespace))
	if meta.IsNoMatchError(err) || apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
		return nil, nil
	}
	policies := make([]peerAuthentication, len(objects.Items))
	for i := 0; err == nil && i < len(policies); i++ {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(objects.Items[i].Object, &policies[i])
	}
	if err != nil {
		return nil, fmt.Errorf("list the PeerAuthentications of namespace %s: %w", namespace, err)
	}
	return policies, nil
}

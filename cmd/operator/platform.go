package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/workpull/operator/controllers/children"
)

// openShiftSecurity is the API group of OpenShift's security context constraints. They give each pod a group
// from the range of its namespace, and refuse other groups.
const openShiftSecurity = "security.openshift.io"

// chooseFSGroup returns the flag's group. For auto, it returns no group on OpenShift, and the default elsewhere.
// Discovery needs no permission.
func chooseFSGroup(config *rest.Config, given *children.FSGroup) (children.FSGroup, error) {
	if given != nil {
		return *given, nil
	}
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return 0, fmt.Errorf("create a discovery client: %w", err)
	}
	served, err := client.ServerGroups()
	if err != nil {
		return 0, fmt.Errorf("list the cluster's API groups for --producer-fs-group=auto: %w", err)
	}
	if !slices.ContainsFunc(served.Groups, func(g metav1.APIGroup) bool { return g.Name == openShiftSecurity }) {
		return 0, nil
	}
	ctrl.Log.Info("leaving the fsGroup of producers to OpenShift; --producer-fs-group overrides this")
	return children.NoFSGroup, nil
}

// namespaceFile is mounted into a pod together with the token of its ServiceAccount.
const namespaceFile = "/var/run/secrets/kubernetes.io/serviceaccount/namespace"

// ownNamespace returns the namespace of the operator's pod, and "" outside a cluster.
func ownNamespace() (string, error) {
	name, err := os.ReadFile(namespaceFile)
	if errors.Is(err, fs.ErrNotExist) {
		ctrl.Log.Info("the operator's namespace is unknown, so the NetworkPolicies of Producers will not admit it", "missing", namespaceFile)
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("read the operator's namespace: %w", err)
	}
	return strings.TrimSpace(string(name)), nil
}

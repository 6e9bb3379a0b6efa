//go:build !workpull_attached

package node

import (
	"errors"
	"fmt"
	"io/fs"

	"k8s.io/client-go/rest"
)

// KubernetesConfig returns the configuration with which this pod reaches the API server.
func KubernetesConfig() (*rest.Config, error) {
	config, err := rest.InClusterConfig()
	if errors.Is(err, fs.ErrNotExist) {
		// The pod's field overrides that of its ServiceAccount, so one remedy serves both.
		return nil, fmt.Errorf("set spec.template.spec.automountServiceAccountToken: true, "+
			"because producers and Member workers need the token of their ServiceAccount: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("load the in-cluster Kubernetes configuration: %w", err)
	}
	return config, nil
}

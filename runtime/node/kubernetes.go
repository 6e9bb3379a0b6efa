package node

import (
	"encoding/json"

	"k8s.io/client-go/rest"

	"github.com/workpull/operator/runtime/internal/node"
)

// KubernetesConfig returns the configuration with which this pod reaches the API server.
func KubernetesConfig() (*rest.Config, error) {
	config, err := rest.InClusterConfig()
	if err != nil {
		return nil, node.ExplainConfig(err)
	}
	return config, nil
}

// narrow copies a value of the Kubernetes API into a type that has some of its JSON fields, which cannot fail.
func narrow[T []node.Pod | node.PodStatus](value any) (narrowed T) {
	text, _ := json.Marshal(value)
	_ = json.Unmarshal(text, &narrowed)
	return narrowed
}

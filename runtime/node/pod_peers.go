package node

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/workpull/operator/runtime/internal/node"
)

// PodPeers finds the same members as [Start] does in a pod, but with the caller's client.
type PodPeers struct {
	// Client of the API server.
	Client kubernetes.Interface
	// Namespace and Producer choose the cluster.
	Namespace, Producer string
	// Self is this pod's IPv4 address, which is left out.
	Self string
	// GossipPort holds for pods that do not say theirs.
	GossipPort int
	// WorkersOnly leaves the producer's own pods out.
	WorkersOnly bool
}

// List asks the API server, within 5 s.
func (p *PodPeers) List(ctx context.Context) ([]Peer, error) {
	peers := node.PodPeers{
		ListPods: p.listPods, Namespace: p.Namespace, Producer: p.Producer, Self: p.Self, GossipPort: p.GossipPort,
		WorkersOnly: p.WorkersOnly,
	}
	return peers.List(ctx)
}

func (p *PodPeers) listPods(ctx context.Context, namespace, selector string) ([]node.Pod, error) {
	list, err := p.Client.CoreV1().Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: selector})
	if err != nil {
		return nil, err
	}
	return narrow[[]node.Pod](list.Items), nil
}

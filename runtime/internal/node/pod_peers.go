package node

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/podenv"
)

// Labels by which members of a producer's cluster are found.
const (
	producerLabel   = "workpull.dev/producer"
	membershipLabel = "workpull.dev/membership"
	componentLabel  = "app.kubernetes.io/component"
	componentValue  = "producer"
)

// listTimeout bounds one question to the API server.
const listTimeout = 5 * time.Second

// PodPeers finds members by the labels that the operator gives to their pods.
// Unlike GoAkt's provider it lists every pod with an IPv4 address that is neither
// terminating nor finished, Ready or not: a producer that restarts must find
// the workers that live, and these are not Ready for just as long as they have
// no producer (docs/decisions/002-discovery.md).
type PodPeers struct {
	// ListPods returns the pods of a namespace that match a label selector.
	ListPods func(ctx context.Context, namespace, selector string) ([]Pod, error)
	// Namespace and Producer choose the cluster.
	Namespace, Producer string
	// Self is this pod's IPv4 address, which is left out: a node that joins itself
	// takes that for success.
	Self string
	// GossipPort holds for pods that do not say theirs.
	GossipPort int
	// WorkersOnly leaves the producer's own pods out. A producer that takes
	// over must not join the one that it takes over from, which may live, hold
	// the endpoint's name, and not know yet.
	WorkersOnly bool
}

// peersOf asks Kubernetes where the process runs in a pod that may, and goes
// by the settings elsewhere.
func peersOf(s *Settings, successor bool) (Peers, error) {
	if os.Getenv("KUBERNETES_SERVICE_HOST") == "" {
		return StaticPeers(s.Seeds), nil
	}
	server, err := FindAPIServer(accountFolder)
	if err != nil {
		return nil, err
	}
	return &PodPeers{
		ListPods: server.ListPods, Namespace: s.PodNamespace, Producer: s.Producer, Self: s.PodIP, GossipPort: s.GossipPort,
		WorkersOnly: successor,
	}, nil
}

// List asks the API server, within listTimeout.
func (p *PodPeers) List(ctx context.Context) ([]Peer, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	selector := membershipLabel + "=" + podenv.MembershipMember + "," + producerLabel + "=" + p.Producer
	pods, err := p.ListPods(ctx, p.Namespace, selector)
	if err != nil {
		return nil, fmt.Errorf("list pods with labels %s in namespace %s: %w", selector, p.Namespace, err)
	}
	peers := make([]Peer, 0, len(pods))
	for i := range pods {
		pod := &pods[i]
		producer := pod.Metadata.Labels[componentLabel] == componentValue
		address := pod.Status.Address()
		if address == "" || address == p.Self || !mayBeMember(pod) || producer && p.WorkersOnly {
			continue
		}
		peers = append(peers, Peer{
			Gossip:   net.JoinHostPort(address, strconv.Itoa(p.port(pod))),
			Producer: producer,
			Joined:   !producer && pod.Status.workerWasReady(),
		})
	}
	return peers, nil
}

func mayBeMember(pod *Pod) bool {
	return pod.Metadata.DeletionTimestamp == nil &&
		pod.Status.Phase != "Succeeded" && pod.Status.Phase != "Failed"
}

// port is that of a pod's gossip. The variable that the operator sets comes before
// the ports that the container lists, whose names are the user's choice. A flag comes
// before the variable, and the container lists its port.
func (p *PodPeers) port(pod *Pod) int {
	named, told := 0, 0
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		for _, port := range c.Ports {
			if port.Name == podenv.GossipPortName && named == 0 {
				named = port.ContainerPort
			}
		}
		flag := "--" + FlagName(podenv.GossipPort)
		if slices.ContainsFunc(slices.Concat(c.Command, c.Args), func(word string) bool { return strings.HasPrefix(word, flag) }) {
			continue
		}
		for _, e := range c.Env {
			if n, err := strconv.Atoi(e.Value); err == nil && e.Name == podenv.GossipPort {
				told = n
			}
		}
	}
	return cmp.Or(told, named, p.GossipPort)
}

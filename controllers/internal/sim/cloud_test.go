package sim

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/workpull/operator/controllers/internal/nodes"
)

const (
	// cloudPoll is how often the node autoscaler looks at the pods.
	cloudPoll = 10 * time.Second
	// emptyFor is how long a node of the cloud stays without pods.
	emptyFor = time.Minute
)

// cloud is a node autoscaler. It orders nodes for pending pods, and removes those that it has added once they are empty.
type cloud struct {
	sizes   []nodeSize    // that it can order, the smallest first; none on a cluster of fixed size
	arrival time.Duration // from the order of a node until it takes pods
	coming  []*node
	ordered int
}

type nodeSize struct{ room, gpus int }

// addCloud lets the cluster grow.
func (w *world) addCloud(arrival time.Duration, sizes ...nodeSize) {
	w.logf("nodes of the sizes %v arrive after %s", sizes, arrival)
	w.cloud = cloud{sizes: sizes, arrival: arrival}
	w.every(cloudPoll, func() bool { w.orderNodes(); w.removeEmptyNodes(); return true })
}

// setRoom gives the nodes a, b and c room for so many workers.
func (w *world) setRoom(counts ...int) {
	for i, room := range counts {
		w.nodes[i].room = room
	}
}

// orderNodes orders the largest node that is worth it for each pending pod that does not fit a node on its way.
func (w *world) orderNodes() {
	free := make([]nodeSize, len(w.coming))
	for i, n := range w.coming {
		free[i] = nodeSize{n.room, n.gpus}
	}
	pending := slices.DeleteFunc(slices.Clone(w.pods), func(p *pod) bool {
		return !p.pending() || p.fault() == tooLarge || p.Spec.NodeSelector != nil || p.isStandby() && p.producer.pinned || w.nodeFor(p) != nil
	})
	for i, p := range pending {
		fits := func(s nodeSize) bool { return s.room >= p.size() && s.gpus >= gpusOf(&p.Spec) }
		place := slices.IndexFunc(free, fits)
		if size := slices.IndexFunc(w.sizes, fits); place < 0 && size >= 0 {
			for size+1 < len(w.sizes) && w.sizes[size+1].room <= len(pending)-i {
				size++
			}
			place, free = len(free), append(free, w.sizes[size])
			w.orderNode(w.sizes[size])
		}
		if place >= 0 {
			free[place].room -= p.size()
			free[place].gpus -= gpusOf(&p.Spec)
		}
	}
}

func (w *world) orderNode(size nodeSize) {
	w.ordered++
	n := &node{name: fmt.Sprint("n", w.ordered), room: size.room, gpus: size.gpus, fault: healthy}
	w.logf("node %s of the size %v is ordered", n.name, size)
	w.coming = append(w.coming, n)
	w.after(w.arrival, func() {
		w.logf("node %s arrives", n.name)
		n.usedAt, w.coming, w.nodes = time.Now(), w.coming[1:], append(w.nodes, n)
		w.schedule()
	})
}

func (w *world) removeEmptyNodes() {
	w.nodes = slices.DeleteFunc(w.nodes, func(n *node) bool {
		if n.usedAt.IsZero() { // one of the first three
			return false
		}
		if w.used(n) > 0 && n.state != nodes.Unreachable {
			n.usedAt = time.Now()
		}
		leaves := time.Since(n.usedAt) >= emptyFor
		if leaves {
			w.logf("node %s leaves", n.name)
		}
		return leaves
	})
}

// addedNodes is the number of the cloud's nodes that have arrived and not left.
func (w *world) addedNodes() int { return len(w.nodes) - 3 }

// nodeWatch is the operator's view of the nodes.
type nodeWatch struct {
	w           *world
	volumesRead map[string]bool
}

func (nw nodeWatch) named(name string) *node {
	if i := slices.IndexFunc(nw.w.nodes, func(n *node) bool { return n.name == name }); i >= 0 {
		return nw.w.nodes[i]
	}
	return nil
}

func (nw nodeWatch) StateOf(o *corev1.Pod) nodes.State {
	if n := nw.named(o.Spec.NodeName); n != nil {
		return n.state
	}
	return nodes.Usable
}

func (nw nodeWatch) Admits(name string, o *corev1.Pod) bool {
	n := nw.named(name)
	return n == nil || nw.w.blind || n.state == nodes.Usable && (&pod{Pod: o}).selects(n) && (!nw.volumesRead[volumeOf(o)] || reaches(o, n))
}

func (nw nodeWatch) ReadVolumes(_ context.Context, o *corev1.Pod, _ time.Time) {
	nw.volumesRead[volumeOf(o)] = true
}

func (nw nodeWatch) Node(name string) *corev1.Node {
	n := nw.named(name)
	if n == nil || nw.w.blind {
		return nil
	}
	size := requests(n.room + n.foreign).Requests
	size[corev1.ResourcePods] = *resource.NewQuantity(110, resource.DecimalSI)
	if !n.dra {
		size[gpu] = *resource.NewQuantity(int64(n.gpus+n.foreignGPUs), resource.DecimalSI)
	}
	return &corev1.Node{Status: corev1.NodeStatus{Allocatable: size}}
}

func (nw nodeWatch) Allocatable() map[string]corev1.ResourceList {
	if nw.w.blind {
		return nil
	}
	all := map[string]corev1.ResourceList{}
	for _, n := range nw.w.nodes {
		all[n.name] = nw.Node(n.name).Status.Allocatable
	}
	return all
}

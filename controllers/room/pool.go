package room

import (
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Nodes knows the nodes of the cluster, if the operator may read them.
type Nodes interface {
	// Node returns a node with its labels and allocatable resources, or nil if it is unknown.
	Node(name string) *corev1.Node
	// Admits reports whether a node's labels and taints allow a pod and its volumes. Unknown nodes do.
	Admits(node string, pod *corev1.Pod) bool
	// Allocatable returns what the known nodes have for pods, by their names.
	Allocatable() map[string]corev1.ResourceList
}

// Pool is a WorkerPool as its reconciler sees it. It and its pods are read only from then on.
type Pool struct {
	Producer Producer
	// Template has the spec of its next pod.
	Template *corev1.Pod
	// Workers has its pods that take room, or wait for it.
	Workers []Worker
	// Desired is the number of workers that it is to have.
	Desired int
	// Claim is its next pod, if that waits for room.
	Claim *Claim
	// KeepsIdle is true if the operator has chosen to keep its idle workers for longer than usual.
	KeepsIdle bool

	// Budget is the name of its WorkerBudget, or "". Only then do the other fields count.
	Budget string
	// Minimum is the number of workers that it does not give up for another pool.
	Minimum int
	// Short is true if fewer of its pods have a node than its share allows and its jobs need.
	Short bool
}

// Producer is the Producer of a pool.
type Producer struct {
	Name string
	// Pods has its pods that have a node.
	Pods []*corev1.Pod
	// Claim is its pod that waits for room, or nil.
	Claim *Claim
	// Down is true if it is not available.
	Down bool
	// Surges is true if it has all its pods, so that the room comes back after its rollout.
	Surges bool
	// Rolls is true if its rollout will create further pods.
	Rolls bool
	// Frees is true if one of its pods is about to end.
	Frees bool
}

// Worker is a pod of a pool.
type Worker struct {
	Pod *corev1.Pod
	// CanLeave is true if it can be deleted without interrupting a job, now or when it has been retired.
	CanLeave bool
	// Empty is true if it has no job and can get none.
	Empty bool
	// Starting is true if it has a node, and has not been ready yet.
	Starting bool
	// Ending is true if it has been deleted, and is about to free its room.
	Ending bool
	// Dispensable is true if its pool does not count on it, because it leaves anyway or does not work.
	Dispensable bool
	// Remaining is a guess of how long its jobs will still run. It is zero only if it has none.
	Remaining time.Duration
	// TurnEnds is until when no other pool takes its room.
	TurnEnds time.Time

	size amounts // set when it is first needed
}

func (w *Worker) uid() types.UID { return w.Pod.UID }

func (w *Worker) placed() bool { return w.Pod.Spec.NodeName != "" }

func (w *Worker) holds() amounts {
	if w.size == nil {
		w.size = sizeOf(w.Pod)
	}
	return w.size
}

// Verdict is what becomes of a worker.
type Verdict struct {
	// Delete is true if it is deleted as soon as it has no job. Otherwise it is retired, and its pod stays.
	Delete bool
	// Why is the reason for people, such as "the producer needs its room".
	Why string
}

// Order is what a pool does so that a pod gets room.
type Order struct {
	// Verdicts has the workers that leave.
	Verdicts map[types.UID]Verdict
	// HeldFor is "" unless the pool may create no pod. It then names the pod that waits, as in "the producer's pod".
	HeldFor string
	// Clears has the nodes that workers are leaving for a pod of another pool, or of a producer. The pool's new pods avoid them.
	Clears []string
	// Outage is true if the pool's producer is down, and has no room.
	Outage bool
	// Expects is true while room is made for the pool's own first pod, or that is still to be tried.
	Expects bool
	// RetryProducer and RetryWorker say that the pod which a quota has refused is to be tried again now.
	RetryProducer, RetryWorker bool
	// Again is how soon the pool has to report again, or zero.
	Again time.Duration
}

func (o *Order) differs(other *Order) bool {
	return o.HeldFor != other.HeldFor || o.Outage != other.Outage || o.Expects != other.Expects || o.Again != other.Again ||
		!maps.Equal(o.Verdicts, other.Verdicts)
}

// report is the last Pool of a name.
type report struct {
	Pool
	name string
	at   time.Time
	told Order

	tenants map[string]int     // the number of its workers on each node
	usage   map[string]amounts // what they hold there; set when it is first needed
}

func newReport(name string, p Pool, now time.Time) *report {
	r := &report{Pool: p, name: name, at: now, tenants: map[string]int{}}
	for i := range p.Workers {
		if w := &p.Workers[i]; w.placed() && !w.Ending {
			r.tenants[w.Pod.Spec.NodeName]++
		}
	}
	return r
}

// working counts the workers on nodes that the pool counts on.
func (r *report) working() (n int) {
	for i := range r.Workers {
		if w := &r.Workers[i]; w.placed() && !w.Dispensable {
			n++
		}
	}
	return n
}

func (r *report) usageOfNodes() map[string]amounts {
	if r.usage == nil {
		r.usage = map[string]amounts{}
		for i := range r.Workers {
			if w := &r.Workers[i]; w.placed() {
				r.usage[w.Pod.Spec.NodeName] = r.usage[w.Pod.Spec.NodeName].plus(w.holds())
			}
		}
	}
	return r.usage
}

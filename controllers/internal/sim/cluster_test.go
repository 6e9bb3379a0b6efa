package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/nodes"
	"github.com/workpull/operator/internal/podenv"
)

// fault is what is wrong with a template, a node or one pod.
type fault string

const (
	healthy     fault = "healthy"
	noImage     fault = "no-image"      // the pull fails
	noNetwork   fault = "no-network"    // the kubelet cannot set up the pod, and says so only in an Event
	crashes     fault = "crashes"       // the worker exits a second after each start
	hangs       fault = "hangs"         // the worker runs, and never registers
	pauses      fault = "pauses"        // the worker was ready, and takes no more jobs
	failsProbe  fault = "fails-probe"   // the worker was ready, and takes jobs although its probe fails
	failsKind   fault = "fails-kind"    // the worker is ready, and fails the odd jobs at once
	lacksKind   fault = "lacks-kind"    // the worker is ready, and says that it has no handler for the odd jobs
	failsJobs   fault = "fails-jobs"    // the worker is ready, and fails every job at once
	hangsInJobs fault = "hangs-in-jobs" // the worker is ready, and ends no job
	hangsInKind fault = "hangs-in-kind" // the worker is ready, and ends no odd job
	tooLarge    fault = "too-large"     // the pod fits no node
	evicted     fault = "evicted"       // the kubelet ends the pod, or does not admit it
	forbidden   fault = "forbidden"     // a policy refuses the pod
)

// faultOf returns the fault of a template. It is the name of its image.
func faultOf(spec *corev1.PodSpec) fault {
	name, _, _ := strings.Cut(spec.Containers[0].Image, ":")
	return fault(name)
}

type node struct {
	name        string
	room        int       // in workers, beside foreign
	foreign     int       // the room of pods that the operator does not see
	usedAt      time.Time // when a node of the cloud last had a pod; zero for other nodes
	gpus        int       // beside foreignGPUs
	foreignGPUs int
	dra         bool // it does not list its GPUs
	fault       fault
	state       nodes.State
	lostAt      time.Time // when it became unreachable
}

// pod is a pod, and what only its kubelet and its program know.
type pod struct {
	*corev1.Pod // as stored last
	worker
	producer  *producer // that runs in the pod, or that its worker registers with
	node      *node
	sickness  fault         // of this pod alone
	complaint string        // of its last Warning Event
	grace     time.Duration // with which the operator has deleted it
	wasReady  bool
	hadJob    bool
	failed    bool // it has met a fault
	failsJobs bool
	gone      bool
}

func (p *pod) String() string { return p.Name }

func (p *pod) isProducer() bool { return p.Labels[v1alpha1.LabelPool] == "" }

func (p *pod) isStandby() bool { return p.Labels[v1alpha1.LabelRole] == v1alpha1.RoleStandby }

// requests returns the resources of a pod that is as large as so many workers.
func requests(size int) corev1.ResourceRequirements {
	return corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceMemory: *resource.NewQuantity(int64(size)<<30, resource.BinarySI)}}
}

// setting returns a number from the environment of a worker.
func (p *pod) setting(name string) int {
	n, _ := strconv.Atoi(p.env(name))
	return n
}

func (p *pod) env(name string) string {
	for _, c := range p.Spec.Containers {
		if i := slices.IndexFunc(c.Env, func(e corev1.EnvVar) bool { return e.Name == name }); i >= 0 {
			return c.Env[i].Value
		}
	}
	return ""
}

// evictable reports whether a node autoscaler may evict the pod.
func (p *pod) evictable() bool { return children.MarkedEvictable(p.Pod, true) }

func (p *pod) size() int { return int(p.Spec.Containers[0].Resources.Requests.Memory().Value() >> 30) }

func (p *pod) ready() bool {
	return len(p.Status.ContainerStatuses) > 0 && p.Status.ContainerStatuses[0].Ready && p.DeletionTimestamp == nil && !p.lost()
}

func (p *pod) lost() bool { return p.node != nil && p.node.state == nodes.Unreachable }

// fault is what keeps the pod from working, now or when it starts.
func (p *pod) fault() fault {
	switch template := cmp.Or(p.producer.w.spoiled[p.Spec.Containers[0].Image], faultOf(&p.Spec)); {
	case template != healthy:
		return template
	case p.producer.w.mostSlots > 0 && p.setting(podenv.Concurrency) > p.producer.w.mostSlots:
		return crashes
	case p.sickness != healthy:
		return p.sickness
	case p.node != nil && !p.isProducer() && !p.wasReady:
		return p.node.fault
	}
	return healthy
}

func (w *world) pod(uid types.UID) *pod {
	if i := slices.IndexFunc(w.pods, func(p *pod) bool { return p.UID == uid }); i >= 0 {
		return w.pods[i]
	}
	return nil
}

// createPod admits a pod.
func (w *world) createPod(object *corev1.Pod) error {
	pods := schema.GroupResource{Resource: "pods"}
	if faultOf(&object.Spec) == forbidden || w.banned[object.Spec.Containers[0].Image] || w.bansAffinity && object.Spec.Affinity != nil {
		return apierrors.NewForbidden(pods, object.Name, errors.New("a policy does not allow this pod"))
	}
	if w.counted() >= w.quota {
		return apierrors.NewForbidden(pods, object.Name,
			fmt.Errorf("exceeded quota: pods, requested: pods=1, used: pods=%d, limited: pods=%d", w.counted(), w.quota))
	}
	object.Status.Phase = corev1.PodPending
	w.write(object, true)
	p := &pod{Pod: object.DeepCopy(), sickness: healthy, producer: w.producerNamed(object.Labels[v1alpha1.LabelProducer])}
	w.pods = append(w.pods, p)
	if w.checkCreate(p); w.quota < noQuota {
		w.placedAt = time.Now()
	}
	w.after(50*time.Millisecond, func() { w.place(func(other *pod) bool { return other == p || w.backoff == 0 }) })
	w.after(100*time.Millisecond, w.collectGarbage) // the cache may still show a deleted pool
	return nil
}

// counted is the number of pods that count towards the quota.
func (w *world) counted() (pods int) {
	for _, p := range w.pods {
		if p.Status.Phase != corev1.PodFailed {
			pods++
		}
	}
	return pods
}

// update writes a change of a pod.
func (w *world) update(p *pod, change func(*corev1.Pod)) {
	p.Pod = p.DeepCopy()
	change(p.Pod)
	if statuses := p.Status.ContainerStatuses; len(statuses) > 0 && len(p.Spec.Containers) > 1 { // the agent fares as the worker does
		p.Status.ContainerStatuses = []corev1.ContainerStatus{statuses[0], statuses[0]}
		p.Status.ContainerStatuses[1].Name = p.Spec.Containers[1].Name
	}
	w.write(p.Pod, true)
}

func setCondition(p *corev1.Pod, t corev1.PodConditionType, is bool, reason, message string) {
	c := corev1.PodCondition{Type: t, Status: corev1.ConditionFalse, Reason: reason, Message: message, LastTransitionTime: stamp()}
	if is {
		c.Status = corev1.ConditionTrue
	}
	i := slices.IndexFunc(p.Status.Conditions, func(old corev1.PodCondition) bool { return old.Type == t })
	if i < 0 {
		p.Status.Conditions = append(p.Status.Conditions, c)
	} else if p.Status.Conditions[i].Status != c.Status {
		p.Status.Conditions[i] = c
	}
}

func (w *world) used(n *node) (pods int) {
	for _, p := range w.pods {
		if p.node == n && p.Status.Phase != corev1.PodFailed {
			pods += p.size()
		}
	}
	return pods
}

// schedule tries all pods without a node, after the scheduler's backoff. A new pod is tried at once, and so can overtake them.
func (w *world) schedule() {
	if w.backoff == 0 {
		w.place(anyPod)
	} else {
		w.after(w.backoff, func() { w.place(anyPod) })
	}
}

// place gives nodes to pods, the oldest first. So a producer's new pod loses against pending workers.
func (w *world) place(tries func(*pod) bool) {
	for _, p := range w.pods {
		if p.node != nil || !tries(p) {
			continue
		}
		if p.node = w.nodeFor(p); p.node != nil {
			w.bind(p)
			continue
		}
		message := "0/3 nodes are available: 3 Insufficient memory. preemption: 0/3 nodes are available: 3 No preemption victims found for incoming pod."
		message = cmp.Or(w.whyNoGPU(p), message)
		if p.fault() == tooLarge {
			message = "0/3 nodes are available: 3 Insufficient memory. preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling."
			p.failed = true
		}
		message = cmp.Or(w.wording, message)
		p.failed = p.failed || len(w.banned) > 0 // it makes way for another try of the last good template
		if len(p.Status.Conditions) == 0 {
			w.update(p, func(o *corev1.Pod) {
				setCondition(o, corev1.PodScheduled, false, corev1.PodReasonUnschedulable, message)
			})
		}
		if p.isProducer() && !p.isStandby() {
			p.producer.reportProducer(v1alpha1.ReasonUnschedulable, "pod "+p.Name+" cannot be scheduled: "+message)
		}
	}
}

// nodeFor scores the nodes that have room. A pod's own preference counts most. Otherwise a bad node wins: it is
// usually the emptiest.
func (w *world) nodeFor(p *pod) (best *node) {
	most := 0
	for _, n := range w.nodes {
		score := n.room - w.used(n)
		if score < p.size() || n.state != nodes.Usable || p.fault() == tooLarge || p.isStandby() && p.producer.pinned || !w.hasGPUs(n, p) || !reaches(p.Pod, n) {
			continue
		}
		if n.fault != healthy && !p.isProducer() {
			score += 1000
		}
		if a := p.Spec.Affinity; a != nil {
			for _, term := range a.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
				excludes := func(r corev1.NodeSelectorRequirement) bool { return r.Values[0] == n.name }
				if !slices.ContainsFunc(term.Preference.MatchFields, excludes) {
					score += 10_000 * int(term.Weight)
				}
			}
		}
		if score > most {
			best, most = n, score
		}
	}
	return best
}

func (w *world) bind(p *pod) {
	w.logf("pod %s gets node %s", p.Name, p.node.name)
	w.placedAt = time.Now()
	w.update(p, func(o *corev1.Pod) {
		o.Spec.NodeName = p.node.name
		setCondition(o, corev1.PodScheduled, true, "", "")
		setCondition(o, corev1.PodReady, false, "", "")
		setCondition(o, corev1.ContainersReady, false, "", "")
		o.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: o.Spec.Containers[0].Name, State: waiting("ContainerCreating")}}
	})
	if p.isProducer() && !p.isStandby() {
		p.producer.reportProducer(v1alpha1.ReasonPodNotReady, "the producer has no ready pod")
	}
	w.kubelet(p, time.Second, w.start)
}

func waiting(reason string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
}

// kubelet takes the next step of a pod after a time, unless the pod is deleted by then.
func (w *world) kubelet(p *pod, after time.Duration, step func(*pod)) {
	w.after(after, func() {
		if !p.gone && !p.lost() && p.DeletionTimestamp == nil && p.Status.Phase != corev1.PodFailed {
			step(p)
		}
	})
}

// start tries to start the container, and tries again until it runs.
func (w *world) start(p *pod) {
	f := p.fault()
	p.failed, p.failsJobs = p.failed || f != healthy, p.failsJobs || f == failsJobs
	if f == evicted {
		w.evict(p)
		return
	}
	if p.complaint = ""; f == noNetwork {
		p.complaint = "Failed to create pod sandbox: the network plug-in is not initialized"
		w.kubelet(p, 15*time.Second, w.start)
		return
	}
	state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: stamp()}}
	if f == noImage {
		state = waiting("ImagePullBackOff")
	}
	if f != noImage || p.Status.ContainerStatuses[0].State.Waiting.Reason != state.Waiting.Reason {
		w.update(p, func(o *corev1.Pod) {
			setCondition(o, corev1.PodReadyToStartContainers, true, "", "")
			o.Status.PodIP, o.Status.ContainerStatuses[0].State = p.producer.ip, state
			if state.Running != nil {
				o.Status.Phase = corev1.PodRunning
			}
		})
	}
	switch {
	case p.isStandby():
		w.kubelet(p, 2*time.Second, p.producer.startStandby)
	case p.isProducer():
		w.kubelet(p, 2*time.Second, p.producer.startProducer)
	case f == noImage:
		w.kubelet(p, 30*time.Second, w.start)
	case f == crashes:
		w.kubelet(p, time.Second, w.crash)
	case f != hangs:
		w.kubelet(p, w.startTime, func(p *pod) {
			p.runs = true
			p.producer.register(p)
		})
	}
}

// crash ends the container. The kubelet starts it again, after a pause that doubles.
func (w *world) crash(p *pod) {
	p.producer.stopWorker(p)
	restarts := p.Status.ContainerStatuses[0].RestartCount
	w.setReady(p, false)
	w.update(p, func(o *corev1.Pod) {
		s := &o.Status.ContainerStatuses[0]
		s.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", StartedAt: s.State.Running.StartedAt, FinishedAt: stamp()}
		s.State, s.RestartCount = waiting("CrashLoopBackOff"), restarts+1
	})
	w.kubelet(p, min(10*time.Second<<min(restarts, 5), 5*time.Minute), w.start)
}

// evict ends a pod, which stays in the API.
func (w *world) evict(p *pod) {
	p.producer.stopWorker(p)
	w.setReady(p, false)
	w.update(p, func(o *corev1.Pod) { o.Status.Phase, o.Status.Reason = corev1.PodFailed, "Evicted" })
	w.schedule()
}

func (w *world) setReady(p *pod, ready bool) {
	if p.Status.ContainerStatuses[0].Ready == ready {
		return
	}
	p.wasReady = true
	w.update(p, func(o *corev1.Pod) {
		o.Status.ContainerStatuses[0].Ready = ready
		setCondition(o, corev1.PodReady, ready, "", "")
		setCondition(o, corev1.ContainersReady, ready, "", "")
	})
	w.noteReady(p)
}

// deletePod ends a pod. A worker's running jobs are interrupted.
func (w *world) deletePod(p *pod) {
	if p.DeletionTimestamp != nil {
		return
	}
	p.producer.stopWorker(p)
	remove := func() {
		p.gone = true
		w.pods = slices.DeleteFunc(w.pods, func(other *pod) bool { return other == p })
		w.write(p.DeepCopy(), false)
		w.checkPlaces()
		w.schedule()
	}
	if p.node == nil {
		remove()
		return
	}
	w.update(p, func(o *corev1.Pod) { o.DeletionTimestamp = new(metav1.NewTime(stamp().Add(w.stopTime))) })
	w.after(time.Second+w.stopTime, func() {
		if !p.lost() { // no kubelet confirms its end
			remove()
		}
	})
}

// collectGarbage deletes the pods and revisions of deleted pools.
func (w *world) collectGarbage() {
	for _, o := range slices.Concat(w.live.sorted("Pod"), w.live.sorted("ControllerRevision")) {
		owner := metav1.GetControllerOfNoCopy(o)
		if owner == nil || w.pool(owner.Name) != nil && w.pool(owner.Name).UID == owner.UID {
			continue
		}
		if p := w.pod(o.GetUID()); p != nil {
			w.deletePod(p)
		} else {
			w.write(o.DeepCopyObject().(client.Object), false)
		}
	}
}

// setNode cordons a node, or loses it with all its workers.
func (w *world) setNode(n *node, state nodes.State) {
	w.logf("node %s is %s", n.name, [...]string{nodes.Cordoned: "cordoned", nodes.Unreachable: "lost"}[state])
	if n.state = state; state == nodes.Unreachable {
		n.lostAt = time.Now()
	}
	for _, p := range w.pods {
		if p.node != n || p.isProducer() {
			continue
		}
		if p.lost() {
			p.failed = true
			p.producer.stopWorker(p)
			w.update(p, func(o *corev1.Pod) { setCondition(o, corev1.PodReady, false, "", "") })
		}
		w.operator.pooling.AddAfter(request(p.Labels[v1alpha1.LabelPool]), 0)
	}
}

// sicken gives a ready worker a fault of its own.
func (w *world) sicken(p *pod, f fault) {
	w.logf("pod %s %s", p.Name, f)
	if p.failed = true; f == failsJobs {
		p.failsJobs = true
		return
	}
	p.sickness = f
	switch f {
	case crashes:
		w.crash(p)
	case evicted:
		w.evict(p)
	default:
		w.setReady(p, false)
	}
}

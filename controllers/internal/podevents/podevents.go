// Package podevents reads from events why a pod has no running container. That a mounted Secret
// does not exist, or why a claim has no volume, is in no status, only in events.
//
// This package is the operator's own, and is not meant for other programs.
package podevents

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/podstate"
)

// firstLook is how long a pod may be on its way before events are read. Most pods are past
// that by then.
const firstLook = 3 * time.Second

// Notes are what events say about one pod of each owner. They keep the number of reads
// small, however many pods wait: the events of an owner are read once in firstLook at the
// most, and those of the same pod only when its age has doubled.
type Notes struct {
	mu      sync.Mutex
	byOwner map[types.NamespacedName]note
}

type note struct {
	pod   types.UID // or that of another object
	node  string    // of the pod; what kept a pod from a node is over when it has one
	text  string
	read  time.Time
	again time.Time
}

// Setup is what events say about a pod that waits for its volumes or its network.
type Setup struct {
	// Pod is nil when no pod waits.
	Pod *corev1.Pod
	// Text is why it waits, or empty.
	Text string
	// Again is when there may be news without any change of a pod; zero for never.
	Again time.Time
}

// About looks at the pod that has waited for longest. When events cannot be read, it says
// nothing: the owner is reconciled all the same.
func (n *Notes) About(ctx context.Context, live client.Reader, owner types.NamespacedName, pods []*corev1.Pod, now time.Time) Setup {
	pod, since := longestWaiting(pods)
	if pod == nil {
		n.Forget(owner)
		return Setup{}
	}
	if due := since.Add(firstLook); now.Before(due) {
		return Setup{Pod: pod, Again: due}
	}
	last := n.of(owner)
	if last.pod == pod.UID && last.node == pod.Spec.NodeName && now.Before(last.again) {
		return Setup{Pod: pod, Text: last.text, Again: last.again}
	}
	if due := last.read.Add(firstLook); now.Before(due) {
		return Setup{Pod: pod, Again: due}
	}
	text, err := latest(ctx, live, pod, since)
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("Failed to read the events of a pod that is not starting", "pod", pod.Name, "error", err.Error())
	}
	again := since.Add(2 * now.Sub(since))
	n.keep(owner, note{pod: pod.UID, node: pod.Spec.NodeName, text: text, read: now, again: again})
	return Setup{Pod: pod, Text: text, Again: again}
}

// Of returns the last complaint about an object that has been in trouble since a time, and when
// there may be another. It reads events as seldom as About does.
func (n *Notes) Of(ctx context.Context, live client.Reader, owner types.NamespacedName, object client.Object, since, now time.Time) (text string, again time.Time) {
	if due := since.Add(firstLook); now.Before(due) {
		return "", due
	}
	last := n.of(owner)
	if last.pod == object.GetUID() && now.Before(last.again) {
		return last.text, last.again
	}
	text, err := complaint(ctx, live, object.GetNamespace(), object.GetUID(), since)
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("Failed to read the events of a workload that has no pod", "object", object.GetName(), "error", err.Error())
	}
	again = since.Add(2 * now.Sub(since))
	n.keep(owner, note{pod: object.GetUID(), text: text, read: now, again: again})
	return text, again
}

// longestWaiting returns the pod that has waited for longest, and since when, or nil. Pods of
// one batch wait since the same second and come in any order: the name decides, so that it is
// the same pod each time.
func longestWaiting(pods []*corev1.Pod) (pod *corev1.Pod, since time.Time) {
	for _, p := range pods {
		began, ok := podstate.SetupSince(p)
		if !ok && len(podstate.Claims(p)) > 0 {
			began, ok = withoutNodeSince(p)
		}
		if ok && (pod == nil || began.Before(since) || began.Equal(since) && p.Name < pod.Name) {
			pod, since = p, began
		}
	}
	return pod, since
}

// withoutNodeSince returns since when a pod has waited for a node. While the scheduler waits for a volume of a class
// with WaitForFirstConsumer, the pod has no condition PodScheduled, or one with the reason SchedulerError.
func withoutNodeSince(pod *corev1.Pod) (time.Time, bool) {
	if since, ok := podstate.UnschedulableSince(pod); ok {
		return since, true
	}
	return pod.CreationTimestamp.Time, pod.Spec.NodeName == "" && pod.DeletionTimestamp == nil && len(pod.Spec.SchedulingGates) == 0
}

// Forget drops what is known of an owner that is gone.
func (n *Notes) Forget(owner types.NamespacedName) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.byOwner, owner)
}

func (n *Notes) of(owner types.NamespacedName) note {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.byOwner[owner]
}

func (n *Notes) keep(owner types.NamespacedName, latest note) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.byOwner == nil {
		n.byOwner = map[types.NamespacedName]note{}
	}
	n.byOwner[owner] = latest
}

// latest returns the last complaint about the pod since the kubelet has had it, or about a
// claim that keeps it from a node.
func latest(ctx context.Context, live client.Reader, pod *corev1.Pod, since time.Time) (string, error) {
	if pod.Spec.NodeName != "" {
		return complaint(ctx, live, pod.Namespace, pod.UID, since)
	}
	for _, name := range podstate.Claims(pod) {
		var claim corev1.PersistentVolumeClaim
		err := live.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: name}, &claim)
		if apierrors.IsNotFound(err) || err == nil && claim.Status.Phase == corev1.ClaimBound {
			continue // the scheduler names a claim that does not exist, and a bound one is no obstacle
		}
		if err != nil {
			return "", fmt.Errorf("get PersistentVolumeClaim %s: %w", name, err)
		}
		text, err := complaint(ctx, live, pod.Namespace, claim.UID, time.Time{})
		if err != nil {
			return "", err
		}
		if text != "" {
			return fmt.Sprintf("PersistentVolumeClaim %s: %s", name, text), nil
		}
	}
	return "", nil
}

// unhelpful are reasons of events that say no more than the pod's status.
var unhelpful = []string{"FailedScheduling", "WaitForFirstConsumer", "WaitForPodScheduled", "ExternalProvisioning", "Provisioning"}

// complaint returns the last complaint about an object since a time, or "".
func complaint(ctx context.Context, live client.Reader, namespace string, object types.UID, since time.Time) (string, error) {
	var events eventsv1.EventList
	err := live.List(ctx, &events, client.InNamespace(namespace), client.MatchingFields{"regarding.uid": string(object)})
	if err != nil {
		return "", fmt.Errorf("list events: %w", err)
	}
	text, at := "", since.Truncate(time.Second) // events of the kubelet have whole seconds
	for i := range events.Items {
		e := &events.Items[i]
		// Why a claim is not bound is an event of the type Normal.
		complains := e.Type == corev1.EventTypeWarning || e.Reason == "FailedBinding"
		if seen := lastSeen(e); complains && !seen.Before(at) && !slices.Contains(unhelpful, e.Reason) {
			text, at = podstate.Plain(e.Note), seen
		}
	}
	// The kubelet pulls images after the setup, and may update the pod's status only after the pull.
	if slices.ContainsFunc(events.Items, func(e eventsv1.Event) bool { return e.Reason == "Pulling" && lastSeen(&e).After(at) }) {
		return "", nil
	}
	return text, nil
}

func lastSeen(e *eventsv1.Event) time.Time {
	at := e.EventTime.Time
	if e.Series != nil && e.Series.LastObservedTime.After(at) {
		at = e.Series.LastObservedTime.Time
	}
	if e.DeprecatedLastTimestamp.After(at) {
		at = e.DeprecatedLastTimestamp.Time
	}
	return at
}

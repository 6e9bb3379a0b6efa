// Package grace decides how long a pod may wait for another object before that is a fault. `kubectl apply` creates the
// objects of a file one after the other, so a Secret, an account or a claim may follow the pod that needs it.
//
// Degraded and ReplicaFailure stay False until the end of the grace, and no Warning Event is recorded.
//
// This package is the operator's own, and is not meant for other programs.
package grace

import (
	"regexp"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/internal/podevents"
	"github.com/workpull/operator/controllers/podstate"
)

const (
	// forObject covers two retries of the kubelet, which come after 10 to 15 s.
	forObject = 30 * time.Second
	// ForVolume is how long a claim may wait for its volume.
	ForVolume = time.Minute
)

// Prefix comes before the cause in the message of a condition that is False only because of a grace.
const Prefix = "waiting for an object that may still be created: "

var (
	// noObject matches what the API server, the scheduler and the kubelet say of an object that is not there yet.
	noObject = regexp.MustCompile(`(?i)\b(secret|configmap|serviceaccount|runtimeclass\S*|resourceclaim\S*) "[^"]*" not found` +
		`|couldn't find key \S+ in (Secret|ConfigMap)|references non-existent (secret|config) key|failed to sync (secret|configmap) cache` +
		`|no PriorityClass with name|could not find ResourceClaim|ResourceClaim not created yet|status unknown for quota`)
	// noVolume matches what is said of a claim that is not there yet, or has no class or volume yet.
	noVolume = regexp.MustCompile(`(persistentvolumeclaim|storageclass\S*) "[^"]*" not found|unbound immediate PersistentVolumeClaims` +
		`|waiting for ephemeral volume controller|no persistent volumes available|didn't find available persistent volumes`)
	// noLogin matches how registries refuse a pull without credentials. The kubelet skips a pull secret that is missing.
	// It also matches the back-off message of Kubernetes 1.31, which has no cause.
	noLogin = regexp.MustCompile(`(?i)unauthorized|authorization failed|403 Forbidden|no basic auth credentials` +
		`|Back-off pulling image "[^"]*"$`)
)

// End returns when the grace ends for a cause that began at since. It returns the zero time for a cause that no later
// object cures.
func End(cause string, since time.Time) time.Time {
	switch {
	case noVolume.MatchString(cause):
		return since.Add(ForVolume)
	case noObject.MatchString(cause):
		return since.Add(forObject)
	}
	return time.Time{}
}

// EndForPod returns when the grace of a pod ends, or the zero time. It counts from the pod's creation, so an old pod
// whose Secret was deleted gets none. The obstacle may be nil, and setup may be about another pod.
func EndForPod(pod *corev1.Pod, obstacle *podstate.Obstacle, setup podevents.Setup) time.Time {
	since := pod.CreationTimestamp.Time
	switch {
	case obstacle != nil:
		return endForContainer(pod, obstacle)
	case setup.Text != "" && setup.Pod.UID == pod.UID: // an Event has the cause behind the scheduler's message
		return End(setup.Text, since)
	case podstate.Unschedulable(pod):
		return End(podstate.Condition(pod, corev1.PodScheduled).Message, since)
	}
	return time.Time{}
}

func endForContainer(pod *corev1.Pod, o *podstate.Obstacle) time.Time {
	switch {
	case o.Reason == v1alpha1.ReasonContainerConfigError:
		return End(o.Message, pod.CreationTimestamp.Time)
	case o.Reason == v1alpha1.ReasonImagePullFailed && len(pod.Spec.ImagePullSecrets) > 0 && noLogin.MatchString(o.Message):
		return pod.CreationTimestamp.Add(forObject)
	}
	return time.Time{}
}

// Clock finds the earliest end among the graces that last at a time.
type Clock struct {
	// Now is that time.
	Now time.Time
	// Next is the earliest end after Now that Lasts has seen, or the zero time.
	Next time.Time
}

// Lasts reports whether a grace with that end still lasts.
func (c *Clock) Lasts(end time.Time) bool {
	if !c.Now.Before(end) {
		return false
	}
	if c.Next.IsZero() || end.Before(c.Next) {
		c.Next = end
	}
	return true
}

package producer

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/controllers/internal/keys"
)

// ensureKeys creates or rotates the keys, and writes the files that the pods follow. A failure does not end the reconcile, which may have a standby to activate.
func (r *Reconciler) ensureKeys(ctx context.Context, s *state, pods []corev1.Pod) {
	if r.Keys == nil {
		s.transport.keysErr = errors.New("mutual TLS and authentication need a reconciler that was made by controllers.Setup")
		return
	}
	result, err := r.Keys.Ensure(ctx, s.mesh.withCallers(s.producer), s.lanes.config, s.now)
	s.transport.rotation, s.transport.keysErr = result.Rotation, err
	if s.transport.newFiles = result.NewFiles; result.NewFiles {
		r.announceFiles(ctx, pods, s.now)
	}
	inUse := slices.ContainsFunc(pods, hasKeys)
	kind, note := corev1.EventTypeNormal, "created the TLS keys in Secret %s"
	switch {
	case result.Event == "", !inUse && s.transport.asked != v1alpha1.TransportMutualTLS: // only the callers are used
		return
	case result.Event == v1alpha1.EventKeysRotated:
		note = "rotated the TLS keys in Secret %s by one step"
	case inUse:
		kind, note = corev1.EventTypeWarning, "replaced the missing or damaged TLS keys in Secret %s; new connections can fail for two minutes"
	}
	r.Recorder.Eventf(s.producer, nil, kind, result.Event, "WriteKeys", note, children.KeysSecret)
}

// callersAnnotation has the time of the last change of the callers, the lanes or the periodic entries.
const callersAnnotation = "workpull.dev/callers-changed"

// announceFiles makes the kubelets update these files now. They do that when a pod changes, and otherwise about once a minute.
func (r *Reconciler) announceFiles(ctx context.Context, pods []corev1.Pod, now time.Time) {
	for i := range pods {
		if !hasCallers(pods[i]) {
			continue
		}
		if err := r.mark(ctx, &pods[i], metav1.ObjectMeta{Annotations: map[string]string{callersAnnotation: now.UTC().Format(time.RFC3339Nano)}}); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "cannot annotate a pod, so it gets the new callers, lanes and periodic entries later", "pod", pods[i].Name)
		}
	}
}

// filesRetry is how often the kubelet is asked again for the files, while the producer has other ones.
const filesRetry = 3 * time.Second

// answers reports whether the active pod of a valid Producer says which files it has.
func (s *state) answers() bool { return len(s.invalid) == 0 && s.jobs.Pod != "" && !s.jobs.Silent }

// remindOfFiles announces the files again, because a kubelet may have heard of the pod's change before the Secret's.
// It returns when to do that next, or zero.
func (r *Reconciler) remindOfFiles(ctx context.Context, s *state) time.Time {
	i := slices.IndexFunc(s.pods, func(pod corev1.Pod) bool { return pod.UID == s.jobs.Pod })
	if i < 0 || !s.lanesBehind() && !s.periodicBehind() {
		return time.Time{}
	}
	last, _ := time.Parse(time.RFC3339Nano, s.pods[i].Annotations[callersAnnotation])
	pause := filesRetry
	if c := meta.FindStatusCondition(s.producer.Status.Conditions, v1alpha1.ConditionReady); c != nil && c.Status == metav1.ConditionFalse {
		pause = min(max(pause, s.now.Sub(c.LastTransitionTime.Time)/2), time.Hour) // its program may not read the file
	}
	if s.now.Sub(last) < pause {
		return last.Add(pause)
	}
	if !s.transport.newFiles {
		r.announceFiles(ctx, s.pods, s.now)
	}
	return s.now.Add(pause)
}

// removeKeysOfDeleted removes the keys and callers of a Producer that is gone, unless one of its pods still has them.
func (r *Reconciler) removeKeysOfDeleted(ctx context.Context, producer client.ObjectKey) error {
	pods, err := r.allPods(ctx, producer)
	if err != nil || r.Keys == nil || slices.ContainsFunc(pods, hasKeys) || slices.ContainsFunc(pods, hasCallers) {
		return err
	}
	return r.Keys.Remove(ctx, producer)
}

func hasKeys(pod corev1.Pod) bool {
	return children.TransportOf(&pod.Spec) == v1alpha1.TransportMutualTLS
}

func hasCallers(pod corev1.Pod) bool { return children.HasCallers(&pod.Spec) }

// keysReason returns the reason of Degraded for an error about the keys, and "" if the user has nothing to fix.
func keysReason(err error) string {
	switch {
	case errors.Is(err, keys.ErrForeign):
		return v1alpha1.ReasonNameConflict
	case errors.Is(err, keys.ErrFull):
		return v1alpha1.ReasonSecretFull
	case apply.Refused(err):
		return v1alpha1.ReasonChildFailed
	}
	return ""
}

package apply

import (
	"fmt"
	"hash/crc32"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"

	"github.com/workpull/operator/api/v1alpha1"
)

// noteLimit keeps notes within the 1,024 bytes that an event may have.
const noteLimit = 1000

// mostWarnings limits the events about the values of one spec.
const mostWarnings = 5

// Record records an event that is merged only with events of the same note. Each new note costs a write to the API
// server, so a note must not change from one retry to the next. For such a note, use Topic.
func Record(recorder events.EventRecorder, object runtime.Object, eventType, reason, action, format string, args ...any) {
	note := shorten(fmt.Sprintf(format, args...))
	recorder.Eventf(object, Topic(object, note), eventType, reason, action, "%s", note)
}

// Topic returns a related object that sets an event apart: the event's own object, with a checksum of the facts as its
// field path. The recorder of client-go merges events that differ only in their notes, and keeps the first note.
// Reasons and actions cannot carry the checksum, because scripts match them.
func Topic(object runtime.Object, facts ...string) *corev1.ObjectReference {
	topic := &corev1.ObjectReference{FieldPath: fmt.Sprintf("topic{%08x}", crc32.ChecksumIEEE([]byte(strings.Join(facts, "\n"))))}
	topic.SetGroupVersionKind(object.GetObjectKind().GroupVersionKind())
	if named, ok := object.(metav1.Object); ok {
		topic.Namespace, topic.Name, topic.UID = named.GetNamespace(), named.GetName(), named.GetUID()
	}
	return topic
}

// Warn records an event for each of the conditions that turned True or has
// another reason than before. Such conditions are complaints. One that repeats the
// complaint of an earlier type is left out.
func Warn(recorder events.EventRecorder, object runtime.Object, before, after []metav1.Condition, types ...string) {
	told := map[string]bool{}
	for _, t := range types {
		old, now := meta.FindStatusCondition(before, t), meta.FindStatusCondition(after, t)
		if now == nil || now.Status != metav1.ConditionTrue {
			continue
		}
		if told[now.Reason+now.Message] {
			continue
		}
		told[now.Reason+now.Message] = true
		if old != nil && old.Status == now.Status && old.Reason == now.Reason {
			continue
		}
		recorder.Eventf(object, Topic(object, t), corev1.EventTypeWarning, now.Reason, "Reconcile", "%s", shorten(now.Message))
	}
}

// WarnOfOverrides records an event for each child that has other values than were
// written. The recorder takes events of the same reason for one, unless they are related
// to different objects.
func WarnOfOverrides(recorder events.EventRecorder, object runtime.Object, overrides []*Override) {
	for _, o := range overrides {
		recorder.Eventf(object, o.object, corev1.EventTypeWarning, v1alpha1.EventFieldsOverridden, "Apply", "%s", shorten(o.note))
	}
}

// WarnOfRefusal records an event if a write was refused that no condition can report, such as that of the status. It returns err.
func WarnOfRefusal(recorder events.EventRecorder, object runtime.Object, err error) error {
	if Refused(err) {
		recorder.Eventf(object, Topic(object, "refusal"), corev1.EventTypeWarning, v1alpha1.ReasonChildFailed, "Reconcile", "%s", shorten(err.Error()))
	}
	return err
}

// WarnOfValues records an event for each suspicious value of a spec. Call it once for each generation.
func WarnOfValues(recorder events.EventRecorder, object runtime.Object, warnings []string) {
	for _, warning := range warnings[:min(len(warnings), mostWarnings)] {
		Record(recorder, object, corev1.EventTypeWarning, v1alpha1.EventSuspiciousValue, "Validate", "%s", warning)
	}
}

func shorten(note string) string { return cut(note, noteLimit) }

// cut returns at most so many bytes of a text, as valid UTF-8.
func cut(text string, bytes int) string {
	return strings.ToValidUTF8(text[:min(len(text), bytes)], "")
}

package podevents

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var (
	t0    = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	owner = types.NamespacedName{Namespace: "ns", Name: "pool"}
)

// events answers each read with one event, or an error, and counts the reads.
type events struct {
	client.Reader
	reads int
	err   error
	later []eventsv1.Event
}

func (e *events) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	e.reads++
	list.(*eventsv1.EventList).Items = []eventsv1.Event{{Type: corev1.EventTypeWarning, Note: "no volume", EventTime: metav1.NewMicroTime(t0)}}
	list.(*eventsv1.EventList).Items = append(list.(*eventsv1.EventList).Items, e.later...)
	return e.err
}

// settingUp is a pod that its node has had since a time, and no container of it runs.
func settingUp(slot int, since time.Time) *corev1.Pod {
	name := fmt.Sprintf("pool-%d", slot)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name, UID: types.UID(name)}}
	pod.Spec.NodeName, pod.Status.Phase = "node", corev1.PodPending
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(since)}}
	return pod
}

// The pods of a pool are scheduled in the same second, and the cache lists them in any order.
func TestPodsOfOneBatchAreOneRead(t *testing.T) {
	a, b := settingUp(0, t0), settingUp(1, t0)
	var notes Notes
	live := &events{}
	now := t0.Add(time.Minute)
	first := notes.About(t.Context(), live, owner, []*corev1.Pod{a, b}, now)
	require.Equal(t, Setup{Pod: a, Text: "no volume", Again: t0.Add(2 * time.Minute)}, first)
	require.Equal(t, first, notes.About(t.Context(), live, owner, []*corev1.Pod{b, a}, now))
	require.Equal(t, 1, live.reads)
}

// A large pool whose pods take some seconds each is no reason to read the events of each.
func TestReadsDoNotGrowWithThePods(t *testing.T) {
	var waiting []*corev1.Pod
	for slot := range 100 {
		waiting = append(waiting, settingUp(slot, t0))
	}
	var notes Notes
	live := &events{}
	now := t0.Add(10 * time.Second)
	for ; len(waiting) > 0; waiting = waiting[1:] { // ten of them start in a second
		setup := notes.About(t.Context(), live, owner, waiting, now)
		require.True(t, setup.Again.After(now))
		now = now.Add(100 * time.Millisecond)
	}
	require.Equal(t, 4, live.reads, "in 10 s, one in 3 s")
}

// The pod's status may not change during a long pull.
func TestPullEndsAnEarlierComplaint(t *testing.T) {
	var notes Notes
	live := &events{later: []eventsv1.Event{{Type: corev1.EventTypeNormal, Reason: "Pulling", EventTime: metav1.NewMicroTime(t0.Add(time.Second))}}}
	require.Empty(t, notes.About(t.Context(), live, owner, []*corev1.Pod{settingUp(0, t0)}, t0.Add(time.Minute)).Text)
}

func TestEventsThatCannotBeReadAreReadLater(t *testing.T) {
	pod := settingUp(0, t0)
	var notes Notes
	live := &events{err: errors.New("time-out")}
	want := Setup{Pod: pod, Again: t0.Add(20 * time.Second)}
	require.Equal(t, want, notes.About(t.Context(), live, owner, []*corev1.Pod{pod}, t0.Add(10*time.Second)))
	require.Equal(t, want, notes.About(t.Context(), live, owner, []*corev1.Pod{pod}, t0.Add(19*time.Second)))
	live.err = nil
	require.Equal(t, "no volume", notes.About(t.Context(), live, owner, []*corev1.Pod{pod}, want.Again).Text)
	require.Equal(t, 2, live.reads)
}

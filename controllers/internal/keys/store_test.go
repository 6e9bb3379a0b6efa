package keys

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/lanes"
)

const day = 24 * time.Hour

func TestRotationMakesOneStepAtATime(t *testing.T) {
	const created, rotated = v1alpha1.EventKeysCreated, v1alpha1.EventKeysRotated
	secret, now := &corev1.Secret{}, time.Now()
	for _, step := range []struct {
		name, request string
		after         time.Duration
		damage, event string
		pending       int
	}{
		{name: "new keys need no rotation", request: "a", event: created},
		{name: "not due", request: "a", after: 29 * day},
		{name: "due", request: "a", after: day, event: rotated},
		{name: "a request waits for the last step to spread", request: "b", after: 9 * time.Minute, pending: 3},
		{name: "first", request: "b", after: time.Minute, event: rotated, pending: 2},
		{name: "the annotation is removed", after: 10 * time.Minute, event: rotated, pending: 1},
		{name: "and is back", request: "b", after: 10 * time.Minute, event: rotated},
		{name: "done", request: "b", after: day},
		{name: "the operator was down for a year", request: "c", after: 365 * day, event: rotated, pending: 2},
		{name: "a second request starts again", request: "d", pending: 3},
		{name: "the clock is set back", after: -300 * day, pending: 3},
		{name: "and delays nothing", after: 10 * time.Minute, event: rotated, pending: 2},
		{name: "the time of the last step is lost", damage: rotationEntry, pending: 3},
		{name: "a key is lost", damage: workerEntry, event: created},
	} {
		now = now.Add(step.after)
		p := &v1alpha1.Producer{ObjectMeta: metav1.ObjectMeta{Name: "jobs", Annotations: map[string]string{v1alpha1.AnnotationRotate: step.request}}}
		if step.damage != "" {
			secret.Data["jobs"+step.damage] = []byte("?")
		}
		before := entriesOf(secret, "jobs").ring
		next, result, err := plan(secret, p, lanes.Config{}, now)
		require.NoError(t, err, step.name)
		if next != nil {
			secret = next
		}
		require.Equal(t, step.event, result.Event, step.name)
		require.Equal(t, step.pending, result.Pending, step.name)
		require.Equal(t, step.event == "", string(before.Trust) == string(secret.Data["jobs.trust"]), step.name)
		next, _, err = plan(secret, p, lanes.Config{}, now)
		require.NoError(t, err, step.name)
		require.Nil(t, next, "%s: a second reconcile writes nothing", step.name)
	}
}

func TestAStoredSecretLosesTheProducersAmongItsOwners(t *testing.T) {
	p := &v1alpha1.Producer{ObjectMeta: metav1.ObjectMeta{Name: "jobs", UID: "a"}}
	stored, _, err := plan(&corev1.Secret{}, p, lanes.Config{}, time.Now())
	require.NoError(t, err)
	ours, foreign := v1alpha1.GroupVersion.String(), metav1.OwnerReference{APIVersion: "example.com/v1", Kind: v1alpha1.ProducerKind, UID: "c"}
	stored.OwnerReferences = []metav1.OwnerReference{{APIVersion: ours, Kind: v1alpha1.ProducerKind, UID: "a"}, {APIVersion: ours, Kind: v1alpha1.ProducerKind, UID: "b"}, foreign}
	next, _, err := plan(stored, p, lanes.Config{}, time.Now())
	require.NoError(t, err)
	require.Equal(t, []metav1.OwnerReference{foreign}, next.OwnerReferences)
	require.Equal(t, stored.Data, next.Data)
}

func TestFullSecretStillRotates(t *testing.T) {
	const maxProducers = 182
	secret := &corev1.Secret{}
	producer := func(i int) *v1alpha1.Producer {
		return &v1alpha1.Producer{ObjectMeta: metav1.ObjectMeta{Namespace: strings.Repeat("n", 63), Name: fmt.Sprintf("p%039d", i)}}
	}
	for _, now := range []time.Time{time.Now(), time.Now().Add(31 * day)} {
		var err error
		for i := range maxProducers {
			secret, _, err = plan(secret, producer(i), lanes.Config{}, now)
			require.NoError(t, err)
		}
		_, _, err = plan(secret, producer(maxProducers), lanes.Config{}, now)
		require.ErrorIs(t, err, ErrFull)
	}
	size := 0
	for _, value := range secret.Data {
		size += len(value)
	}
	require.Less(t, size, corev1.MaxSecretSize)
}

func TestFullSecretStillRemovesCallers(t *testing.T) {
	p := &v1alpha1.Producer{ObjectMeta: metav1.ObjectMeta{Name: "jobs"}}
	p.Spec.Intake.Auth = &v1alpha1.IntakeAuth{Callers: make([]v1alpha1.Caller, 2)}
	secret, _, err := plan(&corev1.Secret{}, p, lanes.Config{}, time.Now())
	require.NoError(t, err)
	secret.Data["mail.callers"] = make([]byte, corev1.MaxSecretSize)
	for callers, want := range map[int]error{1: nil, 3: ErrFull} {
		p.Spec.Intake.Auth.Callers = make([]v1alpha1.Caller, callers)
		next, _, err := plan(secret, p, lanes.Config{}, time.Now())
		require.ErrorIs(t, err, want)
		require.Equal(t, want == nil, next != nil)
	}
}

package controllers_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/controllers/internal/apply"
)

// eachChild runs a test for each child of a Producer with standbys, and for the StatefulSet of one with a volume.
func eachChild(t *testing.T, test func(t *testing.T, owner *v1alpha1.Producer, child children.Child)) {
	t.Helper()
	ns := namespace(t)
	standbys, volume := inPostgres(newProducer(ns, "jobs"), 2), onVolume(newProducer(ns, "stored"), "1Gi")
	create(t, standbys, volume)
	all := map[*v1alpha1.Producer][]children.Child{standbys: slices.Concat(
		children.ProducerAccount(standbys), children.StandbyObjects(standbys),
		[]children.Child{children.ClusterService(standbys), children.IntakeService(standbys)},
	), volume: nil}
	for owner, others := range all {
		owner.SetDefaults()
		workload, err := children.Workload(owner, stock.Image)
		require.NoError(t, err)
		for _, child := range append(others, workload) {
			t.Run(child.Kind+" "+child.Name, func(t *testing.T) { test(t, owner, child) })
		}
	}
}

// namesake creates an object of another user that equals the child, without the labels and the owner. None of its
// fields conflicts with the operator's.
func namesake(t *testing.T, child children.Child) client.Object {
	t.Helper()
	object, patch, err := child.Patch()
	require.NoError(t, err)
	data, err := patch.Data(object)
	require.NoError(t, err)
	stranger := manifest(t, object.GetNamespace(), string(data))
	stranger.SetLabels(nil)
	stranger.SetOwnerReferences(nil)
	require.NoError(t, api.Patch(t.Context(), stranger, client.RawPatch(patch.Type(), asJSON(t, stranger)), client.FieldOwner("stranger")))
	return stranger
}

func asJSON(t *testing.T, object interface{ MarshalJSON() ([]byte, error) }) []byte {
	t.Helper()
	data, err := object.MarshalJSON()
	require.NoError(t, err)
	return data
}

func observed(t *testing.T, owner *v1alpha1.Producer, child children.Child) apply.Observed {
	t.Helper()
	o, err := new(apply.Answers).Observe(t.Context(), api, api, owner, child)
	require.NoError(t, err)
	return o
}

func requireUntouched(t *testing.T, stranger client.Object) {
	t.Helper()
	version := stranger.GetResourceVersion()
	read(t, stranger.GetNamespace(), stranger.GetName(), stranger)
	require.Empty(t, stranger.GetOwnerReferences())
	require.Equal(t, version, stranger.GetResourceVersion())
}

func TestObjectThatAppearsBeforeTheWriteIsNotAdopted(t *testing.T) {
	t.Parallel()
	eachChild(t, func(t *testing.T, owner *v1alpha1.Producer, child children.Child) {
		absent := observed(t, owner, child)
		stranger := namesake(t, child)
		_, err := absent.Write(t.Context(), api)
		requireUntouched(t, stranger)
		require.True(t, apierrors.IsConflict(err), err)
	})
}

func TestChildThatIsReplacedBeforeTheWriteIsNotForced(t *testing.T) {
	t.Parallel()
	eachChild(t, func(t *testing.T, owner *v1alpha1.Producer, child children.Child) {
		made, err := observed(t, owner, child).Write(t.Context(), api)
		require.NoError(t, err)
		for _, fields := range made.GetManagedFields() {
			require.Equal(t, metav1.ManagedFieldsOperationApply, fields.Operation, "only an apply can remove its fields later")
		}
		own := observed(t, owner, child)
		again, err := own.Write(t.Context(), api)
		require.NoError(t, err)
		require.Equal(t, made.GetUID(), again.GetUID())

		require.NoError(t, api.Delete(t.Context(), made))
		stranger := namesake(t, child)
		_, err = own.Write(t.Context(), api)
		requireUntouched(t, stranger)
		require.True(t, apierrors.IsConflict(err), "it is tried again, and not reported as a refusal: %v", err)
	})
}

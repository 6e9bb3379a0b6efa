package controllers_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestAValueThatLostItsUnitGetsAnEvent(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	for text, want := range map[string]string{
		typedProducer("intake: {maxJobBytes: 2}"):               "spec.intake.maxJobBytes is 2, which counts bytes: write 2097152 for 2 MiB",
		typedContainer("resources: {requests: {memory: 512m}}"): "spec.template.spec.containers[0].resources.requests.memory is 512m, which is 0.512 bytes: write the unit Mi or Gi, such as 512Mi",
	} {
		object := manifest(t, ns, text)
		create(t, object)
		eventually(t, "the event", func(c *complaints) {
			assert.Contains(c, eventsOf(t, c, object, v1alpha1.EventSuspiciousValue), "Warning: "+want)
		})
	}
}

func TestAnAccountWithoutItsTokenGetsAnEvent(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	pool := newPool(ns, "pool", "jobs", 0)
	pool.Spec.Template.Spec.ServiceAccountName = "shop"
	create(t, pool)
	waitForEvent(t, pool, v1alpha1.EventSuspiciousValue)
}

// The first release accepted references to names that no object can have.
func TestAStoredReferenceWithAnImpossibleNameBlocksNoWrite(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	pool := newPool(ns, "pool", "mail-jobs", 1)
	producer := manifest(t, ns, typedQueue("{postgres: {urlSecretKeyRef: {name: mail-jobs, key: url}}}"))
	create(t, pool, producer)
	for resource, object := range map[string]client.Object{"workerpools": pool, "producers": producer} {
		rewriteStored(t, resource, object, "mail-jobs", "mail/jobs")
		require.NoError(t, api.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":2}}`))))
		require.NoError(t, api.Status().Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(`{"status":{"observedGeneration":1}}`))))
	}
	require.Equal(t, "mail/jobs", pool.Spec.ProducerRef.Name)
}

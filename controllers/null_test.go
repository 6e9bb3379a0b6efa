package controllers_test

import (
	"bytes"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// A chart writes null where a value is empty. Server-side apply does not remove it, as other requests do.
func TestNullIsTheSameAsAnAbsentField(t *testing.T) {
	ns := namespace(t)
	for _, kind := range []string{v1alpha1.ProducerKind, v1alpha1.WorkerPoolKind, v1alpha1.WorkerBudgetKind} {
		spec := schemaOf(t, kind)
		eachField(spec, []string{"spec"}, func(schema object, path []string) {
			name := path[len(path)-1]
			if slices.Contains([]string{"[]", "{}"}, name) {
				return
			}
			at := place{kind: kind, path: path}
			t.Run(at.String(), func(t *testing.T) {
				t.Parallel()
				null := objectWith(t, spec, at, "null")
				if !bytes.Contains(null, []byte(":null")) { // the object needs a value there
					return
				}
				absent := regexp.MustCompile(`,"`+name+`":null|"`+name+`":null,?`).ReplaceAll(null, nil)
				create := func(text []byte) error {
					return api.Create(t.Context(), manifest(t, ns, string(text)), client.DryRunAll)
				}
				if create(absent) != nil {
					require.Error(t, create(null))
				} else if _, choice := schema["enum"]; choice {
					require.NoError(t, create(null))
				} else {
					requireTaken(t, manifest(t, ns, string(null)))
				}
			})
		})
	}
}

func TestObjectsWithStoredNullsGetTheirPods(t *testing.T) {
	t.Parallel()
	ns := namespace(t)
	operator(t, ns)
	producer := manifest(t, ns, typedQueue("{memory: {}, postgres: null}, template: null"))
	pool := manifest(t, ns, typedPool("replicas: 2, autoscaling: null, recycle: null, strategy: null, worker: {handler: null}"))
	create(t, producer, pool)
	eventually(t, "two workers and an endpoint", func(c *complaints) {
		var pods corev1.PodList
		assert.NoError(c, api.List(t.Context(), &pods, client.InNamespace(ns)))
		assert.Len(c, pods.Items, 2)
		var p v1alpha1.Producer
		assert.NoError(c, api.Get(t.Context(), client.ObjectKeyFromObject(producer), &p))
		assert.NotEmpty(c, p.Status.Endpoint)
	})
}

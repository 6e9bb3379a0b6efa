package untyped

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/api/v1alpha1"
)

// PoolLanes returns spec.lanes of each pool of a Producer, by the pool's name.
func PoolLanes(ctx context.Context, from client.Reader, producer client.ObjectKey) (map[string][]string, error) {
	pools := List(v1alpha1.WorkerPoolKind)
	if err := from.List(ctx, pools, client.InNamespace(producer.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list the WorkerPools of Producer %s: %w", producer.Name, err)
	}
	lanes := map[string][]string{}
	for i := range pools.Items {
		if pool := &pools.Items[i]; ProducerOf(pool) == producer.Name {
			lanes[pool.GetName()], _, _ = unstructured.NestedStringSlice(pool.Object, "spec", "lanes")
		}
	}
	return lanes, nil
}

// ProducerOf returns the name of a WorkerPool's Producer.
func ProducerOf(pool *unstructured.Unstructured) string {
	name, _, _ := unstructured.NestedString(pool.Object, "spec", "producerRef", "name")
	return name
}

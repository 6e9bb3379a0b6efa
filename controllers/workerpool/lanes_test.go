package workerpool

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestAPoolThatNamesAnAliasGetsTheTimeoutOfItsLane(t *testing.T) {
	producer := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{"lanes": []any{
		map[string]any{"name": "scans", "aliases": []any{"pages"}, "jobTimeout": "1h"},
		map[string]any{"name": "films", "jobTimeout": "9h"},
	}}}}
	require.Equal(t, time.Hour, jobTimeoutOf(producer, &v1alpha1.WorkerPool{Spec: v1alpha1.WorkerPoolSpec{Lanes: []string{"pages"}}}))
}

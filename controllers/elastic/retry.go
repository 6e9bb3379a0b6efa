package elastic

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
)

// RetryFailed has a Producer run the jobs now that wait for a retry. It waits for at most a second.
func (r *Reconciler) RetryFailed(ctx context.Context, producer types.NamespacedName) error {
	client, err := r.answering(producer)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return client.RetryFailed(ctx)
}

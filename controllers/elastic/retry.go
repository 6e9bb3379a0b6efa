package elastic

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/runtime/control"
)

// retrier is a Control that can end the backoff of failed jobs.
type retrier interface {
	RetryFailed(ctx context.Context) error
}

var _ retrier = (*control.Client)(nil)

// RetryFailed has a Producer run the jobs now that wait for a retry. It waits for at most a second. A producer that lacks
// the call is no error, because its jobs still run after their backoff.
func (r *Reconciler) RetryFailed(ctx context.Context, producer types.NamespacedName) error {
	answering, err := r.answering(producer)
	client, able := answering.(retrier)
	if !able {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if err := client.RetryFailed(ctx); status.Code(err) != codes.Unimplemented {
		return err
	}
	return nil
}

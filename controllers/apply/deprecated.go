package apply

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/workpull/operator/controllers/children"
)

// Observe looks a child up.
//
// Deprecated: Use [Answers.Observe], which accepts what an admission policy has changed.
func Observe(ctx context.Context, cached, live client.Reader, owner metav1.Object, child children.Child) (Observed, error) {
	return new(Answers).Observe(ctx, cached, live, owner, child)
}

// Apply writes a child.
//
// Deprecated: Use [Answers.Apply] or [Observed.Write].
func Apply(ctx context.Context, c client.Client, o Observed) error {
	_, err := o.Write(ctx, c)
	return err
}

// Status writes the whole status of an object.
//
// Deprecated: Use [Answers.Status], which does not repeat a write that changed nothing.
func Status(ctx context.Context, c client.Client, owner client.Object, kind string, status any) error {
	return new(Answers).Status(ctx, c, owner, kind, &struct{}{}, status, time.Time{})
}

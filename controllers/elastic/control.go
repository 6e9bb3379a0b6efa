package elastic

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/controllers/children"
	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/runtime/control"
)

// Control is the part of control.Client that the operator uses.
type Control interface {
	Watch(ctx context.Context, tell func(control.View))
	RetirePods(ctx context.Context, uids ...string) ([]control.PodRetirement, error)
	ReleasePods(ctx context.Context, uids ...string) error
	WorkerGone(ctx context.Context, podUID string) (int, error)
	SetUnready(ctx context.Context, uids ...string) error
	ExplainCrash(ctx context.Context, podUID string, at time.Time, cause string) ([]string, error)
	Compare(ctx context.Context, sets []canary.Set) (control.Comparison, error)
	RetryFailed(ctx context.Context) error
	Close() error
}

// Dialer returns a client of the control service at host:port.
type Dialer func(address string) (Control, error)

func dialControl(address string) (Control, error) {
	return control.Dial("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()))
}

// dialerFor goes by the pod, which may be nil. The Producer's spec may already ask for another transport.
func (r *Reconciler) dialerFor(producer types.NamespacedName, pod *corev1.Pod) Dialer {
	if r.TLS == nil || pod == nil || children.TransportOf(&pod.Spec) != v1alpha1.TransportMutualTLS {
		return r.dial
	}
	return func(address string) (Control, error) {
		return control.Dial("passthrough:///"+address, grpc.WithTransportCredentials(credentials.NewTLS(r.TLS(producer))))
	}
}

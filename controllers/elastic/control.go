package elastic

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/workpull/operator/runtime/control"
)

// Control is the part of control.Client that the operator uses.
type Control interface {
	Watch(ctx context.Context, tell func(control.View))
	RetirePods(ctx context.Context, uids ...string) ([]control.PodRetirement, error)
	ReleasePods(ctx context.Context, uids ...string) error
	WorkerGone(ctx context.Context, podUID, nonce string) (int, error)
	Close() error
}

// Dialer returns a client of the control service at host:port.
type Dialer func(address string) (Control, error)

func dialControl(address string) (Control, error) {
	return control.Dial("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()))
}

package main

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/workpull"
)

// resident is an actor that answers with the name of its pod.
type resident struct{ pod string }

func (*resident) PreStart(*actor.Context) error { return nil }
func (*resident) PostStop(*actor.Context) error { return nil }

func (r *resident) Receive(ctx *actor.ReceiveContext) {
	if _, ok := ctx.Message().(*emptypb.Empty); ok {
		ctx.Response(wrapperspb.String(r.pod))
	}
}

// askActor returns the pod of the actor with a name, as JSON. It starts that actor in this pod if the name is free.
func askActor(ctx context.Context, name, pod string) (string, error) {
	system, err := worker.ActorSystem(ctx)
	if err != nil {
		return "", err
	}
	if _, err := worker.SpawnActor(ctx, name, &resident{pod}); err != nil && !errors.Is(err, workpull.ErrNameTaken) {
		return "", err
	}
	answer, err := system.NoSender().SendSync(ctx, name, &emptypb.Empty{}, 5*time.Second)
	text, _ := answer.(*wrapperspb.StringValue)
	return strconv.Quote(text.GetValue()), err
}

package workpull

import (
	"context"
	"fmt"

	"github.com/tochemey/goakt/v3/address"
	"github.com/tochemey/goakt/v3/remote"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/workpull/operator/internal/hidden"
	"github.com/workpull/operator/workpull/internal/bundle"
)

// GoAkt's request names a sender and a receiver for each message, but its client sets the same ones for all. The types are
// internal to GoAkt, so they are found by name.
const (
	tellRequest  = "internalpb.RemoteTellRequest"
	tellResponse = "internalpb.RemoteTellResponse"
)

// envelope has the messages from one actor to another.
type envelope struct {
	from, to *address.Address
	messages []proto.Message
}

// tellAll sends envelopes to one system in one request. The error is bundle.ErrRefused if they have to be sent one by one.
func (c client) tellAll(ctx context.Context, envelopes []envelope) error {
	first := envelopes[0]
	if len(envelopes) == 1 {
		return c.tell(ctx, first.from, first.to, first.messages...)
	}
	if c.propagates() {
		return bundle.ErrRefused
	}
	release, err := c.connect(ctx, first.to)
	if err != nil {
		return err
	}
	defer release()
	request, err := requestOf(envelopes)
	if err != nil {
		return fmt.Errorf("%w: %w", bundle.ErrRefused, err)
	}
	response, err := c.remoting.NetClient(first.to.Host(), first.to.Port()).SendProto(withoutDeadline{ctx}, request)
	if err == nil && proto.MessageName(response) != tellResponse {
		return bundle.ErrRefused
	}
	return err
}

// propagates reports whether the user adds headers to requests. Only GoAkt's own calls can carry them.
func (c client) propagates() bool {
	propagator, known := hidden.Address(c.remoting, "contextPropagator").(*remote.ContextPropagator)
	return !known || *propagator != nil
}

func requestOf(envelopes []envelope) (proto.Message, error) {
	kind, err := protoregistry.GlobalTypes.FindMessageByName(tellRequest)
	if err != nil {
		return nil, err
	}
	request := kind.New()
	list := request.Mutable(kind.Descriptor().Fields().ByName("remote_messages")).List()
	for _, e := range envelopes {
		for _, m := range e.messages {
			packed, err := anypb.New(m)
			if err != nil {
				return nil, err
			}
			entry := list.AppendMutable().Message()
			fields := entry.Descriptor().Fields()
			entry.Set(fields.ByName("sender"), protoreflect.ValueOfString(e.from.String()))
			entry.Set(fields.ByName("receiver"), protoreflect.ValueOfString(e.to.String()))
			entry.Set(fields.ByName("message"), protoreflect.ValueOfMessage(packed.ProtoReflect()))
		}
	}
	return request.Interface(), nil
}

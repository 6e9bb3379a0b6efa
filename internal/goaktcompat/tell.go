package goaktcompat

import (
	"errors"

	"github.com/tochemey/goakt/v3/address"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/anypb"
)

// Envelope has the messages from one actor to another.
type Envelope struct {
	From, To *address.Address
	Messages []proto.Message
}

// TellRequest returns one request that delivers all envelopes. Their receivers must be in one actor system. GoAkt's
// wire format has a sender and a receiver for each message, but GoAkt's client can only set the same pair for all
// messages of a request.
func TellRequest(envelopes []Envelope) (proto.Message, error) {
	kind, err := protoregistry.GlobalTypes.FindMessageByName("internalpb.RemoteTellRequest")
	if err != nil {
		return nil, err
	}
	messages := kind.Descriptor().Fields().ByName("remote_messages")
	if messages == nil || messages.Message() == nil {
		return nil, errTellFields
	}
	fields := messages.Message().Fields()
	sender, receiver, message := fields.ByName("sender"), fields.ByName("receiver"), fields.ByName("message")
	if sender == nil || receiver == nil || message == nil {
		return nil, errTellFields
	}
	request := kind.New()
	list := request.Mutable(messages).List()
	for _, e := range envelopes {
		for _, m := range e.Messages {
			packed, err := anypb.New(m)
			if err != nil {
				return nil, err
			}
			entry := list.AppendMutable().Message()
			entry.Set(sender, protoreflect.ValueOfString(e.From.String()))
			entry.Set(receiver, protoreflect.ValueOfString(e.To.String()))
			entry.Set(message, protoreflect.ValueOfMessage(packed.ProtoReflect()))
		}
	}
	return request.Interface(), nil
}

var errTellFields = errors.New("this version of GoAkt has other fields in its RemoteTellRequest")

// TellSucceeded reports whether the response to a TellRequest says that all messages were delivered.
func TellSucceeded(response proto.Message) bool {
	return proto.MessageName(response) == "internalpb.RemoteTellResponse"
}

package sqs

import (
	"encoding/base64"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/aws/aws-sdk-go-v2/aws"
	sdk "github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/relay/internal/broker"
	"github.com/workpull/operator/relay/internal/relay"
)

const (
	// maxAttributes is the number of attributes that SQS allows in a message.
	maxAttributes = 10
	// springContentType is the attribute in which Spring writes the content type.
	springContentType = "contentType"

	groupAttribute = string(types.MessageSystemAttributeNameMessageGroupId)
	traceAttribute = string(types.MessageSystemAttributeNameAWSTraceHeader)
)

// envelope is a message without its body.
type envelope struct {
	id           string
	attributes   map[string]types.MessageAttributeValue
	group, trace string
}

func envelopeOf(m *types.Message) envelope {
	return envelope{aws.ToString(m.MessageId), m.MessageAttributes, m.Attributes[groupAttribute], m.Attributes[traceAttribute]}
}

func (e *envelope) message(body []byte) relay.Message {
	var contentType string
	// SQS lets the groups of a standard queue take turns, and the backlog moves to the producer. An attribute comes later, and wins.
	headers := slices.DeleteFunc([]broker.Header{
		{Name: joboption.Group().Header, Value: e.group}, {Name: joboption.SQSGroupHeader, Value: e.group}, {Name: "sqs-trace-header", Value: e.trace},
	}, func(h broker.Header) bool { return h.Value == "" })
	for _, name := range slices.Sorted(maps.Keys(e.attributes)) {
		switch a := e.attributes[name]; {
		case a.StringValue == nil:
			headers = append(headers, broker.Header{Name: name, Value: base64.StdEncoding.EncodeToString(a.BinaryValue)})
		case name == springContentType:
			contentType = *a.StringValue
		default:
			headers = append(headers, broker.Header{Name: name, Value: *a.StringValue})
		}
	}
	return broker.NewMessage(e.id, contentType, body, headers)
}

// copy returns the message for another queue. It has the reason, unless that is empty or the attributes leave no room.
func (e *envelope) copy(body []byte, reason string) *sdk.SendMessageInput {
	attributes := map[string]types.MessageAttributeValue{}
	for name, a := range e.attributes {
		if name != broker.ReasonHeader { // without the lists, which SQS can return empty, but does not accept
			attributes[name] = types.MessageAttributeValue{DataType: a.DataType, StringValue: a.StringValue, BinaryValue: a.BinaryValue}
		}
	}
	if reason != "" && len(attributes) < maxAttributes {
		attributes[broker.ReasonHeader] = types.MessageAttributeValue{DataType: new("String"), StringValue: new(strings.Map(allowed, reason))}
	}
	input := &sdk.SendMessageInput{MessageBody: new(string(body))}
	if len(attributes) > 0 {
		input.MessageAttributes = attributes
	}
	if e.group != "" {
		input.MessageGroupId = &e.group
	}
	if e.trace != "" {
		input.MessageSystemAttributes = map[string]types.MessageSystemAttributeValue{traceAttribute: {DataType: new("String"), StringValue: &e.trace}}
	}
	return input
}

// allowed replaces the characters that SQS may refuse.
func allowed(r rune) rune {
	if !unicode.IsPrint(r) {
		return unicode.ReplacementChar
	}
	return r
}

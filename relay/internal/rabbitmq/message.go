package rabbitmq

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/workpull/operator/relay/internal/broker"
	"github.com/workpull/operator/relay/internal/relay"
)

// countHeader is how often a quorum queue has delivered a message before.
const countHeader = "x-delivery-count"

// longestReason is the number of bytes after which a reason is cut.
const longestReason = 1000

// ownHeaders has the prefixes of the headers in which the broker records a message's history. They can grow without bound.
var ownHeaders = []string{countHeader, "x-acquired-count", "x-death", "x-first-death-", "x-last-death-"}

func messageOf(d *amqp.Delivery) relay.Message {
	headers := append(originOf(d), setHeaders([]broker.Header{
		{Name: "amqp-type", Value: d.Type},
		{Name: "amqp-correlation-id", Value: d.CorrelationId},
		{Name: "amqp-reply-to", Value: d.ReplyTo},
		{Name: "amqp-content-encoding", Value: d.ContentEncoding},
		{Name: "amqp-app-id", Value: d.AppId},
		priorityOf(d.Priority),
	})...)
	if !d.Timestamp.IsZero() {
		headers = append(headers, broker.Header{Name: "amqp-timestamp", Value: fmt.Sprint(d.Timestamp.Unix())}) // many publishers send milliseconds
	}
	for _, name := range slices.Sorted(maps.Keys(d.Headers)) {
		own := slices.ContainsFunc(ownHeaders, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
		if value := d.Headers[name]; value != nil && !own {
			headers = append(headers, broker.Header{Name: name, Value: textOf(value)})
		}
	}
	return broker.NewMessage(d.MessageId, d.ContentType, d.Body, headers)
}

// originOf returns the exchange and the routing key, which a copy of the message would lose.
func originOf(d *amqp.Delivery) []broker.Header {
	if d.Exchange == "" { // the routing key is the queue's name
		return nil
	}
	return setHeaders([]broker.Header{{Name: "amqp-exchange", Value: d.Exchange}, {Name: "amqp-routing-key", Value: d.RoutingKey}})
}

func setHeaders(all []broker.Header) []broker.Header {
	return slices.DeleteFunc(all, func(h broker.Header) bool { return h.Value == "" })
}

func textOf(value any) string {
	switch v := plain(value).(type) {
	case string:
		return v
	case []byte:
		return string(v)
	default:
		text, _ := json.Marshal(v) // a plain value always encodes
		return string(text)
	}
}

// plain returns a header's value as one that JSON can express.
func plain(value any) any {
	switch v := value.(type) {
	case time.Time:
		return v.UTC().Format(time.RFC3339)
	case amqp.Decimal:
		return json.Number(strconv.FormatFloat(float64(v.Value)/math.Pow10(int(v.Scale)), 'f', int(v.Scale), 64))
	case float32, float64:
		if _, err := json.Marshal(v); err != nil { // not a number, or infinite
			return fmt.Sprint(v)
		}
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = plain(v[i])
		}
		return list
	case amqp.Table:
		table := make(map[string]any, len(v))
		for name := range v {
			table[name] = plain(v[name])
		}
		return table
	}
	return value
}

// deliveryCount returns how often the broker has delivered a message before, or 0 if it does not count.
func deliveryCount(d *amqp.Delivery) int64 {
	if !d.Redelivered { // the header can be left from another queue
		return 0
	}
	count, _ := d.Headers[countHeader].(int64)
	return count
}

// copyOf returns a persistent copy of a message, with a reason unless that is empty. The copy has no expiration, no further
// recipients, and no user id, which the broker accepts only from that user.
func copyOf(d *amqp.Delivery, reason string) amqp.Publishing {
	headers := amqp.Table{}
	for _, h := range originOf(d) {
		headers[h.Name] = h.Value
	}
	maps.Copy(headers, d.Headers)
	for _, name := range []string{"CC", "BCC", countHeader, "x-acquired-count", broker.ReasonHeader} {
		delete(headers, name)
	}
	if reason != "" {
		headers[broker.ReasonHeader] = strings.ToValidUTF8(reason[:min(len(reason), longestReason)], "")
	}
	return amqp.Publishing{
		Headers: headers, ContentType: d.ContentType, ContentEncoding: d.ContentEncoding, DeliveryMode: amqp.Persistent, Priority: d.Priority,
		CorrelationId: d.CorrelationId, ReplyTo: d.ReplyTo, MessageId: d.MessageId, Timestamp: d.Timestamp, Type: d.Type, AppId: d.AppId, Body: d.Body,
	}
}

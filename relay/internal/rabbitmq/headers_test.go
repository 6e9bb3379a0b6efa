package rabbitmq

import (
	"bytes"
	"fmt"
	"math"
	"net"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/broker"
)

// clientHeaders has the shapes of headers that common clients send, and each type of value.
var clientHeaders = []struct {
	client string
	sent   amqp.Table
	wanted map[string]string
}{
	{"Celery",
		amqp.Table{"lang": "py", "task": "shop.send", "eta": nil, "retries": int32(0), "timelimit": []any{nil, nil}, "argsrepr": "('ü',)", "ignore_result": false, "stamps": amqp.Table{}},
		map[string]string{"lang": "py", "task": "shop.send", "retries": "0", "timelimit": "[null,null]", "argsrepr": "('ü',)", "ignore_result": "false", "stamps": "{}"}},
	{"Spring",
		amqp.Table{"__TypeId__": "shop.Mail", "x-exception-stacktrace": "Error\n\tat shop"},
		map[string]string{"__typeid__": "shop.Mail", "x-exception-stacktrace": `"Error\n\tat shop"`}},
	{"MassTransit",
		amqp.Table{"MT-Activity-Id": []byte("00-ab"), "publishId": "1", "Content-Type": "application/vnd.masstransit+json", "$.diagnostics.hostid": []byte{0xff, 0}},
		map[string]string{"mt-activity-id": "00-ab", "publishid": "1", "$.diagnostics.hostid": "/wA="}},
	{"amqplib",
		amqp.Table{"tries": int8(-3), "user": amqp.Table{"roles": []any{"a", int16(300), []any{}}, "boss": nil}, "x-death": []any{amqp.Table{"count": int64(1)}}},
		map[string]string{"tries": "-3", "user": `{"boss":null,"roles":["a",300,[]]}`}},
	{"CloudEvents", amqp.Table{"cloudEvents:type": "sent", "two words": ""}, map[string]string{"cloudevents-type": "sent", "two-words": ""}},
	{"each type",
		amqp.Table{"u8": byte(200), "u16": uint16(65535), "u32": uint32(1 << 31), "i64": int64(math.MinInt64), "f32": float32(0.1), "f64": 1e6,
			"decimal": amqp.Decimal{Scale: 2, Value: 1990}, "time": time.Unix(1700000000, 0)},
		map[string]string{"u8": "200", "u16": "65535", "u32": "2147483648", "i64": "-9223372036854775808", "f32": "0.1", "f64": "1000000",
			"decimal": "19.90", "time": "2023-11-14T22:13:20Z"}},
}

func nested(depth int) (value any) {
	for range depth {
		value = amqp.Table{"in": value}
	}
	return value
}

func (r *rig) headerOf(id string) (header map[string]string) {
	r.producer.Job(r, id)
	await.Until(r, "the producer returns the headers of "+id, func() (err error) {
		header, err = r.producer.Admin.JobHeader(r.Context(), id)
		return err
	})
	delete(header, "relay-source")
	return header
}

func TestTheHeadersOfCommonClientsReachTheJobAndTheCopy(t *testing.T) {
	eachQueue(t, nil, func(r *rig) {
		relay := r.startRelay()
		for _, c := range clientHeaders {
			r.publish(amqp.Publishing{MessageId: c.client, Headers: c.sent}, amqp.Publishing{MessageId: "\x00 is no id", Headers: c.sent})
			assert.Equal(r, c.wanted, r.headerOf(c.client))
			copied := r.take(aside).Headers
			for name, value := range c.sent {
				assert.Equal(r, textOf(value), textOf(copied[name]), name)
			}
		}
		assert.Zero(r, relay.Count(failing))
	})
}

// rewriter changes what a client sends, because the library cannot write each type of value.
type rewriter struct {
	net.Conn
	from, to string
}

func (c rewriter) Write(p []byte) (int, error) {
	return c.Conn.Write(bytes.ReplaceAll(p, []byte(c.from), []byte(c.to)))
}

func TestHeadersThatTheLibraryCannotReadBlockNothing(t *testing.T) {
	eachQueue(t, nil, func(r *rig) {
		many := amqp.Table{}
		for i := range mostElements + 1 {
			many[fmt.Sprint(i)] = nil
		}
		r.publish(
			amqp.Publishing{MessageId: "deep", Headers: amqp.Table{"deep": nested(deepest + 1)}},
			amqp.Publishing{MessageId: "long", Headers: amqp.Table{"long": make([]any, mostElements+1)}},
			amqp.Publishing{MessageId: "many", Headers: many},
			amqp.Publishing{MessageId: "large", Headers: amqp.Table{"trace": strings.Repeat("x", 100_000)}},
			amqp.Publishing{MessageId: "full", Body: []byte("body"), Headers: amqp.Table{"tenant": "acme", "trace": strings.Repeat("x", 131_000)}},
			good("last"))
		relay := r.startRelay()
		r.awaitMessages(mails, 0)
		assert.Equal(r, []string{"deep", "long", "large", "last"}, r.producer.IDs(r))
		copies := map[string]amqp.Delivery{}
		for range 2 {
			d := r.take(aside)
			copies[d.MessageId] = d
		}
		assert.Contains(r, copies, "many")
		assert.NotContains(r, r.headerOf("large"), "trace")
		assert.Equal(r, "body", string(copies["full"].Body))
		assert.Equal(r, "acme", copies["full"].Headers["tenant"])
		assert.Contains(r, copies["full"].Headers[broker.ReasonHeader], `the copy lacks "trace"`)
		assert.Zero(r, relay.Count(failing))
	})
}

func TestALongIntegerWithTheTypeOfTheSpecificationIsRead(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "classic", nil)
		connection, err := amqp.DialConfig(r.host.URL, amqp.Config{Dial: func(network, address string) (net.Conn, error) {
			socket, err := net.Dial(network, address)
			return rewriter{socket, "numberl", "numberL"}, err
		}})
		require.NoError(r, err)
		defer connection.Close()
		channel, err := connection.Channel()
		require.NoError(r, err)
		require.NoError(r, channel.Publish("", mails, false, false, amqp.Publishing{MessageId: "a", Headers: amqp.Table{"number": int64(7)}}))
		r.startRelay()
		assert.Equal(r, map[string]string{"number": "7"}, r.headerOf("a"))
	})
}

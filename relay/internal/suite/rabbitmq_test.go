package suite

import (
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/rabbittest"
)

const queueName = "mails"

// rabbitQueue is a durable queue in a virtual host of its own.
type rabbitQueue struct {
	t              *testing.T
	server         *rabbittest.Server
	host           *rabbittest.VirtualHost
	conn           *amqp.Connection
	channel        *amqp.Channel
	name, exchange string
}

func rabbitOpener(version rabbittest.Version, queueType string) opener {
	return func(t *testing.T, ownServer bool) source {
		q := &rabbitQueue{t: t, name: queueName}
		if ownServer {
			q.server = rabbittest.New(t, version, rabbittest.Options{Settings: []string{rabbittest.LargeMessages}})
		} else {
			q.server = rabbittest.Shared(t, version)
		}
		q.host = q.server.VirtualHost(t)
		q.connect()
		_, err := q.channel.QueueDeclare(queueName, true, false, false, false, amqp.Table{amqp.QueueTypeArg: queueType})
		require.NoError(t, err)
		if ownServer { // RabbitMQ records a new quorum queue on disk after a delay, and a kill before that leaves the queue unusable
			_, err = q.channel.QueueDeclare(queueName+".set-aside", true, false, false, false, amqp.Table{amqp.QueueTypeArg: "quorum"})
			require.NoError(t, err)
			q.server.Eval(t, "[dets:sync(Table) || Table <- dets:all()], ok")
		}
		return q
	}
}

func (q *rabbitQueue) connect() {
	conn, err := amqp.DialConfig(q.host.URL, amqp.Config{Heartbeat: await.Patience, Dial: amqp.DefaultDial(await.Patience)})
	require.NoError(q.t, err)
	q.t.Cleanup(func() { _ = conn.Close() }) // the server may have ended it
	q.conn = conn
	q.channel, err = conn.Channel()
	require.NoError(q.t, err)
	require.NoError(q.t, q.channel.Confirm(false))
}

func (q *rabbitQueue) command() (arguments, environment []string) {
	return []string{"rabbitmq", "--broker-url", q.host.URL, "--queue", q.name}, nil
}

func (q *rabbitQueue) largestBody() int { return 128 << 20 }

func (q *rabbitQueue) carries(m message) bool { return len(m.body) <= q.largestBody() }

func (q *rabbitQueue) publish(messages ...message) {
	ctx := await.Context(q.t)
	var confirmations []*amqp.DeferredConfirmation
	for _, m := range messages {
		headers := amqp.Table{}
		for name, value := range m.allHeaders() {
			headers[name] = value
		}
		confirmation, err := q.channel.PublishWithDeferredConfirmWithContext(ctx, q.exchange, q.name, false, false,
			amqp.Publishing{MessageId: m.id, ContentType: m.contentType, Headers: headers, Body: m.body, DeliveryMode: amqp.Persistent})
		require.NoError(q.t, err)
		confirmations = append(confirmations, confirmation)
	}
	for _, confirmation := range confirmations {
		confirmed, err := confirmation.WaitContext(ctx)
		require.NoError(q.t, err)
		require.True(q.t, confirmed, "the broker has refused a message")
	}
}

func (q *rabbitQueue) left() int { return q.host.Messages(q.t, q.name) }

func (q *rabbitQueue) setAside() map[string]string {
	channel, err := q.conn.Channel()
	require.NoError(q.t, err)
	defer channel.Close() // which returns the messages to their queue
	reasons := map[string]string{}
	for {
		d, found, err := channel.Get(q.name+".set-aside", false)
		require.NoError(q.t, err)
		if !found {
			return reasons
		}
		reasons[d.MessageId], _ = d.Headers["Workpull-Reason"].(string)
	}
}

func (q *rabbitQueue) stop() { q.server.Stop(q.t) }

func (q *rabbitQueue) kill() { q.server.Kill(q.t) }

func (q *rabbitQueue) start() {
	q.server.Start(q.t)
	q.connect()
}

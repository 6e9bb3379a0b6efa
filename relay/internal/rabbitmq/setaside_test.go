package rabbitmq

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/broker"
)

func random(size int) []byte {
	data := make([]byte, size)
	_, _ = rand.Read(data) // it never fails
	return data
}

func TestACopyHasTheBodyThePropertiesAndTheReason(t *testing.T) {
	eachQueue(t, nil, func(r *rig) {
		require.NoError(r, r.channel.QueueBind(mails, "mail.*", "amq.topic", false, nil))
		r.startProducer("--max-job-bytes=1024")
		relay := r.startRelay()
		for _, size := range []int{1025, largest, largest + 1, 300 * splicedFrame, 5<<20 + 3} {
			sent := amqp.Publishing{
				MessageId: fmt.Sprint(size), Body: random(size), Headers: amqp.Table{"tenant": "acme", "tries": int16(3)}, ContentType: "image/png", ContentEncoding: "br",
				Priority: 3, CorrelationId: "c", ReplyTo: "replies", Timestamp: time.Unix(1700000000, 0), Type: "scan", AppId: "shop", Expiration: "3600000",
			}
			r.publishTo("amq.topic", "mail.sent", sent, good("after "+sent.MessageId))
			r.producer.Job(r, "after "+sent.MessageId)
			got := r.take(aside)
			require.True(r, bytes.Equal(sent.Body, got.Body), "the body of %d bytes", size)
			assert.Regexp(r, "bytes|large", got.Headers[broker.ReasonHeader])
			assert.Subset(r, got.Headers, amqp.Table{"tenant": "acme", "tries": int16(3), "amqp-exchange": "amq.topic", "amqp-routing-key": "mail.sent"})
			assert.Equal(r,
				[]any{sent.MessageId, sent.ContentType, sent.ContentEncoding, sent.Priority, sent.CorrelationId, sent.ReplyTo, sent.Timestamp, sent.Type, sent.AppId, "", amqp.Persistent},
				[]any{got.MessageId, got.ContentType, got.ContentEncoding, got.Priority, got.CorrelationId, got.ReplyTo, got.Timestamp, got.Type, got.AppId, got.Expiration, got.DeliveryMode})
		}
		r.awaitMessages(mails, 0)
		r.awaitMessages(aside, 0)
		assert.Zero(r, relay.Count(failing))
	})
}

func TestASetAsideQueueThatRefusesMessagesLosesNone(t *testing.T) {
	for name, body := range map[string][]byte{"in memory": []byte("small"), "streamed": random(largest + 1)} {
		t.Run(name, func(t *testing.T) {
			eachVersion(t, func(r *rig) {
				r.declareLimited(20)
				r.declare(aside, "classic", amqp.Table{"x-max-length": 1, "x-overflow": "reject-publish"})
				r.publishTo("", aside, good("earlier"))
				refused := bad("refused")
				refused.Body = body
				r.publish(refused, good("next"))
				relay := r.startRelay()
				assert.Contains(r, relay.health.Await(r, relaystatus.Failing).Message, "length limit")
				assert.Equal(r, "earlier", r.take(aside).MessageId)
				r.awaitMessages(mails, 0)
				r.producer.Job(r, "next")
				assert.True(r, bytes.Equal(body, r.take(aside).Body))
				r.awaitMessages(aside, 0)
			})
		})
	}
}

func TestLookingAtACopyDoesNotDiscardIt(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "classic", nil)
		r.publish(bad("a"))
		r.startRelay()
		r.awaitMessages(mails, 0)
		looks := 0
		await.True(r, "the copy has had more deliveries than the default limit", func() bool {
			d, found, err := r.channel.Get(aside, false)
			require.NoError(r, err)
			if found {
				looks++
				require.NoError(r, d.Reject(true))
			}
			return looks == 25
		})
	})
}

func TestDeletedQueuesCanBeCreatedAgain(t *testing.T) {
	eachQueue(t, nil, func(r *rig) {
		r.publish(bad("a"))
		relay := r.startRelay()
		r.awaitMessages(mails, 0)
		r.delete(aside)
		r.publish(bad("b"))
		r.awaitMessages(mails, 0)
		assert.Equal(r, "b", r.take(aside).MessageId)
		require.Zero(r, relay.Count(failing))

		r.delete(mails)
		relay.Await(r, "does not exist")
		r.declare(mails, "classic", nil)
		r.publish(good("c"))
		r.producer.Job(r, "c")
	})
}

func TestACopyForAMissingQueueDoesNotRemoveItsMessage(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "classic", nil)
		r.publish(good("a"))
		config := &Config{Queue: mails, LargestMessage: largest, Address: func() (*Address, error) { return ParseAddress(r.host.URL) }}
		c, err := openConsumer(r.Context(), config)
		require.NoError(r, err)
		p, err := openConfirmed(r.Context(), config)
		require.NoError(r, err)
		batch := c.next(r.Context(), time.Minute)
		require.Len(r, batch, 1)
		require.ErrorContains(r, p.move(r.Context(), batch[0].Receipt, "missing", "why"), "does not exist")
		require.NoError(r, c.close(r.Context()))
		assert.Equal(r, "a", r.take(mails).MessageId)
	})
}

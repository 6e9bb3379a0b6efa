package sqs

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/broker"
	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/relaytest"
)

const receiving, deleting, hiding, sending = "ReceiveMessage", "DeleteMessageBatch", "ChangeMessageVisibilityBatch", "SendMessage"

func TestReceiving(t *testing.T) {
	withRigs(t, map[string]func(*testing.T, *rig){
		"calls are added while they come back full, and an idle relay has one": func(t *testing.T, r *rig) {
			r.publish(1 + 10 + 20 + 40 + 3)
			var sizes []int
			for range 5 {
				batch := r.take(relay.Remove)
				require.NoError(t, r.Settle(t.Context(), batch))
				sizes = append(sizes, len(batch))
				r.Limit(broker.MaxWindow)
			}
			assert.Equal(t, []int{1, 10, 20, 40, 3}, sizes)
			assert.Zero(t, r.stock())
			r.publish(1)
			r.take(relay.Keep)
			var waits []int
			for _, call := range r.calls(receiving) {
				waits = append(waits, call.WaitTimeSeconds)
			}
			assert.Equal(t, []int{1, 5, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 5}, waits)
		},
		"a memory limit of 64Mi allows 4 messages": func(t *testing.T, r *rig) {
			r.queue = newQueue(Config{Address: r.client.Address, LargestMessage: 4 << 20})
			r.publish(20)
			r.Limit(broker.MaxWindow)
			assert.Len(t, r.take(relay.Keep), 4)
			assert.Len(t, r.take(relay.Keep), 4)
		},
		"a poll outlasts its context, and Close makes its message visible": func(t *testing.T, r *rig) {
			r.publish(1)
			ctx, cancel := context.WithCancel(t.Context())
			r.fail(receiving, func(http.ResponseWriter, *request) bool { cancel(); return false })
			batch, err := r.Receive(ctx)
			require.NoError(t, err)
			require.Len(t, batch, 1)
			assert.Equal(t, [2]int64{1, 0}, r.counts())
			require.NoError(t, r.Close(t.Context()))
			assert.False(t, batch[0].Receipt.Held())
			assert.Equal(t, [2]int{1, 0}, r.stock())
		},
		"a failed call loses no message of the calls beside it": func(t *testing.T, r *rig) {
			r.publish(30)
			r.Limit(15)
			r.take(relay.Keep)
			r.fail(receiving, func(w http.ResponseWriter, call *request) bool {
				return call.MaxNumberOfMessages == 5 && denial(w, call)
			})
			assert.Len(t, r.take(relay.Keep), 10)
		},
	})
}

func TestLeases(t *testing.T) {
	withRigs(t, map[string]func(*testing.T, *rig){
		"a lease is renewed while nobody calls the queue": func(t *testing.T, r *rig) {
			r.publish(1)
			receipt := r.take(relay.Keep)[0].Receipt
			receipt.extend(time.Now().Add(leaseTime * 2 / 3))
			await.True(t, "the lease is renewed", func() bool { return receipt.left() > leaseTime*2/3 })
			assert.Equal(t, receipt.handle, r.calls(hiding)[1].Entries[0].ReceiptHandle)
			assert.Equal(t, [2]int{0, 1}, r.stock())
		},
		"a failed renewal is a failure until one succeeds": func(t *testing.T, r *rig) {
			r.publish(1)
			batch := r.take(relay.Keep)
			r.fail(hiding, denial)
			batch[0].Receipt.extend(time.Now().Add(leaseTime * 2 / 3))
			await.True(t, "Settle fails", func() bool { return r.Settle(t.Context(), batch) != nil })
			require.ErrorContains(t, r.Settle(t.Context(), batch), "sqs:ChangeMessageVisibility")
			r.fail(hiding, nil)
			await.Until(t, "Settle succeeds", func() error { return r.Settle(t.Context(), batch) })
			assert.True(t, batch[0].Receipt.Held())
		},
		"a lease that SQS does not extend beyond 12 hours ends, and the message comes again": func(t *testing.T, r *rig) {
			r.leases.period = 2 * time.Second
			r.fail(hiding, failedEntry("InvalidParameterValue"))
			r.publish(1)
			first := r.take(relay.Keep)[0]
			await.True(t, "the lease ends", func() bool { return !first.Receipt.Held() })
			await.True(t, "the message is visible", func() bool { return r.stock()[0] == 1 })
			assert.Equal(t, first.Message, r.take(relay.Keep)[0].Message)
		},
		"a failed entry stays held, and an invalid receipt is dropped": func(t *testing.T, r *rig) {
			r.publish(2)
			r.Limit(2)
			batch := r.take(relay.Remove)
			r.fail(deleting, failedEntry("InternalError"))
			require.ErrorContains(t, r.Settle(t.Context(), batch), "InternalError: Value ... has failed")
			assert.Equal(t, []bool{true, false}, []bool{batch[0].Receipt.Held(), batch[1].Receipt.Held()})
			r.fail(deleting, nil)
			batch[0].Receipt.handle = "unknown"
			require.NoError(t, r.Settle(t.Context(), batch[:1]))
			assert.False(t, batch[0].Receipt.Held())
		},
		"messages are deleted after the context has ended": func(t *testing.T, r *rig) {
			r.publish(1)
			ctx, cancel := context.WithCancel(t.Context())
			cancel()
			require.NoError(t, r.Settle(ctx, r.take(relay.Remove)))
			assert.Zero(t, r.stock())
		},
		"a relay that may no longer delete submits nothing more, even after its lease": func(t *testing.T, r *rig) {
			r.leases.period = 2 * time.Second
			producer := relaytest.NewProducer(t)
			r.publish(2)
			r.fail(receiving, func(http.ResponseWriter, *request) bool {
				r.fail(deleting, denial)
				r.fail(hiding, denial)
				r.fail(receiving, nil)
				return false
			})
			relaytest.Run(t, broker.New(r.queue, r.log.Logger()), relay.Address{URL: producer.URL}, r.log)
			r.log.Await(t, "sqs:DeleteMessage")
			await.True(t, "the relay has checked its permissions twice more", func() bool { return len(r.calls("GetQueueAttributes")) >= 3 })
			assert.Len(t, r.calls(receiving), 1)
			r.fail(deleting, nil)
			r.fail(hiding, nil)
			await.True(t, "the queue is empty", func() bool { return r.stock() == [2]int{} })
			assert.Len(t, producer.IDs(t), 2)
		},
	})
}

func TestSettingAside(t *testing.T) {
	const warning = `"retentionPeriod":"96h0m0s"`
	withRigs(t, map[string]func(*testing.T, *rig){
		"the copy has the attributes and the reason, and a failed delete makes no second one": func(t *testing.T, r *rig) {
			dead := r.addDeadLetters()
			r.moto.Call(t, sending, map[string]any{"QueueUrl": r.url, "MessageBody": "ü <b>", "MessageAttributes": map[string]any{
				"logo": map[string]any{"DataType": "Binary", "BinaryValue": []byte{0, 255}},
			}}, nil)
			batch := r.take(relay.SetAside)
			r.fail(deleting, denial)
			require.Error(t, r.Settle(t.Context(), batch))
			r.fail(deleting, nil)
			require.NoError(t, r.Settle(t.Context(), batch))
			assert.Equal(t, [2]int64{0, 1}, r.counts())
			copies := r.read(dead)
			require.Len(t, copies, 1)
			assert.Equal(t, "ü <b>", *copies[0].Body)
			assert.Equal(t, []byte{0, 255}, copies[0].MessageAttributes["logo"].BinaryValue)
			assert.Equal(t, "it is bad", *copies[0].MessageAttributes[broker.ReasonHeader].StringValue)
		},
		"a message at the size limit is copied without the reason": func(t *testing.T, r *rig) {
			dead := r.addDeadLetters()
			r.publish(1)
			r.fail(sending, func(w http.ResponseWriter, call *request) bool {
				return len(call.MessageAttributes) > 0 && refusal("InvalidParameterValue", "Message must be shorter than 1024 bytes.")(w, call)
			})
			require.NoError(t, r.Settle(t.Context(), r.take(relay.SetAside)))
			assert.Len(t, r.read(dead), 1)
			assert.Zero(t, r.stock())
		},
		"a message that cannot be copied is hidden": func(t *testing.T, r *rig) {
			r.addDeadLetters()
			r.publish(1)
			r.fail(sending, denial)
			batch := r.take(relay.SetAside)
			r.fail(hiding, denial)
			require.Error(t, r.Settle(t.Context(), batch))
			assert.Equal(t, [2]int64{1, 0}, r.counts())
			r.fail(hiding, nil)
			require.NoError(t, r.Settle(t.Context(), batch))
			require.NoError(t, r.Close(t.Context()))
			assert.Equal(t, [2]int{0, 1}, r.stock())
			assert.Equal(t, [2]int64{0, 1}, r.counts())
			assert.Equal(t, 1, r.log.Count(warning))
			assert.Equal(t, 1, r.log.Count("sqs:SendMessage"))
		},
		"hidden messages cause one warning, and a later policy or a purge is noticed": func(t *testing.T, r *rig) {
			r.publish(3)
			r.Limit(2)
			hiddenOnes := r.take(relay.SetAside)
			require.NoError(t, r.Settle(t.Context(), hiddenOnes))
			assert.Equal(t, [2]int64{1, 2}, r.counts())
			assert.Equal(t, 1, r.log.Count(warning))

			dead := r.addDeadLetters()
			require.NoError(t, r.client.hide(t.Context(), []*Receipt{hiddenOnes[0].Receipt}, 0, (*Receipt).end)) // as after an hour
			require.NoError(t, r.Settle(t.Context(), r.take(relay.SetAside)))
			assert.Len(t, r.read(dead), 2)
			assert.Equal(t, [2]int64{0, 3}, r.counts())
			r.moto.Call(t, "PurgeQueue", map[string]string{"QueueUrl": r.url}, nil)
			assert.Equal(t, [2]int64{0, 2}, r.counts())
		},
		"the waiting messages are counted without access to the dead-letter queue": func(t *testing.T, r *rig) {
			r.addDeadLetters()
			r.publish(1)
			r.fail("GetQueueAttributes", func(w http.ResponseWriter, call *request) bool {
				return call.QueueURL != *r.client.urlOf(r.client.name) && denial(w, call)
			})
			counts, err := r.Count(t.Context())
			require.ErrorContains(t, err, "-dead")
			assert.Equal(t, relay.Counts{Waiting: new(int64(1))}, counts)
		},
	})
}

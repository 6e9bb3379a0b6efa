package rabbitmq

import (
	"bytes"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/relaystatus"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/relay/internal/relaytest"
)

const noRoom = "messages wait in their source"

// declareLimited declares a quorum queue that discards a message after so many deliveries, besides the first.
func (r *rig) declareLimited(limit int) {
	r.declare(mails, "quorum", amqp.Table{"x-delivery-limit": limit})
}

// restartRelay starts a relay, and stops it when it has found no room for a message.
func (r *rig) restartRelay(times int) {
	for range times {
		relay := r.startRelay()
		relay.Await(r, noRoom)
		relay.stop()
		r.awaitNoConsumer()
	}
}

func TestRestartsWhileTheProducerIsFullLoseNoMessage(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declareLimited(20)
		r.startFullProducer()
		r.publish(good("a"))
		r.restartRelay(45)
		r.startRelay()
		r.awaitRuns(r.startWorker(), 2)
	})
}

func TestAFullQueueDoesNotHoldUpAMessageThatIsDueForRenewal(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "quorum", amqp.Table{"x-delivery-limit": 20})
		r.startFullProducer()
		r.publish(numbered("m", 5)...)
		r.restartRelay(renewalCount)
		r.server.Eval(r, fmt.Sprintf(`ok = rabbit_policy:set(<<%q>>, <<"full">>, <<"^mails$">>,
			[{<<"max-length">>, 1}, {<<"overflow">>, <<"reject-publish">>}], 0, <<"queues">>, <<"test">>)`, r.host.Name))
		published := 5
		await.True(r, "the queue refuses messages", func() bool {
			confirmation, err := r.channel.PublishWithDeferredConfirm("", mails, false, false, good(fmt.Sprint("m", published)))
			require.NoError(r, err)
			stored := confirmation.Wait()
			if stored {
				published++
			}
			return !stored
		})
		relay := r.startRelay()
		relay.Await(r, "cannot publish a message again")
		r.awaitRuns(r.startWorker(), 1+published)
		assert.Zero(r, relay.Count(failing))
	})
}

func TestAFullOrFlappingProducerUsesUpNoDeliveries(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declareLimited(0)
		r.startFullProducer()
		r.publish(good("a"))
		var batches atomic.Int64
		r.startRelayTo(r.proxy(func(w http.ResponseWriter, request *http.Request, producer http.Handler) {
			if batches.Add(1)%2 == 0 {
				http.Error(w, "no healthy upstream", http.StatusBadGateway)
			} else {
				producer.ServeHTTP(w, request)
			}
		}))
		await.True(r, "the producer has failed more often than the default limit allows", func() bool { return batches.Load() > 44 })
		r.awaitRuns(r.startWorker(), 2)
	})
}

// The relay replaces its subscription hundreds of times here. A delivery that the library dropped would stay in the queue.
func TestASaturatedProducerCausesNoDeadLetters(t *testing.T) {
	eachVersion(t, func(r *rig) {
		for _, kind := range []string{"classic", "quorum"} {
			r.Run(kind, func(t *testing.T) {
				r := newRig(t, r.server)
				if kind == "quorum" {
					r.declareLimited(2)
				} else {
					r.declare(mails, kind, nil)
				}
				r.startProducer("--max-pending=20")
				r.publish(numbered("waiting", 1000)...)
				relay, worker := r.startRelay(), r.startWorker()
				for _, m := range numbered("arriving", 500) {
					r.publish(m)
				}
				r.awaitRuns(worker, 1500)
				assert.Positive(r, relay.Count(noRoom))
				assert.Zero(r, relay.Count(failing))
			})
		}
	})
}

func TestTwoRelaysShareAQueueWithASingleActiveConsumer(t *testing.T) {
	eachQueue(t, amqp.Table{"x-single-active-consumer": true}, func(r *rig) {
		r.startProducer("--max-pending=100")
		r.publish(numbered("m", 500)...)
		first, second, worker := r.startRelay(), r.startRelay(), r.startWorker()
		r.awaitRuns(worker, 500)
		r.publish(numbered("n", 500)...)
		first.stop()
		r.awaitRuns(worker, 1000)
		assert.Zero(r, first.Count(failing)+second.Count(failing))
	})
}

// In RabbitMQ 3.10, a classic queue crashes if a message arrives just after its single active consumer has canceled.
func TestASingleActiveConsumerChangesItsWindowWhileMessagesArrive(t *testing.T) {
	eachQueue(t, amqp.Table{"x-single-active-consumer": true}, func(r *rig) {
		r.startProducer("--max-pending=20")
		relay, worker := r.startRelay(), r.startWorker()
		for some := range slices.Chunk(numbered("m", 3000), 10) {
			r.publish(some...)
		}
		r.awaitRuns(worker, 3000)
		assert.Positive(r, relay.Count(noRoom))
		assert.Zero(r, relay.Count(failing))
	})
}

func TestAnAutoDeleteQueueOutlastsTheChangesOfTheWindow(t *testing.T) {
	eachVersion(t, func(r *rig) {
		_, err := r.channel.QueueDeclare(mails, true, true, false, false, nil)
		require.NoError(r, err)
		r.startProducer("--max-pending=20")
		r.publish(numbered("m", 200)...)
		relay := r.startRelay()
		relay.Await(r, noRoom)
		r.awaitRuns(r.startWorker(), 200)
		relay.stop()
		r.startRelay().Await(r, "without auto-delete")
	})
}

func TestAPriorityQueueDeliversItsUrgentMessagesFirst(t *testing.T) {
	eachVersion(t, func(r *rig) {
		r.declare(mails, "classic", amqp.Table{"x-max-priority": 5})
		r.publish(append(numbered("m", 50), amqp.Publishing{MessageId: "urgent", Priority: 5, Body: []byte("now")})...)
		r.startRelay()
		r.awaitMessages(mails, 0)
		ids := r.producer.IDs(r)
		require.Len(r, ids, 51)
		assert.Equal(r, "urgent", ids[0])
	})
}

func TestLargeMessagesAfterSmallOnesPassTheGate(t *testing.T) {
	eachQueue(t, nil, func(r *rig) {
		r.startProducer(fmt.Sprint("--max-job-bytes=", largest))
		messages := numbered("m", 400)
		for i := range 30 {
			messages = append(messages, amqp.Publishing{MessageId: fmt.Sprint("large", i), Body: bytes.Repeat([]byte{'x'}, largest-i)})
		}
		r.publish(append(messages, numbered("n", 100)...)...)
		relay := r.startRelay()
		r.awaitMessages(mails, 0)
		assert.Len(r, r.producer.IDs(r), 530)
		assert.Zero(r, relay.Count(failing))
	})
}

func TestSIGTERMUnderLoadRepeatsNoMessageWithoutAnID(t *testing.T) {
	eachQueue(t, nil, func(r *rig) {
		const total = 9000
		r.startProducer(fmt.Sprint("--max-pending=", 2*total))
		messages := numbered("m", total)
		for i := range messages {
			messages[i].MessageId = ""
		}
		r.publish(messages...)
		for range 6 {
			health := relaytest.NewHealth(r)
			relay := relaytest.StartRelay(r, "rabbitmq", "--broker-url-file", filepath.Join(r.folder, "url"), "--queue", mails,
				"--producer", r.producer.URL, "--health-address", health.Address)
			health.Until(r, "the relay is busy or done", func(report relaystatus.Report) bool {
				return report.Relayed > 400 || report.Waiting != nil && *report.Waiting == 0
			})
			relay.Signal(syscall.SIGTERM)
			require.Zero(r, relay.Wait(r))
			require.Zero(r, relay.Log.Count(`"ERROR"`), relay.Log)
		}
		r.startRelay()
		r.awaitMessages(mails, 0)
		assert.Equal(r, total, len(r.producer.IDs(r)))
	})
}

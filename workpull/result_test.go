package workpull_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/workpull"
)

func TestResults(t *testing.T) {
	for name, queue := range map[string]workpull.DurableWorkQueue{
		"no queue": nil, "a queue": memory.New(t.Name()),
	} {
		t.Run(name, func(t *testing.T) {
			system, options := startSystem(t), []workpull.ProducerOption{workpull.WithReliableResults(time.Hour, 4)}
			if queue != nil {
				options = append(options, workpull.WithReliableDurableWorkQueue(queue))
			}
			producer := spawnProducer(t, system, newDispatcher("fits", "large"), options...)
			spawnWorker(t, system, "w", &worker{handle: func(ctx *actor.ReceiveContext, d *workpull.Delivery) bool {
				body := []byte(d.MessageID())
				confirmed, _ := workpull.NewConfirmed(d)
				confirmed = confirmed.WithResult(job.Result{Body: body, ContentType: "text/plain\r\nSet-Cookie: a"})
				clear(body) // it was copied
				ctx.Tell(ctx.Sender(), confirmed)
				return false
			}})
			awaitProducer(t, producer, "both jobs are confirmed", func(s workpull.Snapshot) bool { return s.Confirmed == 2 })

			result, err := workpull.Result(t.Context(), producer, "fits")
			require.NoError(t, err)
			require.Equal(t, job.Result{Body: []byte("fits")}, result)
			_, err = workpull.Result(t.Context(), producer, "large")
			require.Equal(t, &workpull.ResultTooLargeError{Limit: 4}, errors.Unwrap(err))
			_, err = workpull.Result(t.Context(), producer, "never")
			require.ErrorIs(t, err, workpull.ErrUnknownJob)
		})
	}
}

func TestResultsThatWouldBeLostAreRefused(t *testing.T) {
	_, err := workpull.Spawn(t.Context(), startSystem(t), "dispatcher", newDispatcher(), workpull.AsReliableWorkPullingProducer(
		workpull.WithReliableResults(time.Hour, 1), workpull.WithReliableDurableWorkQueue(&plain{memory.New(t.Name())})))
	require.ErrorAs(t, err, new(*workpull.OptionError))
	require.ErrorContains(t, err, "CompleteWorkQueue")
}

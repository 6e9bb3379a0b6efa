package workpull_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/workpull"
)

// firstProduced spawns a producer, and returns an answer to its first request.
func firstProduced(t *testing.T, options ...workpull.ProducerOption) *workpull.Produced {
	t.Helper()
	requests := make(chan *workpull.RequestNext, 1)
	d := newDispatcher()
	d.onMessage = func(ctx *actor.ReceiveContext) bool {
		if m, ok := ctx.Message().(*workpull.RequestNext); ok && len(requests) == 0 {
			requests <- m
		}
		return true
	}
	spawnProducer(t, startSystem(t), d, append(options, workpull.WithReliableStoreAhead(1))...)
	produced, err := workpull.NewProduced(await.Value(t, "a job is wanted", requests), "a", wrapperspb.String("a"))
	require.NoError(t, err)
	return produced
}

func TestOptionsThatWouldBeLostAreRefused(t *testing.T) {
	minute := job.Options{Timeout: job.Duration(time.Minute)}
	produced := firstProduced(t, workpull.WithReliableDurableWorkQueue(&plain{memory.New(t.Name())}))
	_, err := produced.WithOptions(minute)
	require.ErrorIs(t, err, workpull.ErrOptionsUnsupported)
	require.ErrorContains(t, err, "is no CompleteWorkQueue")
	_, err = produced.WithOptions(job.Options{})
	require.NoError(t, err)

	produced = firstProduced(t)
	_, err = produced.WithOptions(minute)
	require.NoError(t, err)
	_, err = produced.WithOptions(job.Options{Timeout: 30})
	require.ErrorAs(t, err, new(*workpull.MessageError))
	require.ErrorContains(t, err, "timeout is 30ns, wanted a duration from 1s to 168h")
}

func TestQueueWithOptionsOfALaterReleaseIsNotLoaded(t *testing.T) {
	queue := memory.New(t.Name())
	_, epoch, err := queue.Load(t.Context())
	require.NoError(t, err)
	payload, err := workpull.NewReliablePayload("type", nil)
	require.NoError(t, err)
	request, err := workpull.NewStoreRequest("a", 1, payload)
	require.NoError(t, err)
	request, err = request.WithOptions([]byte(`{"invented":1}`))
	require.NoError(t, err)
	_, err = queue.Store(t.Context(), epoch, request)
	require.NoError(t, err)

	_, err = workpull.Spawn(t.Context(), startSystem(t), "dispatcher", newDispatcher(), workpull.AsReliableWorkPullingProducer(workpull.WithReliableDurableWorkQueue(queue)))
	require.ErrorContains(t, err, `job "a": decode the options "{\"invented\":1}", which may need a later release`)
}

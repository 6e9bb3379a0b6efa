package workpull_test

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tochemey/goakt/v3/actor"
	"github.com/tochemey/goakt/v3/remote"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testport"
	"github.com/workpull/operator/workpull"
)

// What the pattern starts ends with its system: timers, outboxes, look-ups.
func TestNothingIsLeftBehind(t *testing.T) {
	before := len(ours())
	ports := testport.Free(t, 2)
	systems := make([]actor.ActorSystem, 2)
	for i := range systems {
		systems[i] = startSystem(t, actor.WithRemote(remote.NewConfig("127.0.0.1", ports[i])))
	}
	events, err := workpull.Subscribe(context.Background(), systems[0])
	require.NoError(t, err)
	d := newDispatcher(jobNames(50)...)
	producer := spawnProducer(t, systems[0], d, workpull.WithReliableDeliveryConfirmation())
	spawnWorker(t, systems[0], "near", &worker{})
	spawnWorker(t, systems[1], "far", &worker{}, workpull.WithReliableRemoteProducer("127.0.0.1", ports[0]))
	awaitConfirmations(t, d, 50)
	awaitWorkers(t, producer, 2)
	for _, s := range systems {
		require.NoError(t, workpull.Stop(context.Background(), s))
	}
	require.Zero(t, await.Value(t, "the subscription ends with the system", events.C()))
	noMoreOfOurs(t, before)
}

// noMoreOfOurs waits until there are as many of our goroutines as before: a
// send may be under way for two seconds.
func noMoreOfOurs(t *testing.T, before int) {
	t.Helper()
	await.Until(t, fmt.Sprintf("no more than %d goroutines are left", before), func() error {
		if left := ours(); len(left) > before {
			return fmt.Errorf("%d are:\n%s", len(left), strings.Join(left, "\n\n"))
		}
		return nil
	})
}

// mostOfOurs counts our goroutines while nothing happens. A goroutine between two
// turns of an actor has none of our functions on its stack, so it looks several
// times.
func mostOfOurs() int {
	most := 0
	for range 10 {
		most = max(most, len(ours()))
		<-time.After(5 * time.Millisecond)
	}
	return most
}

// ours lists the stacks of this module's goroutines, but for tests' own.
// Those of the libraries come and go as they please.
func ours() []string {
	buf := make([]byte, 16<<20)
	var out []string
	for stack := range strings.SplitSeq(string(buf[:runtime.Stack(buf, true)]), "\n\n") {
		if strings.Contains(stack, "operator/workpull") && !strings.Contains(stack, "testing.tRunner") && !strings.Contains(stack, "testing.(*") {
			out = append(out, stack)
		}
	}
	return out
}

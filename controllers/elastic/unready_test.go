package elastic

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/runtime/control"
	"github.com/workpull/operator/runtime/control/controltest"
)

func TestProducerIsToldOfUnreadyPodsOnChangeAndInEachSession(t *testing.T) {
	producer := controltest.New()
	producer.Hold("a", 0)
	port, _ := producer.Serve(t)
	w := newWorld(t, t.Context(), active(port), worker("a"))
	observe := func(unready ...types.UID) {
		w.Observe(types.NamespacedName{Namespace: jobs.Namespace, Name: "pool"}, Pool{Producer: jobs.Name, Unready: unready})
	}
	becomes := func(unready bool) {
		t.Helper()
		for {
			await.Value(t, "a reason to reconcile", w.queues[w.producers])
			w.reconcile(t)
			s, err := producer.Inspect(t.Context())
			require.NoError(t, err)
			if s.Workers[0].Unready == unready {
				return
			}
		}
	}
	observe("a")
	becomes(true)
	producer.Restart()
	becomes(true)
	observe()
	becomes(false)
}

type countedCalls struct {
	Control
	calls int
}

func (c *countedCalls) SetUnready(context.Context, ...string) error {
	c.calls++
	return nil
}

func TestProducerIsCalledOnlyIfItChoosesOtherPodsLast(t *testing.T) {
	for name, test := range map[string]struct {
		reported bool
		calls    int
	}{
		"it differs": {false, 1},
		"at rest":    {true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				producer := &countedCalls{}
				l := &link{
					connection: &connection{client: producer}, snapshot: &control.Snapshot{}, heard: time.Now(),
					holdings: map[types.UID]*holding{"a": {unready: test.reported}, "b": {}},
				}
				for range 2 { // without a new answer
					l.reportUnready(t.Context(), map[types.UID]bool{"a": true, "not registered": true})
				}
				require.Equal(t, test.calls, producer.calls)
			})
		})
	}
}

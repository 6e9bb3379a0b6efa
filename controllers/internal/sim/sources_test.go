package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// relay moves messages from a source into the producer, while fewer than maxPending jobs wait.
func (pr *producer) relay(messages, maxPending int, length time.Duration) {
	pr.w.every(100*time.Millisecond, func() bool {
		if room := min(messages, maxPending-len(pr.waiting)); room > 0 && pr.active != nil {
			messages -= room
			pr.inSources = messages
			pr.submit(room, length)
		}
		return messages > 0
	})
}

func TestAPoolGrowsForABacklogWhereverItWaits(t *testing.T) {
	for name, maxPending := range map[string]int{"in the producer": 1000, "in a source": 5} {
		t.Run(name, func(t *testing.T) {
			play(t, 20, func(w *world) {
				w.addPool(mail, between(0, 12))
				w.submit(1, 2*time.Second) // so that the job time is known
				w.run(time.Minute)
				w.relay(400, maxPending, 2*time.Second)
				w.run(10 * time.Second)
				require.Len(w.t, w.workers(mail, anyPod), 12)
				w.run(70 * time.Second)
				require.EqualValues(w.t, 401, w.done)
				w.run(10 * time.Minute)
				require.Empty(w.t, w.workers(mail, anyPod))
			})
		})
	}
}

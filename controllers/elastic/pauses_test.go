package elastic

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
)

func TestPausesOutlastTheProducersMemoryUntilAJobIsFinished(t *testing.T) {
	type answer struct {
		session, done, failed uint64
		pauses                int
	}
	paused := answer{session: 1, done: 9, failed: 6, pauses: 2}
	forgotten := answer{session: 1, done: 9, failed: 6}
	for name, test := range map[string]struct {
		then []answer
		want int
	}{
		"it got no job":           {[]answer{forgotten, forgotten}, 2},
		"it failed another":       {[]answer{forgotten, {1, 10, 7, 0}}, 2},
		"it confirmed an old job": {[]answer{{1, 10, 6, 2}, {1, 10, 6, 0}}, 2},
		"it confirmed its trial":  {[]answer{{1, 10, 6, 0}}, 0},
		"it confirmed a job late": {[]answer{forgotten, {1, 10, 6, 0}, {1, 10, 6, 0}}, 0},
		"the producer restarted":  {[]answer{{2, 9, 6, 0}}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLink(clock.RealClock{}, func(time.Duration) {}, func(time.Duration) {})
			defer l.expiry.Stop()
			for _, a := range append([]answer{paused}, test.then...) {
				l.note(control.View{Heard: time.Now(), Snapshot: &control.Snapshot{
					Producer: report.Producer{Session: a.session, Workers: []control.Worker{{Identity: "pod/0", Done: a.done, Failed: a.failed, Pauses: a.pauses}}},
				}})
			}
			require.Equal(t, test.want, l.pauses["pod"])
		})
	}
}

package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
)

// newImportRig returns a rig whose first lane has imports of 25 s, and whose second has mails. Job 0 of each is short.
func newImportRig(t *testing.T, slots int) *rig {
	w := newLaneRig(t, ProducerConfig{}, slots, table.Lane{}, table.Lane{})
	w.handler = func(_, n int) (time.Duration, bool) {
		if n == 0 || n >= perLane {
			return 10 * time.Millisecond, false
		}
		return 25 * time.Second, false
	}
	return w
}

func TestLongJobsLeaveATenthOfTheSlotsForALaneThatHasLatelyHadJobs(t *testing.T) {
	for slots, kept := range map[int]int{9: 0, 10: 1, 20: 2, 29: 2, 40: 4} {
		w := newImportRig(t, slots)
		w.submitTo(0, 0, 1) // the lane looks quick
		w.submitTo(1, 0, 1)
		w.play(5 * time.Second)
		w.submitTo(0, 1, 2000)
		for mails := 2; mails < 20; mails++ {
			w.play(7 * time.Second)
			require.Equal(t, slots-kept, w.lane(0).Running)
			require.Equal(t, kept, w.lane(0).AvoidedSlots, "the pool grows for the jobs that these slots would run")
			if kept > 0 {
				w.submitTo(1, mails, 1)
				w.play(50 * time.Millisecond)
				require.EqualValues(t, mails, w.lane(1).Confirmed)
				waiting := w.p.Describe(w.p.Job("1999"))
				require.Equal(t, [2]any{job.SlotsKept, "lane1"}, [2]any{waiting.Detail, waiting.KeptFor})
			}
		}
		if slots == 10 {
			w.play(keptFor + time.Second)
			require.Equal(t, slots, w.lane(0).Running, "no mail has come for long")
		}
	}
}

func TestNoSlotIsKeptFromShortJobsOrBetweenTwoBacklogs(t *testing.T) {
	w := newImportRig(t, 20)
	w.submitTo(0, 0, 1)
	w.play(time.Second)
	w.submitTo(1, 0, 10_000)
	w.play(time.Second)
	require.Zero(t, w.p.lanes.all[1].set.crew.free)

	w = newImportRig(t, 20)
	w.handler = func(int, int) (time.Duration, bool) { return 25 * time.Second, false }
	w.submitTo(0, 0, 1000)
	w.submitTo(1, 0, 1000)
	w.play(time.Minute)
	require.Equal(t, [2]int{10, 10}, [2]int{w.lane(0).Running, w.lane(1).Running})
}

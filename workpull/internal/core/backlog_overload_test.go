package core

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// timely returns a rig with one slot that has run two jobs of four seconds with deadlines of ten. It also returns the
// later jobs in the order of their starts.
func timely(t *testing.T, options func(n int) (group string, lifetime time.Duration)) (*rig, *[]int) {
	w, started := newRig(t, stock, 1, 1), new([]int)
	w.options = func(n int) (o job.Options) {
		lifetime := 10 * time.Second
		if n >= 0 {
			o.Group, lifetime = options(n)
		}
		if lifetime > 0 {
			o.Deadline = w.p.clock.wall(w.now + lifetime).time()
		}
		return o
	}
	w.handler = func(_, n int) (time.Duration, bool) {
		*started = append(*started, n)
		return 4 * time.Second, false
	}
	w.submit(0, -1)
	w.submit(5*time.Second, -2)
	w.play(10 * time.Second)
	*started = nil
	return w, started
}

func TestAJobThatIsShortOfTimeRunsOnlyIfNoBetterOneWaits(t *testing.T) {
	for later, want := range map[bool][]int{false: {0, 1, 2}, true: {0, 1, 3}} {
		w, started := timely(t, func(int) (string, time.Duration) { return "", 10 * time.Second })
		if w.submitMany(3, 0); later {
			w.submit(7*time.Second, 3)
		}
		w.play(7 * time.Second)
		require.Equal(t, job.ShortOfTime, w.p.Describe(w.p.Job("2")).Detail)
		w.play(time.Minute)
		require.Equal(t, want, *started)
	}
}

func TestARunThatItsDeadlineEndsCountsTwice(t *testing.T) {
	w, _ := timely(t, func(n int) (string, time.Duration) { return "", time.Duration(n) * time.Minute })
	w.handler = func(_, n int) (time.Duration, bool) {
		return []time.Duration{50 * time.Second, 10*time.Second + time.Millisecond}[n], n == 1
	}
	w.submitMany(2, 0)
	w.play(61 * time.Second)
	require.InDelta(t, 25, w.p.onlyLane().backlog.overload.timeNeeded(w.now, time.Minute).Seconds(), 0.1)
}

func TestTheSnapshotHasTheSlotsThatDeadlinesNeed(t *testing.T) {
	w, _ := timely(t, func(n int) (string, time.Duration) { return "", time.Duration(n%2) * 10 * time.Second })
	w.submitMany(24, 0)
	w.play(time.Second)
	require.Equal(t, 10, w.p.Snapshot(w.now).DeadlineSlots, "twelve jobs of four seconds wait, and should take five")
	w.play(10 * time.Second)
	require.Zero(t, w.p.Snapshot(w.now).DeadlineSlots)
}

func TestTheSnapshotHasTheMostUrgentJobs(t *testing.T) {
	w := newRig(t, stock, 1, 1)
	w.handler = func(int, int) (time.Duration, bool) { return time.Hour, false }
	w.options = func(n int) (o job.Options) {
		if lifetime := []time.Duration{0, 20 * time.Second, 0, 30 * time.Second, time.Minute}[n]; lifetime > 0 {
			o.Deadline = w.p.clock.wall(w.now + lifetime).time()
		}
		return o
	}
	w.submitMany(5, 0)
	w.play(time.Second)
	s := w.p.Snapshot(w.now)
	require.Equal(t, 1, s.Buffered)
	require.Equal(t, 2, s.Urgent, "one is buffered and one waits")
	require.InDelta(t, 17.2, s.UrgentLifetime.Seconds(), 0.1)
}

func TestAGroupGivesItsTurnToNoJobWithoutADeadline(t *testing.T) {
	w, started := timely(t, func(n int) (string, time.Duration) {
		if n == 9 {
			return "urgent", 10 * time.Second
		}
		return "bulk", 0
	})
	w.submitMany(5, 0)
	w.submit(time.Second, 9)
	w.play(time.Minute)
	require.True(t, slices.Contains(*started, 9), *started)
}

func TestAJobWithADeadlineKeepsItsPlaceThroughItsRetries(t *testing.T) {
	w := newRig(t, stock, 1, 1)
	w.options = func(n int) (o job.Options) {
		if n == 0 {
			o.Deadline = w.p.clock.wall(w.now + 20*time.Second).time()
		}
		return o
	}
	runs := 0
	w.handler = func(_, n int) (time.Duration, bool) {
		if n == 0 {
			runs++
		}
		return time.Second, n == 0 && runs < 3
	}
	w.submitMany(31, 0)
	w.play(time.Minute)
	w.want(31, 0)
}

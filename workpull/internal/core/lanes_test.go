package core

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	table "github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
)

// perLane separates the jobs' numbers: job n has the kind n/perLane, and lane i takes the kind i.
const perLane = 1_000_000

// newLaneRig returns a rig with one pod, whose lanes have the given settings.
func newLaneRig(t *testing.T, cfg ProducerConfig, slots int, lanes ...table.Lane) *rig {
	for i := range lanes {
		lanes[i].Name, lanes[i].Kinds = "lane"+strconv.Itoa(i), []string{strconv.Itoa(i)}
	}
	var err error
	cfg.Lanes, err = table.New(table.Config{Lanes: lanes})
	require.NoError(t, err)
	cfg.StoreAhead, cfg.Credits, cfg.Packed = 1_000_000, 64, true
	w := newRig(t, cfg, 1, slots)
	w.options = func(n int) job.Options { return job.Options{Kind: strconv.Itoa(n / perLane)} }
	return w
}

func (w *rig) submitTo(lane, first, jobs int) {
	for n := first; n < first+jobs; n++ {
		w.backlog = append(w.backlog, lane*perLane+n)
	}
	w.offer()
}

func (w *rig) lane(i int) *report.Lane { return &w.p.Snapshot(w.now).Lanes[i] }

func TestLongJobsOfOneLaneLeaveAShareOfTheSlotsToAnother(t *testing.T) {
	w := newLaneRig(t, ProducerConfig{}, 8, table.Lane{}, table.Lane{})
	w.handler = func(_, n int) (time.Duration, bool) {
		return []time.Duration{10 * time.Second, time.Millisecond}[n/perLane], false
	}
	w.submitTo(1, 0, 2000) // the workers learn to buffer many jobs
	w.play(time.Second)
	w.submitTo(0, 0, 5000)
	w.play(5 * time.Second)
	require.Equal(t, [2]int{8, 0}, [2]int{w.lane(0).Running, w.lane(0).Buffered}, "alone, a lane has every slot, and long jobs are not buffered")

	w.submitTo(1, 2000, 2000)
	w.play(6 * time.Second)
	require.EqualValues(t, 4000, w.lane(1).Confirmed, "the short jobs wait only for the running ones")
	require.Equal(t, 8, w.lane(0).Running)
}

func TestLanesTakeTurnsAtTheSlotThatLongJobsLeave(t *testing.T) {
	w := newLaneRig(t, ProducerConfig{}, 8, table.Lane{}, table.Lane{}, table.Lane{})
	w.handler = func(_, n int) (time.Duration, bool) {
		if n < 7 {
			return time.Hour, false
		}
		return time.Second, false
	}
	w.submitTo(0, 0, 100)
	w.play(time.Second / 2)
	w.submitTo(1, 0, 100)
	w.submitTo(2, 0, 100)
	w.play(21 * time.Second)
	require.InDelta(t, 10, w.lane(1).Confirmed, 1)
	require.InDelta(t, 10, w.lane(2).Confirmed, 1)
}

func TestShortJobsOfManyLanesAreStillBuffered(t *testing.T) {
	const jobs = 20_000
	took := func(lanes int) time.Duration {
		w := newLaneRig(t, ProducerConfig{}, 8, make([]table.Lane, lanes)...)
		w.handler = func(int, int) (time.Duration, bool) { return 0, false }
		for n := range jobs {
			w.submitTo(n%lanes, n, 1)
		}
		began := w.now
		for w.p.Totals().Confirmed < jobs {
			w.play(5 * time.Millisecond)
		}
		return w.now - began
	}
	require.Less(t, took(100), took(1)*11/10)
}

func TestALimitedLaneOccupiesNoSlotWhileItWaits(t *testing.T) {
	w := newLaneRig(t, ProducerConfig{}, 4,
		table.Lane{RateLimit: table.RateLimit{Jobs: 2, Interval: job.Duration(time.Second)}}, table.Lane{Concurrency: 1}, table.Lane{Paused: true}, table.Lane{})
	w.handler = func(_, n int) (time.Duration, bool) {
		return []time.Duration{0, time.Hour, 0, 100 * time.Millisecond}[n/perLane], false
	}
	for lane := range 4 {
		w.submitTo(lane, 0, 1000)
	}
	w.play(10 * time.Second)
	require.InDelta(t, 19, w.lane(0).Confirmed, 2)
	require.Equal(t, [2]int{1, 999}, [2]int{w.lane(1).InFlight, w.lane(1).Blocked})
	require.InDelta(t, 300, w.lane(3).Confirmed, 10, "it has the other three slots")
	for lane, want := range []job.Detail{job.RateLimited, job.LaneFull, job.LanePaused, ""} {
		require.Equal(t, want, w.p.Describe(w.p.Job(strconv.Itoa(lane*perLane+999))).Detail)
	}
}

func TestLanesWithoutTheirOwnRateLimitShareTheProducers(t *testing.T) {
	w := newLaneRig(t, ProducerConfig{RateLimit: RateLimit{Jobs: 1, Interval: time.Second}}, 4, table.Lane{}, table.Lane{}, table.Lane{})
	w.handler = func(int, int) (time.Duration, bool) { return 0, false }
	for lane := range 3 {
		w.submitTo(lane, 0, 100)
	}
	w.play(30 * time.Second)
	require.LessOrEqual(t, w.p.Totals().Confirmed, uint64(30))
	for lane := range 3 {
		require.InDelta(t, 10, w.lane(lane).Confirmed, 1)
	}
}

func TestAnOutageOfOneLaneTripsOnlyItsBreaker(t *testing.T) {
	w := newLaneRig(t, ProducerConfig{MaxAttempts: 25, Breaker: Breaker{Jobs: 10}}, 4, table.Lane{MaxAttempts: 6, JobTimeout: job.Duration(time.Minute)}, table.Lane{})
	w.handler = func(_, n int) (time.Duration, bool) { return time.Millisecond, n < perLane }
	for n := range 75 {
		w.submitTo(0, n, 1)
		w.submitTo(1, n, 1)
		w.play(time.Second)
	}
	require.Equal(t, [2]bool{true, false}, [2]bool{w.lane(0).BreakerTripped, w.lane(1).BreakerTripped})
	require.Less(t, w.lane(0).Dead, 10, "without its breaker, 44 jobs would be dead")
	require.EqualValues(t, 75, w.lane(1).Confirmed)
	require.Equal(t, time.Minute, w.p.cfgOf(w.p.Job("74")).JobTimeout)
	w.play(time.Hour)
	require.Equal(t, 6, w.p.Describe(w.p.Job("74")).Attempt)
}

func TestKindsBeyondTheLimitAreCountedTogether(t *testing.T) {
	w := newRig(t, ProducerConfig{StoreAhead: 10_000, Credits: 64}, 0, 1)
	w.options = func(n int) job.Options { return job.Options{Kind: strconv.Itoa(n)} }
	w.submitTo(0, 0, job.MaxKinds+5)
	w.play(time.Second)
	kinds := w.lane(0).Kinds
	require.Len(t, kinds, job.MaxKinds+1)
	require.Equal(t, job.KindStatus{Kind: job.OtherKinds, Counts: job.Counts{Waiting: 5}, Accepted: 5}, kinds[0])

	last := &job.Filter{Kind: strconv.Itoa(job.MaxKinds + 4)}
	_, known := w.p.CountByKind(last)
	require.False(t, known)
	found, _ := w.p.List(Span{After: job.MaxKinds, Last: w.p.All().Last}, last, 10)
	require.Len(t, found, 1)
}

// A group that is short of time gave its turn away although no worker was free, and the order stayed so after its job had expired.
func TestATurnIsPassedOnOnlyAtADispatch(t *testing.T) {
	s := newShelf()
	soon, late := time.Unix(1, 0), time.Unix(3, 0)
	short := s.put(job.Options{Group: "a", Deadline: soon}, false)
	s.put(job.Options{Group: "b"}, false)
	heir := s.put(job.Options{Group: "c", Deadline: late}, false)
	s.deadlines.watch(short)
	short.storedOrRunAt = 1
	now := 900 * time.Millisecond
	s.overload.completed(now, wallClock(0).lifetime(short), 500*time.Millisecond)
	_, next := s.candidates(now, 0, normalLine)
	require.Same(t, heir, next)

	s.remove(short)
	s.finish(short)
	require.Equal(t, []string{"2", "3"}, s.drain())
}

func TestALaneWhoseJobsCrashSharedWorkersRestsUntilOneSucceeds(t *testing.T) {
	for _, shared := range []bool{true, false} {
		w, crashes, mended := newLaneRig(t, ProducerConfig{}, 1, table.Lane{}, table.Lane{}), 0, false
		w.silent, w.handler = true, func(_, n int) (time.Duration, bool) {
			if n >= perLane || mended {
				return 100 * time.Millisecond, false
			}
			crashes++
			return 100 * time.Millisecond, true
		}
		if shared {
			w.submitTo(1, 0, 1)
		}
		w.submitTo(0, 0, 100)
		w.play(10 * time.Second)
		before := crashes
		w.play(5 * time.Minute)
		if !shared {
			require.Greater(t, crashes-before, 100, "no other lane needs the worker")
			continue
		}
		require.InDelta(t, 10, crashes-before, 1)
		require.Equal(t, job.LaneResting, w.p.Describe(w.p.Job("99")).Detail)
		require.Equal(t, w.lane(0).Waiting-1, w.lane(0).Blocked, "the lane asks for one slot")

		mended = true
		w.play(2*crashRest + 15*time.Second)
		require.EqualValues(t, 100, w.lane(0).Confirmed)
		require.False(t, w.lane(0).Resting)
	}
}

func TestEachLaneCountsSomeKindsBeyondTheLimit(t *testing.T) {
	w := newLaneRig(t, ProducerConfig{}, 1, table.Lane{})
	w.handler = func(int, int) (time.Duration, bool) { return 0, false }
	for kind := range job.MaxKinds + 5 {
		w.submitTo(1+kind, 0, 1)
	}
	w.submitTo(0, 0, 1)
	w.play(time.Minute)
	require.Len(t, w.lane(1).Kinds, job.MaxKinds+1)
	require.Equal(t, "0", w.lane(0).Kinds[0].Kind)
}

package core

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// throttled is a rig that records the starts of its jobs.
type throttled struct {
	*rig
	started []int
	times   []time.Duration
}

func newThrottled(t *testing.T, cfg ProducerConfig, pods, slots int, takes time.Duration) *throttled {
	cfg.StoreAhead, cfg.Credits, cfg.Packed = 200_000, 64, true
	w := &throttled{rig: newRig(t, cfg, pods, slots)}
	w.handler = func(_, n int) (time.Duration, bool) {
		w.started, w.times = append(w.started, n), append(w.times, w.now)
		return takes + takes*time.Duration(n%7)/10, false
	}
	return w
}

func (w *rig) submitAll(jobs int) {
	for n := range jobs {
		w.backlog = append(w.backlog, n)
	}
	w.offer()
}

func (w *rig) limit(rate RateLimit, groupConcurrency int) {
	c := &w.p.cfg
	w.p.Tune(w.now, Tuning{
		RetryInterval: c.RetryInterval, StoreAhead: c.StoreAhead, FirstBackoff: c.FirstBackoff, LastBackoff: c.LastBackoff,
		RateLimit: rate, GroupConcurrency: groupConcurrency,
	})
	w.settleProducer()
}

// negativeIn gives the jobs with negative numbers one group, and the others another.
func negativeIn(group, others string) func(n int) job.Options {
	return func(n int) job.Options {
		if n < 0 {
			return job.Options{Group: group}
		}
		return job.Options{Group: others}
	}
}

func TestJobOfAnotherGroupStartsWithinTwoDispatches(t *testing.T) {
	for _, c := range []struct {
		large, small string
		jobs         int
	}{{"a", "b", 100_000}, {"", "b", 1000}, {"a", "", 1000}} {
		w := newThrottled(t, ProducerConfig{}, 5, 10, time.Second)
		w.options = negativeIn(c.small, c.large)
		w.submitAll(c.jobs)
		w.play(5050 * time.Millisecond)
		before := len(w.started)
		w.submit(0, -1)
		w.play(time.Second)
		require.Contains(t, w.started[before:before+2], -1, c)
	}
}

func TestGroupsTakeTurnsWithinEachPriority(t *testing.T) {
	const submitted = "xaaaabb--cAAB" // capitals are high
	w := newThrottled(t, ProducerConfig{}, 1, 1, time.Second)
	w.options = func(n int) job.Options {
		letter := strings.Trim(submitted[n:n+1], "-")
		if group := strings.ToLower(letter); group != letter {
			return job.Options{Group: group, Priority: job.High}
		}
		return job.Options{Group: letter}
	}
	w.submitAll(len(submitted))
	w.play(time.Minute)
	var order []byte
	for _, n := range w.started {
		order = append(order, submitted[n])
	}
	require.Equal(t, "x"+"ABA"+"ab-c"+"ab-"+"aa", string(order))
	require.Zero(t, w.p.Snapshot(w.now).Groups)
}

func TestASourceHasEverySecondTurnBesideAnotherSourcesGroups(t *testing.T) {
	for _, group := range []string{"", "own", "7"} { // the other source has the group 7 too
		w := newThrottled(t, ProducerConfig{}, 1, 1, time.Second)
		w.options = func(n int) job.Options {
			if n < 600 {
				return job.Options{Source: "bulk", Group: strconv.Itoa(n % 300)}
			}
			return job.Options{Source: "urgent", Group: group}
		}
		w.submitAll(603)
		w.play(10 * time.Second)
		require.Subset(t, w.started[:7], []int{600, 601, 602}, group)
	}
}

func TestSourcesShareThePlacesOfAGroup(t *testing.T) {
	for _, slots := range []int{1, 20} {
		w := newThrottled(t, ProducerConfig{GroupConcurrency: 1}, 1, slots, time.Second)
		w.options = func(n int) job.Options {
			if n < 200 {
				return job.Options{Source: "many", Group: strconv.Itoa(n % 5)}
			}
			return job.Options{Source: "one", Group: "0"}
		}
		w.submitAll(300)
		w.play(35 * time.Second)
		require.Subset(t, w.started, []int{5, 10, 15, 200, 201, 202}, slots)
	}
}

func TestAGroupWithCountlessSourcesKeepsFewLists(t *testing.T) {
	w := newThrottled(t, ProducerConfig{GroupConcurrency: 1}, 1, 1, time.Second)
	w.options = func(n int) job.Options { return job.Options{Source: strconv.Itoa(n), Group: "acme"} }
	w.submitAll(50)
	w.play(time.Second)
	require.Len(t, w.p.onlyLane().backlog.groups.byName["acme"].lists, sourcesPerGroup+1)
	w.play(2 * time.Minute)
	require.Len(t, w.started, 50)
}

func TestGroupHasItsTurnAmongRetriesThatWaitForAnotherPod(t *testing.T) {
	w, healthy := newThrottled(t, ProducerConfig{}, 2, 8, 0), []int{}
	w.options = negativeIn("b", "a")
	w.handler = func(pod, n int) (time.Duration, bool) {
		if pod == 0 {
			return time.Millisecond, true
		}
		healthy = append(healthy, n)
		return time.Second, false
	}
	w.submitAll(600)
	for n := -1; n > -9; n-- { // the failing pod is paused for some of them
		w.play(5 * time.Second)
		require.Greater(t, w.p.onlyLane().backlog.retries.length(), 50)
		w.submit(0, n)
		w.play(3 * time.Second) // one backoff, and the end of a running job
		require.Contains(t, healthy, n)
	}
}

func TestGroupConcurrencyChangesWhileJobsRun(t *testing.T) {
	w := newThrottled(t, ProducerConfig{GroupConcurrency: 3}, 5, 10, time.Second)
	w.options = func(n int) job.Options { return job.Options{Group: strconv.Itoa(n % 2)} }
	w.submitAll(1000)
	w.play(500 * time.Millisecond)
	s := w.p.Snapshot(w.now)
	require.Equal(t, []int{6, 994, 2, 994}, []int{s.Running, s.Blocked, s.FullGroups, int(s.ArrivedBlocked)})
	require.False(t, w.p.Pulse().Waiting)
	require.Equal(t, job.GroupFull, w.p.Describe(w.p.Job("999")).Detail)
	for _, c := range []struct{ limit, running int }{{10, 20}, {1, 2}, {0, 50}, {4, 8}} {
		w.limit(RateLimit{}, c.limit)
		w.play(2 * time.Second)
		require.Equal(t, c.running, w.p.Snapshot(w.now).InFlight)
	}
}

func TestJobsWithoutAGroupAreBufferedAndHaveNoLimit(t *testing.T) {
	w := newThrottled(t, ProducerConfig{GroupConcurrency: 1}, 1, 10, time.Second)
	w.submitAll(100)
	w.play(500 * time.Millisecond)
	s := w.p.Snapshot(w.now)
	require.Equal(t, []int{10, 10, 0}, []int{s.Running, s.Buffered, s.Blocked})
}

func TestNoIntervalExceedsTheRateLimitOverFiftyWorkers(t *testing.T) {
	for _, takes := range []time.Duration{0, 20 * time.Millisecond, 350 * time.Millisecond} {
		w := newThrottled(t, ProducerConfig{RateLimit: RateLimit{Jobs: 100, Interval: time.Second}}, 5, 10, takes)
		w.submitAll(4000)
		w.play(30 * time.Second)
		require.InDelta(t, 3000, len(w.times), 30)
		for i, at := range w.times[100:] {
			require.GreaterOrEqual(t, at-w.times[i], time.Second)
		}
	}
}

func TestRateLimitKeepsPrioritiesAndTurns(t *testing.T) {
	w := newThrottled(t, ProducerConfig{RateLimit: RateLimit{Jobs: 1, Interval: time.Minute}}, 5, 10, time.Second)
	w.options = func(n int) job.Options { return map[int]job.Options{-1: {Group: "b"}, -2: {Priority: job.High}}[n] }
	w.submitAll(100)
	w.submit(time.Second, -1)
	w.submit(2*time.Second, -2)
	w.play(200 * time.Second)
	require.Equal(t, []int{0, -2, 1, -1}, w.started)
	require.Equal(t, 40*time.Second, w.p.Snapshot(w.now).RateWait.Round(time.Second))
	require.Equal(t, job.RateLimited, w.p.Describe(w.p.Job("99")).Detail)
}

func TestRateLimitChangesWhileJobsRun(t *testing.T) {
	w := newThrottled(t, ProducerConfig{}, 5, 10, time.Second)
	w.submitAll(200)
	w.play(500 * time.Millisecond)
	for _, c := range []struct {
		limit  RateLimit
		starts int
	}{{RateLimit{Jobs: 10, Interval: time.Hour}, 10}, {RateLimit{Jobs: 15, Interval: time.Hour}, 5}, {RateLimit{Jobs: 1, Interval: time.Hour}, 0}, {RateLimit{}, 135}} {
		w.started = nil
		w.limit(c.limit, 0)
		w.play(time.Minute)
		require.Len(t, w.started, c.starts, c.limit)
	}
}

// usePages gives the controller a queue that returns payloads, and memory for eight pages of a number of jobs.
func (w *throttled) usePages(jobs int) {
	w.p.cfg.Complete, w.p.held.payloads.cached, w.p.Budget.Payloads = true, true, 8*jobs*(payloadOverhead+1)
}

func TestPayloadsOfManyGroupsAreFetchedInPagesAndBounded(t *testing.T) {
	const jobs, page = 6000, 16
	for _, groups := range []int{1, 5, 3000} {
		w := newThrottled(t, ProducerConfig{GroupConcurrency: 1}, 1, 4, time.Millisecond)
		w.usePages(page)
		w.options = func(n int) job.Options {
			return job.Options{Group: strconv.Itoa(n % groups), Priority: highIfNegative(n - jobs/2)}
		}
		w.submitAll(jobs)
		for range 40 {
			w.play(250 * time.Millisecond)
			require.LessOrEqual(t, w.p.PayloadBytes(), 8*page, groups)
		}
		require.Len(t, slices.Compact(slices.Sorted(slices.Values(w.started))), jobs)
		require.Less(t, int(w.p.storage.lastNumber), jobs/2, "fetches for %d groups", groups)
	}
}

func TestFullGroupsLeaveThePagesToJobsWithoutAGroup(t *testing.T) {
	w := newThrottled(t, ProducerConfig{GroupConcurrency: 1}, 10, 10, 0)
	w.usePages(64)
	w.options = func(n int) job.Options { return negativeIn(strconv.Itoa(n%70), "")(n) }
	w.handler = func(_, n int) (time.Duration, bool) { return max(time.Millisecond, -time.Duration(n)*time.Hour), false }
	for n := range 140 {
		w.submit(0, -1-n)
	}
	w.play(time.Second)
	w.submitAll(5000)
	w.play(time.Second)
	require.EqualValues(t, 5000, w.p.Totals().Confirmed)
}

func TestLowJobOfAFullGroupHasItsTurnBesideOtherJobs(t *testing.T) {
	w := newThrottled(t, ProducerConfig{GroupConcurrency: 1}, 2, 10, time.Second)
	w.options = func(n int) job.Options {
		return [...]job.Options{{Group: "a"}, {Group: "a", Priority: job.Low}, {}}[n/100]
	}
	w.submitAll(101)
	for n := range 20 {
		w.submit(time.Duration(n)*time.Second, 200+n)
	}
	w.play(20 * time.Second)
	require.Contains(t, w.started, 100)
}

func TestOnlyTheSuccessorOfAnotherControllerPauses(t *testing.T) {
	p, err := NewProducer(ProducerConfig{Name: "jobs", Actor: self, RetryInterval: time.Second, Durable: true})
	require.NoError(t, err)
	p.Start(0, 1, &LoadedQueue{Epoch: 2})
	p.Tune(time.Second, Tuning{RetryInterval: time.Second, RateLimit: RateLimit{Jobs: 5, Interval: time.Minute}})
	require.Equal(t, 59*time.Second, p.onlyLane().rate.untilRoom(time.Second), "the limit came after the start")
	p.Start(time.Hour, 2, &LoadedQueue{Epoch: 3})
	require.Zero(t, p.onlyLane().rate.untilRoom(time.Hour))
}

func TestOneSickPodDoesNotUseUpALimit(t *testing.T) {
	rate, group := ProducerConfig{RateLimit: RateLimit{Jobs: 5, Interval: time.Second}}, ProducerConfig{GroupConcurrency: 1}
	for _, c := range []struct {
		cfg     ProducerConfig
		sickPod string
	}{{rate, "snoozes"}, {group, "snoozes"}, {rate, "fails"}, {group, "fails"}, {rate, "is frozen"}} {
		w := newThrottled(t, c.cfg, 3, 32, 0)
		w.options, w.snoozes = negativeIn("", "a"), c.sickPod == "snoozes"
		w.frozen = func(pod int) bool { return pod == 0 && c.sickPod == "is frozen" }
		w.handler = func(pod, _ int) (time.Duration, bool) { return 200 * time.Millisecond, pod == 0 }
		w.submitAll(1000)
		w.play(500 * time.Millisecond)
		require.Equal(t, c.sickPod == "fails" || c.sickPod == "snoozes" && c.cfg.RateLimit == rate.RateLimit, w.p.onlyLane().declinedInARow > 0, c)
		w.play(10 * time.Second)
		require.Greater(t, int(w.p.Totals().Confirmed), 30, c)
	}
}

func TestIsolatedJobsKeepToTheRateLimit(t *testing.T) {
	w := newThrottled(t, ProducerConfig{RateLimit: RateLimit{Jobs: 1, Interval: time.Minute}}, 3, 1, time.Second)
	w.play(2 * time.Minute)
	for n := range 3 {
		w.p.storage.cursor++
		j := &Job{ID: strconv.Itoa(n), StoreSequence: w.p.storage.cursor, Attempt: 1, payload: &resident{}, isolated: true}
		w.p.held.add(j)
		w.p.enqueue(w.now, j)
	}
	w.play(3 * time.Minute)
	require.Len(t, w.times, 3)
	require.GreaterOrEqual(t, w.times[1]-w.times[0], time.Minute)
	require.GreaterOrEqual(t, w.times[2]-w.times[1], time.Minute)
}

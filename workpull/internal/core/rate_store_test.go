package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const day = 24 * time.Hour

// quota runs the starts of a controller against a queue that stores each write at once.
type quota struct {
	rateLimiter
	now    time.Duration
	limit  RateLimit
	queue  StoredStarts
	writes int
}

func newQuota(limit RateLimit) *quota {
	q := &quota{limit: limit}
	q.kill()
	return q
}

// kill continues with a new controller.
func (q *quota) kill() {
	q.rateLimiter = rateLimiter{}
	q.takeOver(q.now, q.limit, &q.queue, q.queue.Epoch+1, 0)
}

func (q *quota) pass(d time.Duration) {
	if q.now += d; q.unsaved(q.now, q.limit) {
		q.queue.Tallies, q.reservation.granted = q.save(q.now, 0, q.limit), true
		q.writes++
	}
}

// start offers n jobs with a pause after each, and returns how many start.
func (q *quota) start(n int, pause time.Duration) (started int) {
	for range n {
		if q.roomAt(q.now, q.limit) <= q.now {
			for !q.reserved(q.now, q.limit) {
				q.pass(0)
			}
			q.times = append(q.times, q.now)
			q.reservation.used++
			started++
		}
		q.pass(pause)
	}
	return started
}

func TestAKillWastesAtMostOneReservation(t *testing.T) {
	for jobs, wasted := range map[int]int{3: 0, 20: 0, 5_000: 4, 1_000_000: 999} {
		q := newQuota(RateLimit{Jobs: jobs, Interval: day})
		first := q.start(jobs/2+1, 0)
		q.kill()
		require.Equal(t, jobs-wasted, first+q.start(jobs, 0), jobs)
		require.LessOrEqual(t, q.writes, reservationsPerLimit+1)
		q.kill()
		q.pass(day - 1)
		require.Zero(t, q.start(1, 0))
		q.pass(time.Minute)
		require.Equal(t, min(jobs, 1000), q.start(min(jobs, 1000), 0))
	}
}

func TestAReservationHoldsOnlyWhenItIsStored(t *testing.T) {
	q := newQuota(RateLimit{Jobs: 3, Interval: day})
	require.False(t, q.reserved(0, q.limit))
	q.save(0, 0, q.limit)
	require.False(t, q.reserved(0, q.limit))
	q.reservation.granted = true
	require.True(t, q.reserved(0, q.limit))
}

func TestAnUnusedReservationIsReturnedOnce(t *testing.T) {
	q := newQuota(RateLimit{Jobs: 10_000, Interval: day})
	q.start(1, 0)
	for range 100 {
		q.pass(time.Minute)
	}
	require.Equal(t, 2, q.writes)
	q.kill()
	require.Equal(t, 9_999, q.start(10_000, 0))
}

func TestAShortIntervalNeedsNoWriteForEach(t *testing.T) {
	q := newQuota(RateLimit{Jobs: 10, Interval: 100 * time.Millisecond})
	require.Equal(t, 6000, q.start(60_000, time.Millisecond))
	require.Equal(t, 6, q.writes)
}

func TestManyRestartsKeepTheCountSmallAndItsTimes(t *testing.T) {
	q := newQuota(RateLimit{Jobs: 1000, Interval: day})
	for range 1000 {
		require.Equal(t, 1, q.start(1, time.Minute))
		q.kill()
	}
	require.LessOrEqual(t, len(q.queue.Tallies), talliesPerInterval)
	require.LessOrEqual(t, q.roomAt(q.now, q.limit), day+day/talliesPerInterval)
}

func TestTheStoredCountFollowsAChangedLimit(t *testing.T) {
	q := newQuota(RateLimit{Jobs: 1000, Interval: time.Second})
	q.start(2, 0)
	q.limit = RateLimit{Jobs: 5, Interval: day}
	q.pass(0)
	q.kill()
	require.Equal(t, 3, q.start(10, 0), "the starts of this session count under the new limit")

	q = newQuota(RateLimit{Jobs: 1000, Interval: time.Second})
	q.start(1, 0)
	q.limit = RateLimit{Jobs: 5, Interval: day}
	q.kill()
	q.pass(time.Second)
	require.Equal(t, 5, q.start(10, 0), "the reservation for a second does not last for a day")

	q.limit = RateLimit{Jobs: 5, Interval: time.Second}
	q.kill()
	q.pass(time.Minute)
	require.Equal(t, 1, q.start(1, time.Minute))
	q.limit = RateLimit{Jobs: 6, Interval: day}
	q.kill()
	require.Equal(t, 1, q.start(10, 0), "a process that had an outdated limit has kept the count")
}

func TestOnlyAnIncompleteCountCausesAPause(t *testing.T) {
	for counted, pause := range map[uint64]time.Duration{6: 0, 5: time.Minute, 0: time.Minute} {
		p, err := NewProducer(ProducerConfig{Name: "jobs", Actor: self, RetryInterval: time.Second, Durable: true, RateLimit: RateLimit{Jobs: 5, Interval: day}})
		require.NoError(t, err)
		p.Start(0, 1, &LoadedQueue{Epoch: 7, State: QueueState{Starts: &StoredStarts{Epoch: counted}}})
		require.Equal(t, pause, p.onlyLane().rate.untilRoom(0))
	}
}

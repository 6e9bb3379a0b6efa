package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestEachTotalIsReportedUnderItsName(t *testing.T) {
	var all totals
	for c := range counters {
		for range c + 1 {
			all.count(c)
		}
	}
	for range 12 {
		all.countWork(time.Second)
	}

	var s Snapshot
	all.describe(&s)
	require.Equal(t, Snapshot{
		Accepted: 1, Arrived: 2, ArrivedBlocked: 3, Adopted: 4, Recalled: 5, Requeued: 6, Rejected: 7, Snoozed: 8,
		Confirmed: 9, Canceled: 10, Expired: 11, DiscardedResults: 12, Timed: 12, Worked: 12 * time.Second,
	}, s)
	require.Equal(t, Totals{
		Session: 99, Accepted: 1, Arrived: 2, ArrivedBlocked: 3, Adopted: 4, Recalled: 5, Requeued: 6, Rejected: 7,
		Confirmed: 9, Timed: 12, Worked: 12 * time.Second,
	}, all.report(99))
}

func TestAFinishedJobCountsOnce(t *testing.T) {
	for name, c := range map[string]struct {
		job     Job
		expired bool
		want    Snapshot
	}{
		"confirmed":        {want: Snapshot{Confirmed: 1}},
		"canceled":         {job: Job{canceled: true, dropped: true}, want: Snapshot{Canceled: 1}},
		"expired":          {job: Job{canceled: true, dropped: true}, expired: true, want: Snapshot{Expired: 1}},
		"dead and dropped": {job: Job{dropped: true}, want: Snapshot{Canceled: 1}},
	} {
		var all totals
		var s Snapshot
		all.countFinished(&c.job, c.expired)
		all.describe(&s)
		require.Equal(t, c.want, s, name)
	}
}

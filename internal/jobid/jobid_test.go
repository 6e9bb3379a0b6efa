package jobid_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/jobid"
)

func TestLaterIDsSortAfterEarlierOnes(t *testing.T) {
	now, last := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), ""
	for step := 17 * time.Microsecond; now.Year() < 2150; step += step / 8 {
		id := jobid.New(now)
		require.Regexp(t, "^[A-Z2-7]{26}$", id)
		require.Less(t, last, id)
		now, last = now.Add(step), id
	}
}

func TestIDsDifferWhenTheClockStandsStill(t *testing.T) {
	for _, now := range []time.Time{{}, time.Unix(1_800_000_000, 0)} {
		seen := map[string]bool{}
		for range 10_000 {
			seen[jobid.New(now)] = true
		}
		require.Len(t, seen, 10_000)
	}
}

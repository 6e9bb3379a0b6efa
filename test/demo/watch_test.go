package main

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/runtime/producer"
	"github.com/workpull/operator/test/demo/timeline"
)

// replay returns a watcher that sees the observations in turn, and the last one for ever.
func replay(observations ...observation) *watcher {
	next := -1
	return &watcher{out: &report{to: io.Discard}, observe: func(context.Context) (observation, error) {
		next++
		return observations[min(next, len(observations)-1)], nil
	}}
}

func TestSampleCountsEachPodOnce(t *testing.T) {
	o := observation{
		producer: producer.Status{Waiting: 10, Delayed: 1, InFlight: 2, Running: 1, Workers: []producer.WorkerStatus{
			{Pod: "a", InFlight: 2}, {Pod: "a"}, {Pod: "b"},
		}},
		pool: pool{desired: 4, limitedBy: "Jobs", decision: "Why.", workers: make([]worker, 3)},
	}
	require.Equal(t, timeline.Sample{Waiting: 12, Running: 1, Desired: 4, Existing: 3, Busy: 1, Idle: 1, LimitedBy: "Jobs", Decision: "Why."}, o.sample())
}

func TestAWorkerBeforeTheFirstJobFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		require.NoError(t, replay(observation{}).holdZero(t.Context(), time.Second))
		w := replay(observation{}, observation{pool: pool{workers: make([]worker, 1)}}, observation{})
		require.ErrorContains(t, w.holdZero(t.Context(), time.Second), "not at zero before the first job")
	})
}

func TestALongSecondRunCountsOnlyItsOwnJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var observations []observation
		for i := range uint64(1001) {
			observations = append(observations, observation{producer: producer.Status{Confirmed: 500 + i}})
		}
		w := replay(observations...)
		require.NoError(t, w.until(t.Context(), "the jobs", func(s timeline.Sample) bool { return s.Confirmed == 1000 }))
		require.Len(t, w.timeline.Samples, len(observations))
		require.Greater(t, w.timeline.Duration(), stallTimeout)
	})
}

func TestAWatchFailsInsteadOfHanging(t *testing.T) {
	onePod := observation{pool: pool{workers: make([]worker, 1)}}
	for want, w := range map[string]*watcher{
		"no progress for 2m0s":     replay(onePod),
		"the producer restarted":   replay(onePod, observation{producer: producer.Status{Since: time.Now()}}),
		"the producer lost 2 jobs": replay(onePod, observation{producer: producer.Status{Lost: 2}}),
		"the example has stopped":  {observe: func(context.Context) (observation, error) { return observation{}, errGone }},
		"no answer":                {observe: func(context.Context) (observation, error) { return observation{}, errors.New("no answer") }},
	} {
		synctest.Test(t, func(t *testing.T) {
			require.ErrorContains(t, w.until(t.Context(), "zero", timeline.Sample.AtZero), want)
		})
	}
}

package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const testLease = 15 * time.Second

func TestOnlyARequestEndsTheSuspensionAfterAFailedSend(t *testing.T) {
	var r reachability
	r.failSend(0)
	r.hear(time.Second)
	require.True(t, r.suspended)
	r.answered()
	r.hear(2 * time.Second)
	require.False(t, r.suspended)
}

func TestAWorkerThatHearsNothingLosesItsLeaseUnlessASendArrives(t *testing.T) {
	for arrives, lasts := range map[bool]bool{false: false, true: true} {
		var r reachability
		if r.failSend(0); arrives {
			r.arrive()
		}
		now := time.Duration(0)
		for ; now <= 2*testLease+time.Second; now += time.Second {
			require.False(t, r.expired(now, testLease), now)
			r.hear(now)
			r.tick(now, testLease)
		}
		require.Equal(t, lasts, !r.expired(now, testLease))
	}
}

func TestWhatTheResultOfAProbeMeans(t *testing.T) {
	podEnds := func(r *reachability) { r.endPod(); r.doubt() }
	for name, c := range map[string]struct {
		during func(*reachability)
		result ProbeResult
		gone   Reason
		again  bool
	}{
		"gone":                                 {during: func(*reachability) {}, result: Gone, gone: ReasonGone},
		"silence":                              {during: func(*reachability) {}, result: Unknown},
		"an answer older than the news":        {during: (*reachability).doubt, result: Alive, again: true},
		"silence of an ended pod":              {during: podEnds, result: Unknown, gone: ReasonPodEnded},
		"an ended pod that was not asked":      {during: podEnds, result: Skipped, again: true},
		"an ended pod whose worker has spoken": {during: func(r *reachability) { podEnds(r); r.hear(0) }, result: Unknown},
	} {
		var r reachability
		require.True(t, r.beginProbe())
		require.False(t, r.beginProbe(), "a second probe at once")
		c.during(&r)
		gone, again := r.endProbe(c.result)
		require.Equal(t, c.gone, gone, name)
		require.Equal(t, c.again, again, name)
		require.True(t, r.beginProbe())
	}
}

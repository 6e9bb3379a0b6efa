package main

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// KEDA 2.20 had these ranks on a real cluster, with a trace like this one.
func TestKEDAsSettingsRankAsOnACluster(t *testing.T) {
	byDefault := kedaChoice(keda{poll: 30 * time.Second, sync: 15 * time.Second, stabilization: 5 * time.Minute, cooldown: 5 * time.Minute, target: 5})
	o := meansOf(mixed, slowStart, 1, 10, scaledJobChoice(10*time.Second), kedaTuned(time.Minute), kedaTuned(30*time.Second), byDefault)
	require.True(t, slices.IsSortedFunc(o, func(a, b outcome) int { return cmp.Compare(a.mean, b.mean) }), "%v", o)
	require.Less(t, max(o[0].podTime, o[2].podTime), o[1].podTime)
	require.Less(t, o[1].podTime, o[3].podTime)
	for _, each := range o {
		require.Zero(t, each.interrupted, each.setting)
	}
}

func TestJobsWaitLessThanUnderATunedKEDA(t *testing.T) {
	both := []choice{oursGrid()[0], kedaTuned(time.Minute)}
	o := meansOf(mixed, slowStart, 1, 20, both...)
	require.Less(t, o[0].mean.Seconds(), 0.85*o[1].mean.Seconds())
	require.Less(t, o[0].podTime, o[1].podTime)
	require.Less(t, 20*o[0].unused, o[0].created)

	o = meansOf(longAfterShort, slowStart, 1, 10, both...)
	require.Less(t, o[0].mean, o[1].mean)
	require.Less(t, o[0].longest, o[1].longest)
}

package site

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestStateOfAPod(t *testing.T) {
	const (
		running = `containerStatuses: [{name: worker, state: {running: {startedAt: "2026-01-01T12:00:00Z"}}}], phase: Running`
		minute  = `lastTransitionTime: "2026-01-01T12:01:00Z"`
	)
	for _, c := range []struct {
		pod          string
		state        PodState
		since, cause string
	}{
		{pod: `status: {phase: Pending}`, state: PodStarting},
		{`status: {conditions: [{type: PodScheduled, status: "False", reason: Unschedulable, message: no room}]}`, PodStarting, "", "no room"},
		{`status: {` + running + `, conditions: [{type: Ready, status: "False", lastTransitionTime: "2026-01-01T11:59:58Z"}]}`, PodStarting, "11:59:58", ""},
		{`status: {` + running + `, conditions: [{type: Ready, status: "True", ` + minute + `}]}`, PodReady, "12:01:00", ""},
		{`status: {` + running + `, conditions: [{type: Ready, status: "False", ` + minute + `}]}`, PodNotReady, "12:01:00", ""},
		{`status: {phase: Failed, message: evicted}`, PodFailing, "", "evicted"},
		{`spec: {nodeName: a}, status: {conditions: [{type: Ready, status: Unknown}]}`, PodFailing, "", "node a does not report"},
		{`metadata: {deletionTimestamp: "2026-01-01T12:10:00Z", deletionGracePeriodSeconds: 60}`, PodStopping, "12:09:00", ""},
		{`metadata: {name: w-0}, spec: {containers: [{name: worker}]}, status: {containerStatuses: [{name: worker, state: {waiting: {reason: CrashLoopBackOff}},
		  lastState: {terminated: {exitCode: 1}}}]}`, PodFailing, "", "kubectl logs w-0"},
	} {
		pod := new(corev1.Pod)
		require.NoError(t, yaml.UnmarshalStrict([]byte("{"+c.pod+"}"), pod), c.pod)
		got := podOf(pod)
		require.Equal(t, c.state, got.State, c.pod)
		require.Contains(t, got.Cause, c.cause, c.pod)
		require.Contains(t, got.Since.UTC().String(), c.since, c.pod)
	}
}

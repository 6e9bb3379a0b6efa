package elastic

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/runtime/control"
)

func TestFailuresOutliveARestartAndAreAnnouncedOnce(t *testing.T) {
	now := time.Now()
	l, announced := newListening(now), false
	l.jobsChanged = func(time.Duration) { announced = true }
	for _, step := range []struct {
		name               string
		after              time.Duration
		session, confirmed uint64
		jobs               int
		failing, announced bool
	}{
		{"first answer", time.Hour, 1, 5, 0, false, true},
		{"jobs fail", time.Second, 1, 5, 10, true, true},
		{"more fail", time.Second, 1, 5, 11, true, false},
		{"restart", time.Second, 2, 0, 0, true, true},
		{"a job succeeds", time.Second, 2, 1, 0, false, true},
		{"jobs fail again", time.Second, 2, 1, 10, true, true},
		{"second restart", time.Second, 3, 0, 0, true, true},
		{"nothing fails for a minute", time.Minute, 3, 0, 0, false, true},
	} {
		now, announced = now.Add(step.after), false
		state := report.Producer{Session: step.session, Confirmed: step.confirmed, FailingJobs: step.jobs}
		l.hear(nil, control.View{Snapshot: &control.Snapshot{Producer: state}, Heard: now})
		require.Equal(t, step.failing, l.failures.Failing, step.name)
		require.Equal(t, step.announced, announced, step.name)
	}
}

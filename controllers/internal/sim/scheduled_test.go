package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
)

// submitIn adds a job that is due after all other scheduled jobs.
func (pr *producer) submitIn(wait time.Duration) {
	pr.due = append(pr.due, time.Now().Add(wait))
	pr.w.after(wait, func() {
		pr.due = pr.due[1:]
		pr.submit(1, time.Second)
	})
}

func TestOneWorkerIsReadyWhenAScheduledJobIsDue(t *testing.T) {
	for name, c := range map[string]struct {
		start, lead time.Duration
		earlierJobs int
	}{
		"not measured": {2 * time.Second, 40 * time.Second, 0},
		"fast":         {2 * time.Second, 14 * time.Second, 1},
		"slow":         {90 * time.Second, 102 * time.Second, 1},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 10, func(w *world) {
				w.startTime = c.start
				w.addPool(mail, between(0, 5), func(spec *v1alpha1.WorkerPoolSpec) { spec.Autoscaling.IdleTimeoutSeconds = new(int32(5)) })
				w.submit(c.earlierJobs, time.Second)
				w.submitIn(10 * time.Minute)
				w.submitIn(24 * time.Hour)
				w.run(4 * time.Minute)
				require.Empty(w.t, w.workers(mail, anyPod))
				resting := w.pool(mail)
				w.run(4 * time.Minute)
				require.Same(w.t, resting, w.pool(mail), "nothing is written while the due time comes nearer")

				w.run(2*time.Minute - time.Second)
				require.Len(w.t, w.readyWorkers(), 1)
				require.Equal(w.t, "ScheduledJob", w.pool(mail).Status.LastDecision.LimitedBy)
				require.InDelta(w.t, c.lead.Seconds(), w.due[0].Sub(w.created[c.earlierJobs].at).Seconds(), 1.5)
				w.run(time.Minute)
				require.Empty(w.t, w.workers(mail, anyPod))
				require.Len(w.t, w.created, c.earlierJobs+1)
			})
		})
	}
}

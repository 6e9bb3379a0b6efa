//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/api/v1alpha1"
)

func TestOutageKillsNoJobAndAddsNoWorker(t *testing.T) {
	shareOperator(t)
	w := newWorld(t, "outage")
	w.create(w.producer("jobs"), w.pool("workers", "jobs", 0, autoscaled(8, 30), func(p *v1alpha1.WorkerPool) {
		p.Spec.Autoscaling.MinReplicas = new(int32(2))
	}))
	w.awaitSize("workers", 2)
	in, job := w.intake("jobs"), work{Sleep: "100ms"}
	stop := in.submitEvery(time.Second, "job", job)
	in.awaitDone("job-0", "job-1")

	end, began := w.beginOutage(), time.Now()
	w.awaitJobsFailing(metav1.ConditionTrue, v1alpha1.ReasonCircuitBreakerTripped, topCommand)
	t.Logf("the condition is set after %.0f s", time.Since(began).Seconds())
	w.awaitNote(v1alpha1.ReasonCircuitBreakerTripped, topCommand)
	from := w.history.mark(w)
	backlog := in.submitMany("backlog", 100, job)
	in.keepsJobsFor(45 * time.Second)
	made, _ := w.history.workers(w, "workers", from)
	require.Empty(t, made, "pods created during the outage")
	w.awaitReasonInTop()

	end()
	ended := time.Now()
	w.awaitJobsFailing(metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
	t.Logf("the condition is cleared %.0f s after the outage", time.Since(ended).Seconds())
	in.awaitDone(append(backlog, stop()...)...)
	t.Logf("all jobs are confirmed %.0f s after the outage", time.Since(ended).Seconds())
}

// topCommand stands in conditions and Events in place of a job's error, which may have secrets.
const topCommand = "kubectl workpull top jobs"

// awaitReasonInTop waits until that command shows the error of a broken worker.
func (w *world) awaitReasonInTop() {
	w.Helper()
	w.eventually("the reason in top", func() error {
		if out, err := w.plugin().try("", "top", "jobs"); !strings.Contains(out, brokenResult) {
			return errors.Join(err, errors.New(out))
		}
		return nil
	})
}

// keepsJobsFor fails the test if a job is dead within d.
func (i intake) keepsJobsFor(d time.Duration) {
	i.Helper()
	i.throughout(d, "no dead job", func() error {
		if dead := i.now().Dead; dead > 0 {
			return fmt.Errorf("%d are dead", dead)
		}
		return nil
	})
}

// awaitJobsFailing waits for a state of the condition JobsFailing, at the Producer jobs and the pool workers.
func (w *world) awaitJobsFailing(status metav1.ConditionStatus, reason, part string) {
	w.Helper()
	w.eventually("the condition JobsFailing with the reason "+reason, func() error {
		producer, pool := &v1alpha1.Producer{}, &v1alpha1.WorkerPool{}
		if err := errors.Join(w.get("jobs", producer), w.get("workers", pool)); err != nil {
			return err
		}
		for kind, conditions := range map[string][]metav1.Condition{"Producer": producer.Status.Conditions, "pool": pool.Status.Conditions} {
			c := meta.FindStatusCondition(conditions, v1alpha1.ConditionJobsFailing)
			if c == nil || c.Status != status || c.Reason != reason || !strings.Contains(c.Message, part) {
				return fmt.Errorf("the %s has %+v", kind, c)
			}
		}
		return nil
	})
}

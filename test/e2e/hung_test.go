//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/workpull/operator/runtime/producer"
)

// plainServer runs one job at a time, and does not notice a cancellation.
func TestPodOfAHungServerIsReplaced(t *testing.T) {
	shareOperator(t)
	w := newRestrictedWorld(t, "handler-hung")
	in := w.start(w.producer("jobs"), w.pool("workers", "jobs", 1, python(plainServer)))
	hung := w.follow("workers-0")
	in.submit("hung", greeting{Name: "Ann", Seconds: 86400})
	hung.await(w, "job hung attempt 1 started")
	in.succeed("cancel the job", func() reply { return in.call(http.MethodPost, "/v1/jobs/hung/cancel", nil) })
	in.submit("next", greeting{Name: "Ann"})

	w.eventually("the canceled job dropped", func() error {
		job, err := in.job("hung")
		if err == nil && job.State != producer.Dropped {
			return fmt.Errorf("it is %s", job.State)
		}
		return err
	})
	w.awaitGone("workers-0")
	in.awaitDone("next")
	if got, want := hung.all(w), []string{"job hung attempt 1 started"}; !slices.Equal(got, want) {
		t.Errorf("the hung server printed %q, want %q", got, want)
	}
	w.awaitPool("workers")
	if s := in.now(); s.Rejected != 0 {
		t.Errorf("want no failed attempt, got %+v", s)
	}
}

package workpull_test

import (
	"context"
	"fmt"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// CountReasons shows why jobs have died. A pattern selects the jobs of one cause for a redrive.
func ExampleList() {
	ctx := context.Background()
	system := startJobs(ctx)
	defer func() { _ = workpull.Stop(ctx, system) }()

	dispatcher := must(workpull.Spawn(ctx, system, "job-dispatcher", &JobDispatcher{jobs: []string{"mail-1", "scan-2", "mail-3"}},
		workpull.AsReliableWorkPullingProducer(workpull.WithReliableRetryPolicy(1, time.Second))))
	worker := must(workpull.Spawn(ctx, system, "job-worker", &JobWorker{do: func(d *workpull.Delivery) error {
		return fmt.Errorf("%s: the %.4s server is down", d.MessageID(), d.MessageID())
	}}, workpull.AsReliableWorkPullingWorker("job-dispatcher")))
	until(func() bool { return must(workpull.Inspect(ctx, dispatcher)).Dead == 3 })
	_ = worker.Shutdown(ctx)

	reasons := must(workpull.CountReasons(ctx, dispatcher, job.Filter{State: job.Dead})).Reasons
	for _, r := range reasons {
		fmt.Println(r.Count, r.Pattern)
	}
	for filter := (job.Filter{State: job.Dead, Pattern: reasons[0].Pattern}); ; {
		page := must(workpull.List(ctx, dispatcher, filter))
		for _, j := range page.Jobs {
			fmt.Println("redrive", j.ID, workpull.Redrive(ctx, dispatcher, j.ID))
		}
		if filter.After = page.Next; page.Next == "" {
			break
		}
	}
	// Output:
	// 2 *: the mail server is down
	// 1 *: the scan server is down
	// redrive mail-1 <nil>
	// redrive mail-3 <nil>
}

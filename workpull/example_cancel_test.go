package workpull_test

import (
	"context"
	"fmt"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/workpull"
)

// Exporter stands for a worker whose jobs run beside the actor, so that it can receive Canceled.
type Exporter struct {
	started chan<- string
	job     *workpull.Delivery
}

func (*Exporter) PreStart(*actor.Context) error { return nil }
func (*Exporter) PostStop(*actor.Context) error { return nil }

func (e *Exporter) Receive(ctx *actor.ReceiveContext) {
	switch m := ctx.Message().(type) {
	case *workpull.Delivery:
		e.job = m
		e.started <- m.MessageID()
	case *workpull.Canceled:
		ctx.Tell(ctx.Sender(), must(workpull.NewRejected(e.job, "stopped")))
	}
}

// Cancel stops a running job. The job is not retried, and the worker gets the next one.
func ExampleCancel() {
	ctx := context.Background()
	system := startJobs(ctx)
	defer func() { _ = workpull.Stop(ctx, system) }()

	dispatcher := must(workpull.Spawn(ctx, system, "job-dispatcher", &JobDispatcher{jobs: []string{"yearly", "daily"}},
		workpull.AsReliableWorkPullingProducer()))
	started := make(chan string, 2)
	must(workpull.Spawn(ctx, system, "exporter", &Exporter{started: started}, workpull.AsReliableWorkPullingWorker("job-dispatcher")))

	fmt.Println("started:", <-started)
	must(workpull.Cancel(ctx, dispatcher, "yearly"))
	fmt.Println("started:", <-started)
	// Output:
	// started: yearly
	// started: daily
}

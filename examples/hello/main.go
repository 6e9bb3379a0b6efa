// Command hello is a worker that greets the name in each job, and returns the greeting as its result.
package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/runtime/worker"
)

func main() {
	worker.Main(func(ctx context.Context, job *worker.Job) error {
		if len(job.Body) == 0 {
			return errors.New("the job has no name") // the job is retried later
		}
		time.Sleep(time.Second) // stands in for real work
		greeting := fmt.Sprintf("Hello, %s!\n", job.Body)
		fmt.Print(greeting)
		worker.SetResult(ctx, []byte(greeting), "text/plain; charset=utf-8")
		return nil
	})
}

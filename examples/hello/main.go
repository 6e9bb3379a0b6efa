// Command hello is a worker that greets the name in each job.
package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/runtime/worker"
)

func main() {
	worker.Main(func(_ context.Context, job *worker.Job) error {
		if len(job.Body) == 0 {
			return errors.New("the job has no name") // the job is retried later
		}
		time.Sleep(time.Second) // stands in for real work
		fmt.Printf("Hello, %s!\n", job.Body)
		return nil
	})
}

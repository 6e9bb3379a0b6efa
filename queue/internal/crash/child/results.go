package main

import (
	"bytes"
	"context"
	"fmt"
	"os"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/internal/crash"
	"github.com/workpull/operator/workpull"
)

// maxResult is above every result.
const maxResult = 4 << 10

// resultOf returns the result of a job. One of four jobs has none.
func resultOf(id string) job.Result {
	if repeats := int(diceOf(id) / 16 % 4); repeats > 0 {
		return job.Result{Body: bytes.Repeat([]byte(id), 30*repeats), ContentType: "text/" + id}
	}
	return job.Result{}
}

// checkResults checks that each job which any life has acknowledged has its result. All are confirmed by now.
func checkResults(ctx context.Context, producer *actor.PID) error {
	text, err := os.ReadFile(os.Getenv(crash.EnvLog))
	if err != nil {
		return err
	}
	lines, err := crash.ReadLog(bytes.NewReader(text))
	if err != nil {
		return err
	}
	for _, line := range lines {
		if line.Event != crash.Acknowledged {
			continue
		}
		got, err := workpull.Result(ctx, producer, line.Job)
		if err != nil {
			return err
		}
		if want := resultOf(line.Job); !bytes.Equal(got.Body, want.Body) || got.ContentType != want.ContentType {
			return fmt.Errorf("%s has a result of %d bytes and type %q, wanted %d bytes and %q", line.Job, len(got.Body), got.ContentType, len(want.Body), want.ContentType)
		}
	}
	return nil
}

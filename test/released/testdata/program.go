// Command program is a user's worker and client. It is compiled against each side.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

func main() {
	if os.Args[1] == "worker" {
		worker.Main(handle)
		return
	}
	value, err := call(context.Background())
	out := map[string]any{"value": value}
	if err != nil {
		out["error"] = true
	}
	if refused, ok := errors.AsType[*client.RefusedError](err); ok {
		out["status"], out["job"] = refused.Status, refused.Job
	}
	if err := json.NewEncoder(os.Stdout).Encode(out); err != nil {
		log.Fatal(err)
	}
}

// handle does what worker.steps describes.
func handle(ctx context.Context, j *worker.Job) error {
	switch string(j.Body) {
	case "fail":
		return errors.New("upstream failed:\n  connection refused")
	case "dead":
		return worker.Dead(errors.New("no such user"))
	case "snooze":
		return worker.Snooze(time.Hour)
	case "hold":
		<-ctx.Done()
		return ctx.Err()
	}
	worker.SetResult(ctx, fmt.Appendf(nil, "%s %d %s %s %s", j.ID, j.Attempt, j.ContentType, j.Header["kind"], j.Body), "application/x-echo")
	return nil
}

func call(ctx context.Context) (any, error) {
	var in struct {
		URL, Method, ID string
		Jobs            []struct {
			ID, Text, ContentType, Group string
			JSON                         any
			Base64                       []byte
			Headers                      map[string]string
			RunAt, Timeout               int64
			MaxAttempts                  int
			Priority                     job.Priority
		}
	}
	if err := json.NewDecoder(os.Stdin).Decode(&in); err != nil {
		log.Fatal(err)
	}
	c, err := client.New(in.URL, client.Config{})
	if err != nil {
		log.Fatal(err)
	}
	var jobs []client.Job
	for _, j := range in.Jobs {
		o := job.Options{Timeout: job.Duration(j.Timeout) * job.Duration(time.Second), MaxAttempts: j.MaxAttempts, Priority: j.Priority, Group: j.Group}
		if j.RunAt != 0 {
			o.RunAt = time.Unix(j.RunAt, 0)
		}
		jobs = append(jobs, client.Job{ID: j.ID, JSON: j.JSON, Body: append(j.Base64, j.Text...), ContentType: j.ContentType, Header: j.Headers, Options: o})
	}
	switch in.Method {
	case "submit":
		return c.Submit(ctx, jobs[0])
	case "submitMany":
		return c.SubmitMany(ctx, jobs)
	case "get":
		return c.Get(ctx, in.ID)
	case "result":
		return c.Result(ctx, in.ID)
	}
	return c.Cancel(ctx, in.ID)
}

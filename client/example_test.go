package client_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/job"
)

func Example() {
	jobs, err := client.New("http://jobs", client.Config{})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	receipt, err := jobs.Submit(ctx, client.Job{JSON: map[string]string{"prompt": "a cat"}, Options: job.Options{Priority: job.High}})
	if err != nil {
		log.Print(err)
		return
	}
	result, err := jobs.Result(ctx, receipt.ID)
	if err != nil {
		log.Print(err) // for example, the reason of a dead job
		return
	}
	fmt.Printf("%s\n", result.Body)
}

func ExampleClient_SubmitMany() {
	jobs, err := client.New("http://jobs", client.Config{})
	if err != nil {
		log.Fatal(err)
	}
	receipts, err := jobs.SubmitMany(context.Background(), []client.Job{
		{ID: "mail-1", Body: []byte("welcome")},
		{ID: "mail-2", Body: []byte("reminder"), Options: job.Options{RunAt: time.Now().Add(24 * time.Hour)}},
	})
	if batch, ok := errors.AsType[*client.BatchError](err); ok {
		for i, err := range batch.Errors {
			if err != nil {
				log.Printf("%s: %v", receipts[i].ID, err)
			}
		}
	} else if err != nil {
		log.Fatal(err)
	}
}

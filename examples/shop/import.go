package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

// importID is the tag of an import's invoices, and also the id of the job that joins them.
func importID(name string) string { return "import-" + name }

// startImport submits a job for each order, and then one that waits for them all.
func (s web) startImport(w http.ResponseWriter, r *http.Request) {
	var orders []order
	name, ok := pathName(w, r)
	if !ok || !read(w, r, &orders, "a list of orders") {
		return
	}
	var jobs []client.Job
	for i, o := range orders {
		if err := o.check(); err != nil {
			refuse(w, http.StatusBadRequest, fmt.Sprintf("order %d: %v", i+1, err))
			return
		}
		invoice := invoiceJob(o)
		invoice.Options.Tag = importID(name)
		jobs = append(jobs, invoice)
	}
	join := client.Job{ID: importID(name), JSON: name, Options: job.Options{Kind: "summary", After: importID(name)}}
	_, err := s.jobs.SubmitMany(r.Context(), append(jobs, join))
	accept(w, err, "/imports/"+name)
}

// showImport answers with the summary, or with the progress so far.
func (s web) showImport(w http.ResponseWriter, r *http.Request) {
	name, ok := pathName(w, r)
	if !ok {
		return
	}
	s.sendResult(w, r, importID(name), func(state job.State) (any, error) {
		n, err := s.jobs.Count(r.Context(), client.Selection{Tag: importID(name)})
		return map[string]string{"state": string(state), "ended": fmt.Sprintf("%d of %d", n.Confirmed+n.Dead+n.Dropped, n.Total())}, err
	})
}

// stopImport cancels the invoices that are not made yet. The summary then lists them.
func (s web) stopImport(w http.ResponseWriter, r *http.Request) {
	if name, ok := pathName(w, r); ok {
		_, err := s.jobs.CancelAll(r.Context(), client.Selection{Tag: importID(name)})
		accept(w, err, "/imports/"+name)
	}
}

type summary struct {
	Import string            `json:"import"`
	Made   int               `json:"made"`
	Failed map[string]string `json:"failed"` // the reason of each job
}

// summarizeImport is the join. It runs when each invoice of the import is made, dead or canceled.
func (h handlers) summarizeImport(ctx context.Context, j *worker.Job, name string) (summary, error) {
	s := summary{Import: name, Failed: map[string]string{}}
	for outcome, err := range h.jobs.Outcomes(ctx, j.After) {
		switch {
		case err != nil:
			return s, err
		case outcome.State == job.Confirmed:
			s.Made++
		default:
			s.Failed[outcome.ID] = cmp.Or(outcome.Reason, "canceled")
		}
	}
	return s, nil
}

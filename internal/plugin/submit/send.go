package submit

import (
	"context"
	"net/http"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// Totals count the jobs of a run.
type Totals struct {
	Jobs     int `json:"jobs"`
	Accepted int `json:"accepted"`
	// Known and Earlier are among the accepted jobs. The producer already had a known job. An earlier
	// job was accepted in a run that was cut, and is not sent again.
	Known   int `json:"known,omitempty"`
	Earlier int `json:"earlier,omitempty"`
	// Changed jobs are among the known ones. Their body differs from that of the producer's job, and was ignored.
	Changed int `json:"changed,omitempty"`
	Refused int `json:"refused"`
	// Wait counts the rest. The producer has forgotten an unknown job, which may be done, dropped, expired or lost.
	Done    int `json:"done,omitempty"`
	Dead    int `json:"dead,omitempty"`
	Dropped int `json:"dropped,omitempty"`
	Expired int `json:"expired,omitempty"`
	Unknown int `json:"unknown,omitempty"`
	// Missing jobs are among the done ones. A Collection could not get their result.
	Missing int `json:"missing,omitempty"`
}

// Ended is the number of jobs that Wait has counted.
func (t *Totals) Ended() int { return t.Done + t.Dead + t.Dropped + t.Expired + t.Unknown }

// Count counts a line of Results.
func (t *Totals) Count(e End) {
	switch {
	case e.State == Refused:
		t.Refused++
		return
	case e.State == job.Dead:
		t.Dead++
	case e.State == job.Dropped && e.Reason == string(job.Expired):
		t.Expired++
	case e.State != job.Confirmed:
		t.Dropped++
	default:
		if t.Done++; e.Reason != "" {
			t.Missing++
		}
	}
	t.Accepted++
}

// Run is the submission of one spool.
type Run struct {
	Client *httpapi.Client
	Spool  *Spool
	Record *Record
	// Options apply to each job that does not have them.
	Options job.Options
	// RefuseChanged counts a known id with another body as refused.
	RefuseChanged bool
	// Answered gets the last answer for each job that is sent. Ended gets each job whose end
	// Wait has seen. Progress is called when Totals has changed.
	Answered func(line int, id string, o httpapi.Outcome)
	Ended    func(job.Info)
	Progress func()
	// Disruptions returns a text that changes whenever the producer may have dropped or lost a job.
	Disruptions func(context.Context) (string, error)

	Totals Totals
}

// HasDeadlines reports whether the run gives any job a deadline.
func (r *Run) HasDeadlines() bool { return r.Spool.deadlines || !r.Options.Deadline.IsZero() }

// Send submits the jobs that the record does not have, in order.
func (r *Run) Send(ctx context.Context) error {
	r.Totals.Jobs = r.Spool.Jobs
	var part []spooled
	size := 0
	for j, err := range r.Spool.all() {
		if err != nil {
			return err
		}
		if r.Record.marks[j.index] == accepted {
			r.Totals.Accepted++
			r.Totals.Earlier++
			continue
		}
		if !httpapi.FitsBatch(len(part)+1, size+j.size()) {
			if err := r.sendPart(ctx, part); err != nil {
				return err
			}
			part, size = nil, 0
		}
		part, size = append(part, j), size+j.size()
	}
	return r.sendPart(ctx, part)
}

func linesOf(part []spooled) []httpapi.Line {
	lines := make([]httpapi.Line, len(part))
	for i, j := range part {
		lines[i] = httpapi.Line{ID: j.ID, Text: j.BatchLine()}
	}
	return lines
}

// refuseChanged turns the answer for a known id with another body into a refusal.
func refuseChanged(o *httpapi.Outcome) {
	o.Warnings, o.Refusal = nil, httpapi.Refusal{
		Status: http.StatusUnprocessableEntity, Problem: "the id belongs to a job with another body", Wanted: "a new id, or another --id-prefix",
	}
}

func (r *Run) sendPart(ctx context.Context, part []spooled) error {
	decided := func(outcomes []httpapi.Outcome) error {
		for _, o := range outcomes {
			j := &part[o.Index]
			if o.Changed() && r.RefuseChanged {
				refuseChanged(&o)
			}
			if o.Problem != "" {
				r.Totals.Refused++
			} else {
				r.Record.marks[j.index] = accepted
				if r.Totals.Accepted++; o.Known {
					r.Totals.Known++
				}
				if o.Changed() {
					r.Totals.Changed++
				}
			}
			r.Answered(j.Line, j.ID, o)
		}
		r.Progress()
		return r.Record.store(part[0].index, part[len(part)-1].index)
	}
	return r.Client.SubmitBatch(ctx, httpapi.Batch{Lines: linesOf(part), Options: r.Options, Decided: decided, WaitForRoom: true, FinishRequest: true})
}

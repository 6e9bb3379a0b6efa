package submit

import (
	"context"
	"encoding/json"
	"slices"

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
	Refused int `json:"refused"`
	// Wait counts the rest. The producer has forgotten an unknown job, which may be done, dropped, expired or lost.
	Done    int `json:"done,omitempty"`
	Dead    int `json:"dead,omitempty"`
	Dropped int `json:"dropped,omitempty"`
	Expired int `json:"expired,omitempty"`
	Unknown int `json:"unknown,omitempty"`
}

// Ended is the number of jobs that Wait has counted.
func (t *Totals) Ended() int { return t.Done + t.Dead + t.Dropped + t.Expired + t.Unknown }

// Run is the submission of one spool.
type Run struct {
	Client *httpapi.Client
	Spool  *Spool
	Record *Record
	// Options apply to each job that does not have them.
	Options job.Options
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
		if !httpapi.FitsBatch(len(part)+1, size+len(j.ID)+len(j.Group)+len(j.Members)) {
			if err := r.sendPart(ctx, part); err != nil {
				return err
			}
			part, size = nil, 0
		}
		part, size = append(part, j), size+len(j.ID)+len(j.Group)+len(j.Members)
	}
	return r.sendPart(ctx, part)
}

func (r *Run) sendPart(ctx context.Context, part []spooled) error {
	lines := make([]httpapi.Line, len(part))
	for i, j := range part {
		id, _ := json.Marshal(j.ID) // a string has a JSON form
		var group []byte
		if j.Group != "" {
			name, _ := json.Marshal(j.Group)
			group = append([]byte(`,"group":`), name...)
		}
		lines[i] = httpapi.Line{ID: j.ID, Text: slices.Concat([]byte(`{"id":`), id, group, []byte(","), j.Members, []byte("}"))}
	}
	decided := func(outcomes []httpapi.Outcome) error {
		for _, o := range outcomes {
			j := &part[o.Index]
			if o.Problem != "" {
				r.Totals.Refused++
			} else {
				r.Record.marks[j.index] = accepted
				if r.Totals.Accepted++; o.Known {
					r.Totals.Known++
				}
			}
			r.Answered(j.Line, j.ID, o)
		}
		r.Progress()
		return r.Record.store(part[0].index, part[len(part)-1].index)
	}
	return r.Client.SubmitBatch(ctx, httpapi.Batch{Lines: lines, Options: r.Options, Decided: decided, WaitForRoom: true, FinishRequest: true})
}

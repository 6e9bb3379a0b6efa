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
	// NotCompared jobs have the id of a job that may have other headers. They are accepted, refused or renamed.
	NotCompared int `json:"notCompared,omitempty"`
	// Renamed jobs have got another id from a Collection, because their own had a job that was not shown to be the same work.
	Renamed int `json:"renamed,omitempty"`
	// Replacing jobs are among the accepted ones. Each has replaced a waiting job with its unique key.
	Replacing int `json:"replacing,omitempty"`
	Refused   int `json:"refused"`
	// Wait counts the rest. The producer has forgotten an unknown job, which may be done, dropped, expired or lost.
	Done     int `json:"done,omitempty"`
	Dead     int `json:"dead,omitempty"`
	Dropped  int `json:"dropped,omitempty"`
	Expired  int `json:"expired,omitempty"`
	Replaced int `json:"replaced,omitempty"`
	Unknown  int `json:"unknown,omitempty"`
	// Delayed jobs have not ended. The command has stopped waiting, because their next attempt is distant.
	Delayed int `json:"delayed,omitempty"`
	// Missing jobs are among the done ones. The command could not get their result.
	Missing int `json:"missing,omitempty"`
}

// Ended is the number of jobs that Wait has counted.
func (t *Totals) Ended() int { return t.Done + t.Dead + t.Dropped + t.Expired + t.Replaced + t.Unknown }

// CountAnswer counts what an answer says about an earlier job with the id.
func (t *Totals) CountAnswer(a Answer) {
	if a.Match == UnknownSetting {
		t.NotCompared++
	}
	if a.Problem == "" && a.Known {
		t.Known++
	}
	if a.Replaced != "" {
		t.Replacing++
	}
}

// Count counts a line of Results.
func (t *Totals) Count(e End) {
	switch {
	case e.State == Refused:
		t.Refused++
		return
	case e.State == job.Dead:
		t.Dead++
	case e.State == job.Delayed:
		t.Delayed++
	case e.State == job.Dropped && e.Reason == string(job.Expired):
		t.Expired++
	case e.State == job.Dropped && e.Reason == string(job.Replaced):
		t.Replaced++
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
	Ledger *Ledger
	// Options apply to each job that does not have them.
	Options job.Options
	// ToTheEnd also waits for the jobs whose next attempt is Distant.
	ToTheEnd bool
	// Answered gets the last answer for each job that is sent. Ended gets each job whose end
	// Wait has seen. Progress is called when Totals has changed.
	Answered func(line int, id string, a Answer)
	Ended    func(job.Info)
	Progress func()
	// Pending gets each job that Wait reads, and that has not ended. Delayed gets each for which it stops waiting.
	Pending, Delayed func(job.Info)
	// Disruptions returns a text that changes whenever the producer may have dropped or lost a job.
	Disruptions func(context.Context) (string, error)

	Totals Totals

	refusedTags map[string]bool // see httpapi.Batch
	postponed   int             // jobs with that mark
	lastPass    bool            // Wait postpones no more jobs
}

// HasDeadlines reports whether the run gives any job a deadline.
func (r *Run) HasDeadlines() bool { return r.Spool.deadlines || !r.Options.Expires().IsZero() }

// Send submits the jobs that the record does not have, in order.
func (r *Run) Send(ctx context.Context) error {
	r.Totals.Jobs, r.refusedTags = r.Spool.Jobs, map[string]bool{}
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

// tooLarge is the refusal of a job that no producer accepts.
func tooLarge() httpapi.Refusal {
	return httpapi.Refusal{
		Status: http.StatusRequestEntityTooLarge, Problem: "the payload has more than 15 MiB, which no producer accepts",
		Wanted: "a smaller one, such as the address of the data",
	}
}

// submitPart submits the jobs of one batch. It lets the last request get its answer, which the ledger needs.
func submitPart(ctx context.Context, c *httpapi.Client, part []spooled, o job.Options, refusedTags map[string]bool, decided func([]httpapi.Outcome) error) error {
	if len(part) == 1 && part[0].TooLarge {
		return decided([]httpapi.Outcome{{Refusal: tooLarge()}})
	}
	lines := make([]httpapi.Line, len(part))
	for i, j := range part {
		lines[i] = httpapi.Line{ID: j.ID, Text: j.BatchLine(), UniqueKey: j.Ties.UniqueKey, Tag: j.Ties.Tag, After: j.Ties.After}
	}
	return c.SubmitBatch(ctx, httpapi.Batch{Lines: lines, Options: o, Decided: decided, WaitForRoom: true, FinishRequest: true, RefusedTags: refusedTags})
}

func (r *Run) sendPart(ctx context.Context, part []spooled) error {
	decided := func(outcomes []httpapi.Outcome) error {
		answers, err := r.Ledger.judge(part, outcomes)
		if err != nil {
			return err
		}
		for _, a := range answers {
			j := &part[a.Index]
			if a.Match != Own && a.Match != UnknownSetting {
				a.refuse()
			}
			if r.Totals.CountAnswer(a); a.Problem != "" {
				r.Totals.Refused++
				a.noteRefusal(j, r.refusedTags)
			} else {
				r.Totals.Accepted++
				r.Record.marks[j.index] = accepted
			}
			r.Answered(j.Line, j.ID, a)
		}
		r.Progress()
		return r.Record.store(part[0].index, part[len(part)-1].index)
	}
	return submitPart(ctx, r.Client, part, r.Options, r.refusedTags, decided)
}

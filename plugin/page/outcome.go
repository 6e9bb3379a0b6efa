package page

import (
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// notice says what a change has done. Tone is its class in the style sheet.
type notice struct{ Tone, Text string }

// Outcome describes the change that has led to the query. The outcome of canceling one job comes with that job, because
// it is open until the job ends.
func (q *query) Outcome() (all []notice) {
	if !q.Done || q.ID != "" && q.Change == httpapi.Cancel {
		return nil
	}
	done := counted(q.Count, "job") + " " + q.Action().Done + "."
	switch {
	case q.Count == 0:
		all = []notice{{"warn", "No job was changed."}}
	case q.Change == httpapi.Cancel && q.State == job.Running:
		all = []notice{{"", counted(q.Count, "job") + " told to stop. A handler can still finish first."}}
	case q.Change == httpapi.Cancel && q.State == "":
		all = []notice{{"good", done + " Any that were running are told to stop, and can still finish first."}}
	default:
		all = []notice{{"good", done}}
	}
	if q.Skipped > 0 {
		all = append(all, notice{"warn", "Skipped " + counted(q.Skipped, "dead job") + " whose deadline or start-by time has passed. Such a job cannot run again."})
	}
	return all
}

// cancellationOf says what has become of a job that the query has canceled.
func cancellationOf(q *query, j *job.Info) []notice {
	switch {
	case q.Change != httpapi.Cancel:
	case j.State == job.Dropped:
		return []notice{{"good", "1 job " + q.Action().Done + "."}}
	case j.State == job.Confirmed:
		return []notice{{"warn", "The job was told to stop, but it finished first."}}
	case j.Canceling:
		return []notice{{"", "The job is told to stop. Its handler can still finish first."}}
	}
	return nil
}

package producer

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
)

const newID = "a new id: the producer still remembers this one and will not run it again"

// answerKnown returns the answer to a client that posts a job which was accepted before, with the
// job's state. A job that is dead, canceled or dropped is refused, because nothing runs it.
func (i *intake) answerKnown(ctx context.Context, id string) *reply {
	status, known, err := i.statusOf(ctx, id)
	switch {
	case err != nil, !known: // not known: it was forgotten in this moment, and is a new job next time
		return undecided(id, unclear(id))
	case status.Canceling:
		return conflicting(status, fmt.Sprintf("job %q is being canceled", id), newID)
	case status.State == Dead:
		attempts := "attempts"
		if status.Attempt == 1 {
			attempts = "attempt"
		}
		path := "/v1/jobs/" + url.PathEscape(id)
		return conflicting(status, fmt.Sprintf("job %q is dead after %d %s: %s", id, status.Attempt, attempts, status.Reason),
			fmt.Sprintf("POST %s/redrive to retry the job, POST %s/drop to discard it, or a new id to submit a new job", path, path))
	case status.State == Dropped:
		return conflicting(status, fmt.Sprintf("job %q was dropped", id), newID)
	case status.State == Done:
		return submitted(http.StatusOK, id, Done)
	default:
		return submitted(http.StatusAccepted, id, status.State)
	}
}

// compare adds to the answer for a known id whether the body is that of the first job. It adds
// nothing if it cannot tell. The queue is read only for a job of which the ledger has no digest.
func (i *intake) compare(ctx context.Context, r *reply, body []byte) *reply {
	if !r.Known {
		return r
	}
	switch first, _ := i.ledger.find(r.job.ID); {
	case first.digest != 0:
		r.SameBody = new(first.digest == i.ledger.digest(body))
	case r.job.State == Done, r.job.State == Dropped: // the queue keeps only the id
		return r
	default:
		stored, err := i.endpoint.body(ctx, r.job.ID)
		if err != nil {
			i.logger.Debug("failed to read a job's body for a comparison", "id", r.job.ID, "error", err)
			return r
		}
		r.SameBody = new(bytes.Equal(stored, body))
	}
	if !*r.SameBody {
		r.Warnings.add("the body differs from that of the first job with this id, and was ignored; wanted a new id for a new job")
	}
	return r
}

func unclear(id string) string {
	return fmt.Sprintf("the state of job %q is temporarily unavailable", id)
}

func conflicting(status JobStatus, problem, wanted string) *reply {
	return &reply{code: http.StatusConflict, problem: &Problem{Error: problem, Wanted: wanted}, job: &status}
}

// conflict answers 409 with the job's state.
func conflict(w http.ResponseWriter, status JobStatus, problem, wanted string) {
	conflicting(status, problem, wanted).write(w)
}

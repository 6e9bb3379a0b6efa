package producer

import (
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

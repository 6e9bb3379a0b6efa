package producer

import (
	"fmt"
	"net/http"
	"net/url"
)

// answerKnown answers a client that posts a job which was accepted before, with the
// job's state. A job that is dead or was dropped is refused, because nothing runs it.
func (i *intake) answerKnown(w http.ResponseWriter, r *http.Request, id string) {
	status, known, err := i.statusOf(r.Context(), id)
	switch {
	case err != nil, !known: // not known: it was forgotten in this moment, and is a new job next time
		i.denyUnclear(w, id, postAgain(id))
	case status.State == Dead:
		path := "/v1/jobs/" + url.PathEscape(id)
		conflict(w, status, fmt.Sprintf("job %q is dead after %d attempts: %s", id, status.Attempt, status.Reason),
			fmt.Sprintf("POST %s/redrive to retry the job, POST %s/drop to discard it, or a new id to submit a new job", path, path))
	case status.State == Dropped:
		conflict(w, status, fmt.Sprintf("job %q was dropped", id), "a new id: the producer still remembers this one and will not run it again")
	case status.State == Done:
		answer(w, http.StatusOK, Submitted{ID: id, State: Done})
	default:
		answer(w, http.StatusAccepted, Submitted{ID: id, State: status.State})
	}
}

// conflict answers 409 with the job's state.
func conflict(w http.ResponseWriter, status JobStatus, problem, wanted string) {
	answer(w, http.StatusConflict, Conflict{Problem{Error: problem, Wanted: wanted}, status})
}

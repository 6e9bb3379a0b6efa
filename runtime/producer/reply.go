package producer

import (
	"net/http"
	"strconv"
)

// reply is the answer to a submitted job, before it is written as a response or as a line of one.
type reply struct {
	code    int
	problem *Problem   // nil if the job is accepted
	job     *JobStatus // nil if the answer says nothing about the job
	// wantedOfLine replaces problem.Wanted in the answer to a line of a batch, unless it is empty.
	wantedOfLine string
}

func submitted(code int, id string, state State) *reply {
	return &reply{code: code, job: &JobStatus{ID: id, State: state}}
}

func refusal(code int, problem, wanted string) *reply {
	return &reply{code: code, problem: &Problem{Error: problem, Wanted: wanted}}
}

func unavailable(problem, wanted string) *reply {
	return refusal(http.StatusServiceUnavailable, problem, wanted)
}

// temporary reports whether a status code tells the client to try again.
func temporary(code int) bool {
	return code == http.StatusTooManyRequests || code == http.StatusServiceUnavailable
}

// adviseRetry adds Retry-After to a response with a temporary status code.
func adviseRetry(w http.ResponseWriter, code int) {
	if temporary(code) {
		w.Header().Set("Retry-After", strconv.Itoa(int(retryAfter.Seconds())))
	}
}

func (r *reply) write(w http.ResponseWriter) {
	adviseRetry(w, r.code)
	switch {
	case r.problem == nil:
		answer(w, r.code, Submitted{ID: r.job.ID, State: r.job.State})
	case r.job == nil:
		answer(w, r.code, r.problem)
	default:
		answer(w, r.code, Conflict{*r.problem, *r.job})
	}
}

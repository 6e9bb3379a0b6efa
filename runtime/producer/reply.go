package producer

import (
	"net/http"
	"strconv"

	"github.com/workpull/operator/job"
)

// reply is the answer to a submitted job, before it is written as a response or as a line of one.
type reply struct {
	code      int
	problem   *Problem  // nil if the job is accepted
	job       *job.Info // nil if the answer says nothing about the job
	allFields bool      // an accepted job's answer has all its fields, not only id and state
	// wantedOfLine replaces problem.Wanted in the answer to a line of a batch, unless it is empty.
	wantedOfLine string
	options      job.Options // of a known job
	remarks
}

// remarks are the fields of an answer that say what the producer ignored.
type remarks struct {
	// Known reports that the submission created no job, because its id has one.
	Known bool `json:"known,omitempty"`
	// SameBody reports whether that job has the same body. It is nil if they were not compared.
	SameBody *bool `json:"sameBody,omitempty"`
	// Warnings name what was ignored.
	Warnings warnings `json:"warnings,omitempty"`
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

// adviseRetry adds Retry-After to a response with a temporary status code, unless it has one.
func adviseRetry(w http.ResponseWriter, code int) {
	if temporary(code) && w.Header().Get("Retry-After") == "" {
		w.Header().Set("Retry-After", strconv.Itoa(int(retryAfter.Seconds())))
	}
}

func (r *reply) write(w http.ResponseWriter) {
	adviseRetry(w, r.code)
	switch {
	case r.allFields:
		answerWith(w, r.code, r.job, r.remarks)
	case r.problem == nil:
		answerWith(w, r.code, Submitted{ID: r.job.ID, State: r.job.State}, r.remarks)
	case r.job == nil:
		answerWith(w, r.code, r.problem, r.remarks)
	default:
		answerWith(w, r.code, struct {
			*Problem
			*job.Info
		}{r.problem, r.job}, r.remarks)
	}
}

package intake

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// retryAfter is advised to clients whose request has failed for a temporary reason.
const retryAfter = 2 * time.Second

// reply is an answer about a job, or a refusal. It is written either as a whole response, or as one line of the
// response to a batch.
type reply struct {
	code      int
	problem   *job.Problem // nil if the job is accepted
	job       *job.Info    // nil if the answer says nothing about the job
	allFields bool         // the answer shows all fields of the job, not only its id and state
	// wantedOfLine replaces problem.Wanted in the answer to a line of a batch, unless it is empty.
	wantedOfLine string
	Remarks
}

// Remarks are the fields of an answer about a known id or key, and about what the producer ignored.
type Remarks struct {
	// Known is true if the submission created no job, because a job with its id already exists.
	Known bool `json:"known,omitempty"`
	// IDTaken is true if the submission is refused, because that job is not shown to be the same work.
	IDTaken bool `json:"idTaken,omitempty"`
	// SameBody reports whether that job has the same body and kind. It is nil if they were not compared.
	SameBody *bool `json:"sameBody,omitempty"`
	// Replaced is the id of the waiting job with the same unique key that a new job has replaced.
	Replaced string `json:"replaced,omitempty"`
	// Kept is the id of an earlier job with that key that is unfinished, and was not replaced.
	Kept string `json:"kept,omitempty"`
	// Warnings name what was ignored.
	Warnings warnings `json:"warnings,omitempty"`
}

func refusal(code int, problem, wanted string) *reply {
	return &reply{code: code, problem: &job.Problem{Error: problem, Wanted: wanted}}
}

func unavailable(problem string) *reply {
	return refusal(http.StatusServiceUnavailable, problem, jobs.TryLater)
}

// inputError carries the intake's own refusal of a job through the service.
type inputError struct{ refused *reply }

func (e inputError) Error() string { return e.refused.problem.Error }

// asError wraps a refusal in an inputError. It returns nil for a nil reply.
func (r *reply) asError() error {
	if r == nil {
		return nil
	}
	return inputError{r}
}

// refusalOf returns the answer for an error of the job service, or nil if err is nil. It is the only function that maps
// these errors to status codes.
func (v jobViews) refusalOf(err error) *reply {
	if err == nil {
		return nil
	}
	if input, ok := errors.AsType[inputError](err); ok {
		return input.refused
	}
	if invalid, ok := errors.AsType[*job.FilterError](err); ok {
		return badInput(invalid.Problem, invalid.Wanted)
	}
	e, ok := errors.AsType[*jobs.Error](err)
	if !ok {
		return unavailable(err.Error())
	}
	r := refusal(http.StatusServiceUnavailable, e.Problem, e.Wanted)
	switch e.Cause {
	case jobs.Invalid:
		r.code = http.StatusBadRequest
	case jobs.TooLarge:
		r.code = http.StatusRequestEntityTooLarge
	case jobs.NotFound:
		if r.code = http.StatusNotFound; !utf8.ValidString(e.ID) {
			r.problem = &job.Problem{Error: e.Problem + ": the id is not UTF-8", Wanted: "the id as percent-encoded UTF-8, such as m%C3%BCller-7"}
		}
	case jobs.Conflict:
		r.code = http.StatusConflict
	case jobs.IDTaken:
		r.code, r.Known, r.IDTaken = http.StatusConflict, true, true
		if e.Duplicate != nil {
			r.SameBody = e.Duplicate.SameBody
		}
		return r
	case jobs.Dead:
		r.code = http.StatusConflict
		r.problem.Wanted = fmt.Sprintf("POST /v1/jobs/%s/redrive to retry the job, POST /v1/jobs/%[1]s/drop to discard it, or a new id to submit a new job", url.PathEscape(e.Job.ID))
	case jobs.Gone:
		r.code = http.StatusGone
	case jobs.Full:
		r.code = http.StatusTooManyRequests
	case jobs.Unavailable:
	case jobs.Undecided:
		const advice = "a retry later with the %s, so that the job is not duplicated"
		r.problem.Wanted = fmt.Sprintf(advice, fmt.Sprintf("header %s: %s", IDHeader, e.ID))
		r.wantedOfLine = fmt.Sprintf(advice, fmt.Sprintf(`field "id":%q`, e.ID))
	case jobs.Skipped:
		r.problem.Error = "the job was not submitted, because an earlier line got 503"
	}
	if r.job, r.Remarks = e.Job, remarksOf(e.Duplicate); r.job != nil {
		v.pods.addPodNames(r.job)
	}
	return r
}

// respond writes an answer, or the refusal if there is an error.
func (v jobViews) respond(w http.ResponseWriter, err error, code int, body any) {
	if err != nil {
		v.refusalOf(err).write(w)
		return
	}
	answer(w, code, body)
}

// replyTo returns the answer to a submission.
func (v jobViews) replyTo(receipt jobs.Receipt, err error) *reply {
	if err != nil {
		return v.refusalOf(err)
	}
	r := &reply{code: http.StatusAccepted, job: &job.Info{ID: receipt.ID, State: receipt.State}, Remarks: remarksOf(receipt.Duplicate)}
	if r.Replaced, r.Kept = receipt.Replaced, receipt.Kept; receipt.Unserved != "" {
		r.Warnings.add("%s, so the job waits; %s", receipt.Hold.Cause(receipt.Unserved), receipt.Hold.Remedy(receipt.Unserved))
	}
	if receipt.UnknownQueue != "" {
		r.Warnings.add("%s; %s", lanes.UnknownQueue(fmt.Sprintf("%q", receipt.UnknownQueue)), lanes.UnknownQueueRemedy)
	}
	if receipt.JoinWarning != "" {
		r.Warnings.add("%s", receipt.JoinWarning)
	}
	if receipt.State == job.Confirmed {
		r.code = http.StatusOK
	}
	return r
}

// remarksOf returns the remarks on a duplicate submission. They are empty if d is nil.
func remarksOf(d *jobs.Duplicate) (r Remarks) {
	if d == nil {
		return r
	}
	r.Known, r.SameBody = true, d.SameBody
	for _, option := range d.OtherOptions {
		wanted := "a new id for a new job"
		if option.Header == runAtHeader && d.State == job.Scheduled {
			wanted = "POST /v1/jobs/{id}/reschedule to move the job"
		}
		r.Warnings.add("the option %s differs from that of the first job with this id, and was ignored; wanted %s", option.Field, wanted)
	}
	return r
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
		answerWith(w, r.code, r.job, r.Remarks)
	case r.problem == nil:
		answerWith(w, r.code, job.Submitted{ID: r.job.ID, State: r.job.State}, r.Remarks)
	case r.job == nil:
		answerWith(w, r.code, r.problem, r.Remarks)
	default:
		answerWith(w, r.code, struct {
			*job.Problem
			*job.Info
		}{r.problem, r.job}, r.Remarks)
	}
}

// answer writes a JSON response. It sets Content-Length, so that the client sees the end of the answer while the
// connection is still open.
func answer(w http.ResponseWriter, code int, body any) { answerWith(w, code, body, Remarks{}) }

// answerWith is like answer, but adds the fields of Remarks to the body. The body must encode as a JSON object with at
// least one field.
func answerWith(w http.ResponseWriter, code int, body any, more Remarks) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(body) // every answer can be encoded
	if more.Warnings = warningsOf(w, more.Warnings); more.Known || more.Replaced != "" || more.Kept != "" || len(more.Warnings) > 0 {
		end := text.Len() - len("}\n")
		text.Truncate(end)
		_ = encoder.Encode(more)
		text.Bytes()[end] = ',' // the comma replaces the second object's opening brace, which joins the objects
	}
	writeJSON(w, code, text.Bytes())
}

func writeJSON(w http.ResponseWriter, code int, text []byte) {
	beginJSON(w, code, len(text))
	_, _ = w.Write(text) // it fails only if the client is gone
}

func beginJSON(w http.ResponseWriter, code, length int) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(length))
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(code)
}

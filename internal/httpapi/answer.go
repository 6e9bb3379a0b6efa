package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// ErrNoRoute is the error for a path or a method that the producer does not have. As a Refusal, its status of 404
// would say that a job is unknown.
var ErrNoRoute = errors.New("the producer has no such route: check the URL's path, or upgrade the producer")

// Refusal is an answer with an error status.
type Refusal struct {
	Status  int    `json:"status"`
	Problem string `json:"error"`
	Wanted  string `json:"wanted,omitempty"`
	// IDTaken is set if a submission is refused because its id belongs to other work.
	IDTaken bool `json:"idTaken,omitempty"`
	// Job is set if the answer describes one.
	Job *job.Info `json:"-"`
	// Foreign is set if the answer is not from a producer.
	Foreign bool `json:"-"`

	retryAfter time.Duration
}

func (r *Refusal) Error() string {
	if r.Wanted == "" || r.Temporary() { // the client itself repeats the request
		return r.Problem
	}
	return r.Problem + "; wanted " + r.Wanted
}

// Temporary reports whether the same request may succeed later. 502 and 504 come from a proxy, and some proxies
// answer 500 while a Service has no pod.
func (r *Refusal) Temporary() bool {
	return r.Status == http.StatusTooManyRequests || r.Status >= http.StatusBadGateway && r.Status <= http.StatusGatewayTimeout ||
		r.Status == http.StatusInternalServerError && r.Foreign
}

// Refused reports whether the producer itself has answered with this status.
func Refused(err error, status int) bool {
	refusal, ok := errors.AsType[*Refusal](err)
	return ok && refusal.Status == status && !refusal.Foreign
}

// IDTaken reports whether a submission was refused because its id belongs to other work.
func IDTaken(err error) bool {
	refusal, ok := errors.AsType[*Refusal](err)
	return ok && refusal.IDTaken
}

// Answer is a response with its whole body.
type Answer struct {
	Status int
	Header http.Header
	Body   []byte

	credentials http.Header // Client.Header and the token
}

// Err returns nil for a status of 2xx, and otherwise a *Refusal or ErrNoRoute.
func (a *Answer) Err() error {
	if a.Status < http.StatusMultipleChoices {
		return nil
	}
	r := new(Refusal)
	if json.Unmarshal(a.Body, r) != nil || r.Problem == "" || r.Wanted == "" {
		r.Problem, r.Wanted, r.Foreign = a.foreign(), "", true
	} else if a.Status == http.StatusMethodNotAllowed || a.Status == http.StatusNotFound && strings.HasPrefix(r.Problem, "path ") {
		return Final{ErrNoRoute}
	}
	r.Status, r.Job, r.retryAfter = a.Status, jobIn(a.Body), a.retryAfter()
	return r
}

// jobIn returns the job that a refusal describes, or nil.
func jobIn(text []byte) *job.Info {
	var j job.Info
	if json.Unmarshal(text, &j) != nil || j.State == "" {
		return nil
	}
	return &j
}

// foreign describes an answer of a proxy or of another server.
func (a *Answer) foreign() string {
	if a.Status == http.StatusRequestHeaderFieldsTooLarge { // the producer's server answers so before a route runs
		return "the request's id, options and headers are too large (431); wanted at most 64 KiB in all"
	}
	status := fmt.Sprintf("a server that is no producer answered %d %s", a.Status, http.StatusText(a.Status))
	if to, _, _ := strings.Cut(a.Header.Get("Location"), "?"); to != "" {
		return fmt.Sprintf("%s, and points to %.200q", status, a.redact(to))
	}
	return status + ": " + a.Excerpt()
}

// Excerpt quotes the start of the body, without the request's credentials.
func (a *Answer) Excerpt() string {
	text := a.redact(string(a.Body))
	return fmt.Sprintf("%.100q", strings.Join(strings.Fields(text[:min(len(text), 1<<10)]), " "))
}

// redact hides the credentials, because an error page can repeat the request's headers.
func (a *Answer) redact(text string) string {
	const hidden = "***"
	for _, values := range a.credentials {
		for word := range strings.FieldsSeq(strings.Join(values, " ")) {
			if len(word) > len(hidden) {
				text = strings.ReplaceAll(text, word, hidden)
			}
		}
	}
	return text
}

// notOfProducer is the error for an answer that has no error status, and that no producer would give.
func (a *Answer) notOfProducer() error { return Final{errors.New(a.foreign())} }

func (a *Answer) retryAfter() time.Duration {
	seconds, _ := strconv.ParseUint(a.Header.Get("Retry-After"), 10, 31)
	return time.Duration(seconds) * time.Second
}

// Decode reads the JSON of a successful answer, or returns the answer's error.
func (a *Answer) Decode(into any) error {
	if err := a.Err(); err != nil {
		return err
	}
	if json.Unmarshal(a.Body, into) != nil {
		return a.notOfProducer()
	}
	return nil
}

// job is Decode for an answer that must describe one job. Any server can answer 200 with some JSON.
func (a *Answer) job(id string) (j job.Info, err error) {
	if err = a.Decode(&j); err == nil && (j.ID != id || j.State == "") {
		return job.Info{}, a.notOfProducer()
	}
	return j, err
}

// decodeWith is Decode for an answer that must have a field. Otherwise the JSON of another server would count as no jobs.
func (a *Answer) decodeWith(field string, into any) error {
	var status job.Status
	if a.Status == http.StatusServiceUnavailable && json.Unmarshal(a.Body, &status) == nil && status.Accepting != "" {
		return &Refusal{Status: a.Status, Problem: status.Accepting, retryAfter: a.retryAfter()} // a status without counts
	}
	var fields map[string]json.RawMessage
	if err := a.Decode(&fields); err != nil {
		return err
	}
	if fields[field] == nil {
		return a.notOfProducer()
	}
	return a.Decode(into)
}

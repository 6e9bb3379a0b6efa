package client

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/httpapi"
)

// Comparison says how a submission compares with the job that had its id already. It is empty if the call created the job.
type Comparison string

const (
	// Same means that the job has the same body and the same header kind.
	Same Comparison = "same"
	// Different means that the job is other work. The submission does not run, and the id's result is not its result.
	Different Comparison = "different"
	// NotCompared means that the job may be other work.
	NotCompared Comparison = "notCompared"
)

// phrase returns the words for a comparison. Receipt and RefusedError can gain no field, because programs compare them
// and build them without field names. So the client puts these words into their texts, unless the producer has.
func (c Comparison) phrase() string {
	verb := "was not compared with"
	switch c {
	case Same:
		verb = "equals"
	case Different:
		verb = "differs from"
	}
	return "the body " + verb + " that of the first job with this id"
}

// Comparison says whether the job with the receipt's id is the work that was submitted. If you choose ids, check it
// before you use the result.
func (r Receipt) Comparison() Comparison {
	for _, c := range []Comparison{Different, NotCompared} {
		if slices.ContainsFunc(r.Warnings, func(warning string) bool { return strings.HasPrefix(warning, c.phrase()) }) {
			return c
		}
	}
	if r.Known {
		return Same
	}
	return ""
}

// Comparison says whether the dead or dropped job that has a submission's id is the same work. It is empty for other refusals.
func (e *RefusedError) Comparison() Comparison {
	for _, c := range []Comparison{Same, Different, NotCompared} {
		if e.Status == http.StatusConflict && strings.HasSuffix(e.Problem, "; "+c.phrase()) {
			return c
		}
	}
	return ""
}

// publicAnswer converts the answer to the submission of a job, which is as the caller has passed it.
func publicAnswer(j *Job, answer httpapi.Receipt, err error) (Receipt, error) {
	c := Comparison(answer.Comparison)
	if j.ID == "" { // no other job has a generated id
		c = ""
	}
	if err = publicError(err); err != nil {
		if refused, ok := errors.AsType[*RefusedError](err); ok && c != "" {
			refused.Problem += "; " + c.phrase()
		}
		return Receipt{ID: answer.ID}, err
	}
	r := Receipt{ID: answer.ID, State: answer.State, Known: answer.Known, Warnings: answer.Warnings}
	if c != "" && r.Comparison() != c {
		r.Warnings = append(r.Warnings, c.phrase())
	}
	return r, nil
}

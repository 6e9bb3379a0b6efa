package core

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/workpull/operator/job"
)

// A confirmation never travels without its result. A worker repeats a result in each control message
// until the producer acknowledges it, and adds it to a late confirmation. The producer gives it to the
// queue in the commit that confirms the job. Without a queue, the History has it.

// resultOverhead is the memory of a result beside its bytes.
const resultOverhead = 64

// Results says which results a producer keeps. The zero value keeps none.
type Results struct {
	// Retention is how long a result is kept after its confirmation.
	Retention time.Duration
	// MaxBytes bounds a result's body.
	MaxBytes int
}

// Result is a job's result, or the reason why its body is missing. It must not be changed.
type Result struct {
	job.Result
	// Exceeded is the limit in bytes that the body was above, or 0.
	Exceeded int
	// Error is why the handler could not encode its result, or empty.
	Error string
}

// Within returns what is kept of a result under a limit. That is nil for a limit of 0.
func (r *Result) Within(limit int) *Result {
	switch {
	case r == nil || limit == 0:
		return nil
	case len(r.Body) > limit:
		return &Result{Exceeded: limit}
	}
	return r
}

// Discarded says why the handler's result is not kept. It is empty if the result is whole, or nil.
func (r *Result) Discarded() string {
	switch {
	case r == nil:
	case r.Exceeded > 0:
		return fmt.Sprintf("the result had more than %d bytes, so it was not kept", r.Exceeded)
	case r.Error != "":
		return "its result could not be encoded: " + r.Error
	}
	return ""
}

func (r *Result) size() int {
	if r == nil {
		return 0
	}
	return len(r.Body) + len(r.ContentType) + len(r.Error) + resultOverhead
}

// SequenceResult is the result of a sequence that a Control confirms.
type SequenceResult struct {
	Sequence uint64
	*Result
}

// resultOf returns the result of a sequence, or nil. The list is in ascending order.
func resultOf(list []SequenceResult, sequence uint64) *Result {
	if i, ok := slices.BinarySearchFunc(list, sequence, func(r SequenceResult, s uint64) int { return cmp.Compare(r.Sequence, s) }); ok {
		return list[i].Result
	}
	return nil
}

// Finding is what a controller knows of a job's result.
type Finding struct {
	// State is empty if the controller neither holds nor remembers the job.
	State job.State
	// Result is nil unless the History has it.
	Result *Result
	// Had reports whether the job was confirmed with a result.
	Had bool
}

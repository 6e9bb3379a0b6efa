package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/workpull/operator/workpull/internal/ended"
)

// A confirmation never travels without its result. A worker repeats a result in each control message
// until the producer acknowledges it, and adds it to a late confirmation. The producer gives it to the
// queue in the commit that confirms the job. Without a queue, the history in memory has it.

// Results says which results a producer keeps. The zero value keeps none.
type Results struct {
	// Retention is how long a result is kept after its confirmation.
	Retention time.Duration
	// MaxBytes bounds a result's body.
	MaxBytes int
}

// Result is a job's result, or the reason why its body is missing.
type Result = ended.Result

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

package control

import (
	"context"
	"time"

	"github.com/workpull/operator/internal/canary"
	"github.com/workpull/operator/internal/report"
)

// Source is a producer as the server asks it. Several goroutines may call it at once. An error means that the
// controller does not answer.
type Source interface {
	// Inspect returns the state without rates, the workers in any order. Its cost
	// goes with the number of workers. The caller owns what it gets.
	Inspect(ctx context.Context) (*Snapshot, error)
	// Count returns what the controller has counted, at constant cost.
	Count(ctx context.Context) (report.Totals, error)
	// Notify sends to a channel, without waiting for room in it, when waiting
	// jobs or idle workers come to be or cease, until stop is called.
	Notify(changes chan<- struct{}) (stop func())
	// Measured is told the rates about once a second, also without a watcher.
	Measured(Rates)

	// RetirePods has every worker in some pods given nothing, and those that register
	// later, until ReleasePods. It answers in the order of the pods.
	RetirePods(ctx context.Context, uids []string) ([]PodRetirement, error)
	ReleasePods(ctx context.Context, uids []string) error
	// Gone has the workers of a pod probed, and tells how many there are.
	Gone(ctx context.Context, podUID string) (workers int, err error)
	// SetUnready replaces the set of pods that get a job only when no other pod can take it.
	SetUnready(ctx context.Context, uids []string) error
	// ExplainCrash says why a process in a pod ended at a time, and returns the ids of the jobs that it ran.
	ExplainCrash(ctx context.Context, podUID string, at time.Time, cause string) ([]string, error)

	// Compare replaces the pods of new templates and of the last good ones, and returns a tally for each set.
	Compare(ctx context.Context, sets []canary.Set) (Comparison, error)
	// RetryFailed ends the wait of every job that has failed and has an attempt left.
	RetryFailed(ctx context.Context) error

	// Checkpoint copies the embedded queue on the queue's volume and returns the number of jobs in the copy. It
	// must write nothing unless the token proves that the caller has access to that volume. The
	// server calls remove when the caller is gone.
	Checkpoint(ctx context.Context, token string) (jobs int, remove func(), err error)
}

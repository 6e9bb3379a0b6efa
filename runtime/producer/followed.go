package producer

import (
	"context"
	"time"

	"github.com/workpull/operator/internal/reread"
	"github.com/workpull/operator/internal/sleep"
)

// followInterval is how often the process looks for a change of a followed file.
const followInterval = 250 * time.Millisecond

// followed is a setting in a file that may change. Only the active producer uses now, and takes changes from pending.
type followed[T any] struct {
	now     *T
	file    *reread.Value[*T] // nil without a file
	pending chan *T           // the latest value that is not applied yet
}

func newFollowed[T any](first *T) followed[T] {
	return followed[T]{now: first, pending: make(chan *T, 1)}
}

// follow begins to leave each change of the file in pending, until ctx ends.
func (f *followed[T]) follow(ctx context.Context) {
	go func(last *T) {
		for f.file != nil && sleep.For(ctx, followInterval) == nil {
			if value := f.file.Get(); value != last {
				select {
				case <-f.pending: // it was never applied
				default:
				}
				last = value
				f.pending <- value
			}
		}
	}(f.now)
}

// catchUp takes a pending change, if there is one.
func (f *followed[T]) catchUp() {
	select {
	case f.now = <-f.pending:
	default:
	}
}

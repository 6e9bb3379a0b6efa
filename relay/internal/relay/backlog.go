package relay

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/joboption"
)

// After a count, the relay rests for countRestFactor times the count's cost, within these bounds.
const (
	countRestFactor                     = 50
	shortestCountRest, longestCountRest = 5 * time.Second, 5 * time.Minute
)

// backlog estimates the due messages in the source, so that the pools can grow for them. The estimate is the last count,
// less the messages that have left since it began. It is safe for concurrent use.
type backlog struct {
	filled chan struct{} // gets a value when the producer becomes full

	mu       sync.Mutex
	left     int64 // the messages that the producer has decided
	end      int64 // the value of left at which the counted messages are gone
	known    bool  // the last count has succeeded
	lastFull time.Time
}

// announcing returns a client for one batch of so many messages, which tells the producer how many others wait.
func (b *backlog) announcing(api *httpapi.Client, messages int) *httpapi.Client {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.known {
		return api
	}
	c := *api
	c.Header = api.Header.Clone()
	c.Header.Set(joboption.BacklogHeader, strconv.FormatInt(max(b.end-b.left-int64(messages), 0), 10))
	return &c
}

// decided records messages that leave the source.
func (b *backlog) decided(messages int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.left += int64(messages)
}

// full records that a message has found no room. If that is new, it asks for a count.
func (b *backlog) full() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Since(b.lastFull) >= fullHold {
		select {
		case b.filled <- struct{}{}:
		default:
		}
	}
	b.lastFull = time.Now()
}

func (b *backlog) count(ctx context.Context, from Source) (Counts, error) {
	b.mu.Lock()
	before := b.left
	b.mu.Unlock()
	counts, err := from.Count(ctx)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.known = counts.Waiting != nil; b.known {
		b.end = before + *counts.Waiting - counts.Later
	}
	return counts, err
}

// keepCounting counts until stop is called, also while the producer is away. Counts cost a connection or billed
// requests. So unless atOnce is set, they begin only when the producer is first full.
func (b *backlog) keepCounting(ctx context.Context, from Source, atOnce bool, counted func(Counts, error)) (stop func()) {
	if b.filled = make(chan struct{}, 1); atOnce {
		b.filled <- struct{}{}
	}
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		var next <-chan time.Time
		for {
			select {
			case <-ctx.Done():
				return
			case <-b.filled:
			case <-next:
			}
			counts, err := b.count(ctx, from)
			if ctx.Err() != nil {
				return
			}
			counted(counts, err)
			next = time.After(shortestCountRest)
			_ = sleep.For(ctx, min(countRestFactor*counts.Cost, longestCountRest)) // the loop ends with ctx
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

package workpull

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/workpull/internal/core"
)

// RateLimitWorkQueue is a DurableWorkQueue that stores how many jobs have started lately, so that a
// rate limit outlives the controller. The count is opaque bytes, usually fewer than 8 KiB for each limit.
// The same bytes have the lanes, and say since when jobs have waited. They are therefore also saved every few seconds while a backlog changes.
type RateLimitWorkQueue interface {
	DurableWorkQueue

	// SaveStarts replaces the count. Loads keep it. A write that was given up must not replace a later one.
	SaveStarts(ctx context.Context, epoch QueueEpoch, starts []byte) error

	// Starts returns the count that was saved last, in any epoch. It is empty if none was saved.
	// Like a write, it is ErrQueueFenced for every epoch but the latest.
	Starts(ctx context.Context, epoch QueueEpoch) ([]byte, error)
}

// startsValues is the JSON form of core.StoredStarts.
type startsValues struct {
	Epoch uint64 `json:"epoch"`
	// Each tally has its jobs, its wall time in nanoseconds since 1970, and its interval in nanoseconds.
	Tallies [][3]int64 `json:"tallies,omitempty"`
	// Lanes has the tallies of the lanes with limits of their own.
	Lanes map[string][][3]int64 `json:"lanes,omitempty"`
	Waits core.Waits            `json:"waits,omitzero"`
	// Known are the lanes themselves.
	Known lanes.Memory `json:"known,omitempty"`
}

// loadStarts returns the starts that a loaded queue has. It marks a complete count with
// the new epoch. So the next controller can tell an idle predecessor from one that stores no starts.
func (q queueClient) loadStarts(ctx context.Context, epoch uint64) (starts *core.StoredStarts, err error) {
	err = q.retry.do(ctx, func(ctx context.Context) error {
		data, err := q.store.Starts(ctx, QueueEpoch{epoch})
		if err == nil {
			starts, err = q.decodeStarts(data)
		}
		return retryIfFull(err)
	})
	if err != nil || !starts.CompleteAt(epoch) {
		return starts, err
	}
	return starts, q.retry.do(ctx, func(ctx context.Context) error {
		return retryIfFull(q.saveStarts(ctx, &core.StoredStarts{Epoch: epoch, Tallies: starts.Tallies, Waits: starts.Waits, Lanes: starts.Lanes}))
	})
}

func (c clock) decodeStarts(data []byte) (*core.StoredStarts, error) {
	var values startsValues
	if len(data) > 0 {
		if err := json.Unmarshal(data, &values); err != nil {
			return nil, fmt.Errorf("decode the count of the rate limit: %w: %w", err, ErrQueueConflict)
		}
	}
	now, wall := c.now()
	starts := &core.StoredStarts{Epoch: values.Epoch, Waits: values.Waits, Lanes: values.Known}
	add := func(lane string, tallies [][3]int64) {
		for _, t := range tallies {
			starts.Tallies = append(starts.Tallies, core.Tally{Jobs: int(t[0]), At: now + time.Unix(0, t[1]).Sub(wall), Interval: time.Duration(t[2]), Lane: lane})
		}
	}
	add("", values.Tallies)
	for lane, tallies := range values.Lanes {
		add(lane, tallies)
	}
	return starts, nil
}

func (q queueClient) saveStarts(ctx context.Context, starts *core.StoredStarts) error {
	now, wall := q.now()
	values := startsValues{Epoch: starts.Epoch, Waits: starts.Waits, Known: starts.Lanes, Lanes: map[string][][3]int64{}}
	if starts.Incomplete {
		values.Epoch = 0
	}
	for _, t := range starts.Tallies {
		if tally := [3]int64{int64(t.Jobs), wall.Add(t.At - now).UnixNano(), int64(t.Interval)}; t.Lane == "" {
			values.Tallies = append(values.Tallies, tally)
		} else {
			values.Lanes[t.Lane] = append(values.Lanes[t.Lane], tally)
		}
	}
	data, err := json.Marshal(values)
	if err != nil {
		return err
	}
	return q.store.SaveStarts(ctx, QueueEpoch{starts.Epoch}, data)
}

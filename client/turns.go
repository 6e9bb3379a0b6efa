package client

import (
	"container/list"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/httpapi"
)

// turns keeps the calls of one client in order if they submit the same unique key. A call is sent when the earlier ones
// with its keys have ended, because any request may have to be repeated.
type turns struct {
	mu    sync.Mutex
	byKey map[string]*list.List // of *turn, the oldest first
}

// turn is one call.
type turn struct {
	places map[string]*list.Element // by key
	behind int                      // the keys for which it is not the first
	began  time.Time
	ready  chan struct{} // closed when behind is 0
	outage error         // of an earlier call, for which this one has waited for all its patience
}

// do calls submit when it is the turn of a call with these keys. If an earlier call gives up, so do those that have
// waited for the whole patience. Otherwise each would wait for the patience of all before it.
func (t *turns) do(ctx context.Context, patience time.Duration, keys []string, submit func() error) (err error) {
	own := t.enter(keys)
	if own == nil {
		return submit()
	}
	defer func() { t.leave(own, patience, err) }()
	select {
	case <-own.ready:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if own.outage != nil {
		return own.outage
	}
	return submit()
}

// enter returns nil if all keys are empty.
func (t *turns) enter(keys []string) (own *turn) {
	for _, key := range keys {
		if key = strings.TrimSpace(key); key == "" {
			continue
		}
		if own == nil {
			own = &turn{places: map[string]*list.Element{}, began: time.Now(), ready: make(chan struct{})}
		}
		own.places[key] = nil
	}
	if own == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for key := range own.places {
		if t.byKey[key] == nil {
			t.byKey[key] = list.New()
		} else {
			own.behind++
		}
		own.places[key] = t.byKey[key].PushBack(own)
	}
	if own.behind == 0 {
		close(own.ready)
	}
	return own
}

func (t *turns) leave(own *turn, patience time.Duration, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for key, place := range own.places {
		line := t.byKey[key]
		wasFirst := line.Front() == place
		if line.Remove(place); line.Len() == 0 {
			delete(t.byKey, key)
		} else if next, _ := line.Front().Value.(*turn); wasFirst {
			if errors.Is(err, httpapi.ErrUnavailable) && time.Since(next.began) >= patience {
				next.outage = err
			}
			if next.behind--; next.behind == 0 {
				close(next.ready)
			}
		}
	}
}

package page

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

const (
	// listInterval is the pause between two lists of the Producers, and readInterval that between other readings.
	listInterval, readInterval = 3 * time.Second, time.Second
	// readTimeout bounds one reading.
	readTimeout = 5 * time.Second
	// idleAfter ends a watch that no browser uses. The timers of a hidden tab run once a minute.
	idleAfter = 3 * time.Minute
)

// watches keeps one watch running while a browser asks for it.
type watches struct {
	ctx  context.Context
	site site.Site

	mu      sync.Mutex
	current *watch
	idle    *time.Timer
}

// watch reads a site repeatedly. Requests share its readings, so a second tab costs the cluster nothing.
type watch struct {
	begun chan struct{} // is closed when the Producers, the pools and the pods have been read once

	mu sync.Mutex
	readings
}

// readings are the latest answers. Their slices are replaced, and never changed.
type readings struct {
	producers []reading
	pools     []site.Pool
	pods      []site.Pod
	// After an error, the Producers and the pools are the last known ones.
	listErr, poolsErr, podsErr error
}

// reading is what is known of one Producer. Before its first answer it has neither status nor err.
type reading struct {
	*site.Producer
	status  *producer.Status
	err     error // an *absence
	history history
	// sources and crashes come from the latest list of Producers. The Producer itself is kept from the first list, because it holds the connections.
	sources []v1alpha1.SourceStatus
	crashes string
	stop    context.CancelFunc // ends its readings
	// healthy ends with the error of the next reading that fails.
	healthy context.Context
	fail    context.CancelCauseFunc
}

// latest returns the readings. It starts a watch if there is none, and waits for its first lists.
func (all *watches) latest(ctx context.Context) (readings, error) {
	all.mu.Lock()
	if all.current == nil || !all.idle.Reset(idleAfter) {
		ctx, stop := context.WithCancel(all.ctx)
		all.current, all.idle = startWatch(ctx, all.site), time.AfterFunc(idleAfter, stop)
	}
	w := all.current
	all.mu.Unlock()
	select {
	case <-w.begun:
	case <-ctx.Done():
		return readings{}, context.Cause(ctx)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.readings, nil
}

// producer returns the reading of a Producer.
func (all *watches) producer(ctx context.Context, name string) (*reading, error) {
	r, err := all.latest(ctx)
	if err != nil {
		return nil, err
	}
	return r.find(all.site, name)
}

func (r *readings) find(where site.Site, name string) (*reading, error) {
	var names []string
	for i := range r.producers {
		if names = append(names, r.producers[i].Name); names[i] == name {
			return &r.producers[i], nil
		}
	}
	if r.listErr != nil {
		return nil, r.listErr
	}
	return nil, &site.NotFoundError{Site: where, Kind: "Producer", Name: name, Known: names}
}

func startWatch(ctx context.Context, where site.Site) *watch {
	w := &watch{begun: make(chan struct{})}
	var first sync.WaitGroup
	keep(ctx, w, &first, listInterval, where.Producers, func(producers []*site.Producer, err error) {
		if w.listErr = err; err == nil {
			w.follow(ctx, producers)
		}
	})
	keep(ctx, w, &first, readInterval, where.Pools, func(pools []site.Pool, err error) {
		if w.poolsErr = err; err == nil {
			w.pools = pools
		}
	})
	keep(ctx, w, &first, readInterval, where.WatchPods(ctx), func(pods []site.Pod, err error) { w.pods, w.podsErr = pods, err })
	go func() {
		first.Wait()
		close(w.begun)
	}()
	return w
}

// keep reads a value repeatedly in the background, until ctx ends. It calls store with the lock of
// the watch. The WaitGroup is done after the first reading.
func keep[T any](ctx context.Context, w *watch, first *sync.WaitGroup, pause time.Duration, read func(context.Context) (T, error), store func(T, error)) {
	once := func() {
		limited, cancel := context.WithTimeoutCause(ctx, readTimeout, fmt.Errorf("no answer within %s", readTimeout))
		defer cancel()
		value, err := read(limited)
		w.mu.Lock()
		defer w.mu.Unlock()
		store(value, err)
	}
	first.Go(func() {
		once()
		go func() {
			for sleep.For(ctx, pause) == nil {
				once()
			}
		}()
	})
}

// follow starts to read the Producers that are new, and stops for those that are gone. The caller has the lock.
func (w *watch) follow(ctx context.Context, listed []*site.Producer) {
	before := map[string]reading{}
	for _, r := range w.producers {
		before[r.Key+r.URL] = r
	}
	w.producers = nil
	for _, p := range listed {
		r, known := before[p.Key+p.URL]
		if delete(before, p.Key+p.URL); !known {
			ctx, stop := context.WithCancel(ctx)
			r = reading{Producer: p, stop: stop}
			r.healthy, r.fail = context.WithCancelCause(context.Background())
			keep(ctx, w, new(sync.WaitGroup), readInterval, p.Status, func(s *producer.Status, err error) { w.record(p, s, err) })
		}
		r.sources, r.crashes = p.Sources, p.Crashes
		w.producers = append(w.producers, r)
	}
	for _, gone := range before {
		gone.stop()
	}
}

// record stores an answer of a producer. The caller has the lock.
func (w *watch) record(p *site.Producer, status *producer.Status, err error) {
	if i := slices.IndexFunc(w.producers, func(r reading) bool { return r.Producer == p }); i >= 0 {
		w.producers = slices.Clone(w.producers)
		r := &w.producers[i]
		if err != nil {
			status, err = nil, absenceOf(status, err, r.crashes) // it has no counts
			r.fail(err)
			r.healthy, r.fail = context.WithCancelCause(context.Background())
		}
		r.status, r.err, r.history = status, err, r.history.with(sampleOf(time.Now(), status, w.poolsOf(p.Name)))
	}
}

func (r *readings) poolsOf(producer string) []site.Pool {
	return slices.DeleteFunc(slices.Clone(r.pools), func(p site.Pool) bool { return p.Producer != producer })
}

// problems says what could not be read. A site without pools has no problem.
func (r *readings) problems() (all []string) {
	if r.listErr != nil {
		return []string{r.listErr.Error()}
	}
	if r.poolsErr != nil && !errors.Is(r.poolsErr, site.ErrNoPools) {
		all = append(all, "the pools cannot be read: "+r.poolsErr.Error())
	}
	if r.podsErr != nil && !errors.Is(r.podsErr, site.ErrNoPools) {
		all = append(all, "only registered pods are shown: "+r.podsErr.Error())
	}
	return all
}

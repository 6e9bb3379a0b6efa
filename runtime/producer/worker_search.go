package producer

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/tochemey/goakt/v3/actor"
	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// A new producer cannot rely on DNS to bring its workers to it. Caches keep the old address for 30 s, and a worker
// whose old producer still answers does not look the name up. So the new producer announces itself to the pods of its
// pools. It dispatches none of the loaded jobs while a pod that may still run one of them has not registered
// (docs/decisions/020-contact-without-dns.md).

const (
	// adoptionTime is how long loaded jobs wait for workers that may already run them. In Kubernetes it counts from the
	// registration of the last slot.
	adoptionTime = 3 * time.Second
	// searchTime bounds the whole wait of the loaded jobs. It outlasts a DNS cache of 30 s, for workers that ignore
	// announcements.
	searchTime = 35 * time.Second
	// searchPause is the pause between two rounds of announcements.
	searchPause = 500 * time.Millisecond
	// After searchTime, pods that are older than the dispatcher still get an announcement every latePause, for
	// lateTime.
	lateTime  = 10 * time.Minute
	latePause = 10 * time.Second
	// announceAtOnce bounds the announcements in progress. An announcement to a silent pod takes 500 ms.
	announceAtOnce = 512
)

// startSearch begins to search for the workers of a new dispatcher, and returns the function that ends it.
func (p *process) startSearch(ctx context.Context, dispatcher *actor.PID) (stop func()) {
	if p.pods == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	s := p.settings
	ws := &workerSearch{
		pods: p.pods, logger: p.logger, endpoint: p.endpoint, dispatcher: dispatcher, limit: p.searchTime,
		producer: s.Producer, port: s.RemotingPort,
		lease: cmp.Or(s.WorkerLease, workpull.DefaultLease), begun: time.Now(),
	}
	ws.hold(ctx, p.searchTime)
	var running sync.WaitGroup
	running.Go(func() { ws.run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// workerSearch finds the workers of one dispatcher. Until they have registered, or its limit has passed, it keeps the
// controller from dispatching the loaded jobs.
type workerSearch struct {
	pods       *node.Pods
	logger     *slog.Logger
	endpoint   *jobs.Endpoint
	dispatcher *actor.PID
	limit      time.Duration // bounds the wait of the loaded jobs
	producer   string
	port       int // the remoting port, which is the same in all pods
	lease      time.Duration
	begun      time.Time

	registered []workpull.WorkerSnapshot // the workers in the controller's last snapshot
}

// run announces the dispatcher to worker pods. It returns after searchTime, or up to lateTime later while a pod that is
// older than the dispatcher has not registered. During searchTime, newer pods get announcements too, because DNS caches
// mislead them as well.
func (ws *workerSearch) run(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, ws.limit+lateTime)
	defer cancel() // ends the watch
	loaded, _ := ws.endpoint.Inspect(ctx)
	running, err := ws.pods.Workers(ctx, ws.producer)
	if err != nil {
		return
	}
	earlier := running()
	for holding := time.Since(ws.begun) < ws.limit; ; {
		pods := running()
		if time.Since(ws.begun) >= ws.limit {
			maps.DeleteFunc(pods, func(uid string, _ node.WorkerPod) bool { return earlier[uid] == node.WorkerPod{} })
		}
		missing := ws.announce(ctx, pods)
		waited := time.Since(ws.begun)
		left, awaited := ws.limit-waited, false
		for uid := range earlier {
			answers, ok := missing[uid]
			if !ok {
				delete(earlier, uid)
			}
			// The jobs wait for a silent pod for one lease, as they do for any worker that is cut off.
			awaited = awaited || ok && left > 0 && (answers || waited < ws.lease)
		}
		switch {
		case awaited:
			ws.hold(ctx, left)
		case holding:
			ws.hold(ctx, min(left, adoptionTime))
			if loaded.Epoch != 0 && loaded.Waiting > 0 {
				ws.warn(earlier, waited)
			}
		}
		holding = awaited
		wait := searchPause
		if left <= 0 {
			wait = latePause
		}
		if left <= 0 && len(earlier) == 0 || sleep.For(ctx, wait) != nil {
			return
		}
	}
}

// announce sends an announcement to each pod that has no registered slot. The result has an entry, by UID, for each pod
// that may still have an unregistered slot. The entry is true if the pod has answered.
func (ws *workerSearch) announce(ctx context.Context, pods map[string]node.WorkerPod) map[string]bool {
	if snapshot, err := ws.endpoint.Inspect(ctx); err == nil {
		ws.registered = snapshot.Workers
	}
	slots, missing := map[string]int{}, map[string]bool{}
	for _, w := range ws.registered {
		uid, _, _ := strings.Cut(w.Identity, "/")
		slots[uid]++
	}
	for uid, n := range slots {
		if n < pods[uid].Slots { // on a busy processor, the last slot follows many seconds after the first
			missing[uid] = true
		}
		delete(pods, uid)
	}
	var (
		mu    sync.Mutex
		calls errgroup.Group
	)
	calls.SetLimit(announceAtOnce)
	for uid, pod := range pods {
		calls.Go(func() error {
			mayFollow, err := workpull.Announce(ctx, ws.dispatcher, pod.Host, ws.port)
			// A pod whose worker has not started runs no job. If the worker has started, a NetworkPolicy may have
			// refused the connection, so the pod counts as silent.
			if errors.Is(err, syscall.ECONNREFUSED) && !pod.Started {
				return nil
			}
			if mayFollow || err != nil {
				mu.Lock()
				defer mu.Unlock()
				missing[uid] = err == nil
			}
			return nil
		})
	}
	_ = calls.Wait()
	return missing
}

func (ws *workerSearch) hold(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, jobs.QueryTimeout)
	defer cancel()
	// The error does not matter: a late request still takes effect, and a stopped controller holds nothing.
	_ = workpull.HoldLoaded(ctx, ws.dispatcher, d)
}

// warn logs that the loaded jobs no longer wait for some pods, and names one of them. It logs nothing if no pod is
// missing.
func (ws *workerSearch) warn(missing map[string]node.WorkerPod, waited time.Duration) {
	for _, pod := range missing {
		ws.logger.Warn("worker pods have not registered since the producer started; jobs that they still run may run twice",
			"pods", len(missing), "pod", pod.Name, "waited", waited.Round(time.Second).String())
		return
	}
}

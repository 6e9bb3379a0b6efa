package producer

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/workpull"
)

// A new producer cannot wait for DNS to bring its workers: caches keep the old address for 30 s,
// and a worker whose old producer still answers does not ask. So it announces itself to the pods of
// its pools, and holds the loaded jobs while a pod that may still run one has not registered
// (docs/decisions/020-contact-without-dns.md).

const (
	// settle is how long loaded jobs wait for workers that run them already. In Kubernetes it counts
	// from the registration of the last slot.
	settle = 3 * time.Second
	// gatherTime bounds that wait. It covers a DNS cache of 30 s, for workers that ignore announcements.
	gatherTime = 35 * time.Second
	// gatherPause is the pause between two rounds of announcements.
	gatherPause = 500 * time.Millisecond
	// After gatherTime, pods from before the producer are still called for lateTime, with latePause.
	lateTime  = 10 * time.Minute
	latePause = 10 * time.Second
	// announceAtOnce bounds the announcements that are under way. A silent pod takes 500 ms.
	announceAtOnce = 512
)

// startGather begins to gather the workers of a new endpoint, and returns the function that ends it.
func (p *process) startGather(ctx context.Context, endpoint *actor.PID) (stop func()) {
	if p.pods == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	s := p.settings
	g := &gathering{
		process: p, endpoint: endpoint, producer: s.Producer, port: s.RemotingPort,
		lease: cmp.Or(s.WorkerLease, workpull.DefaultLease), begun: time.Now(),
	}
	g.hold(ctx, p.gatherTime)
	var running sync.WaitGroup
	running.Go(func() { g.run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// gathering is the search for the workers of one endpoint.
type gathering struct {
	process  *process
	endpoint *actor.PID
	producer string
	port     int // of remoting, the same in all pods
	lease    time.Duration
	begun    time.Time

	registered []workpull.WorkerSnapshot // by the controller's last answer
}

// run returns after gatherTime if no pod from before the endpoint is missing, and else after lateTime.
// Later pods are called during gatherTime too, because DNS caches mislead them as well.
func (g *gathering) run(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, g.process.gatherTime+lateTime)
	defer cancel() // ends the watch
	loaded, _ := g.process.source.inspect(ctx)
	running, err := g.process.pods.Workers(ctx, g.producer)
	if err != nil {
		return
	}
	earlier := running()
	for holding := time.Since(g.begun) < g.process.gatherTime; ; {
		pods := running()
		if time.Since(g.begun) >= g.process.gatherTime {
			maps.DeleteFunc(pods, func(uid string, _ node.WorkerPod) bool { return earlier[uid] == node.WorkerPod{} })
		}
		missing := g.announce(ctx, pods)
		waited := time.Since(g.begun)
		left, awaited := g.process.gatherTime-waited, false
		for uid := range earlier {
			answers, ok := missing[uid]
			if !ok {
				delete(earlier, uid)
			}
			// A silent pod gets as long as any worker that is cut off.
			awaited = awaited || ok && left > 0 && (answers || waited < g.lease)
		}
		switch {
		case awaited:
			g.hold(ctx, left)
		case holding:
			g.hold(ctx, min(left, settle))
			if loaded.Epoch != 0 && loaded.Waiting > 0 {
				g.warn(earlier, waited)
			}
		}
		holding = awaited
		wait := gatherPause
		if left <= 0 {
			wait = latePause
		}
		if left <= 0 && len(earlier) == 0 || pause(ctx, wait) != nil {
			return
		}
	}
}

// announce calls the pods that have not registered. For each pod that may have an unregistered slot, it returns
// whether the pod answered, by UID.
func (g *gathering) announce(ctx context.Context, pods map[string]node.WorkerPod) map[string]bool {
	if snapshot, err := g.process.source.inspect(ctx); err == nil {
		g.registered = snapshot.Workers
	}
	slots, missing := map[string]int{}, map[string]bool{}
	for _, w := range g.registered {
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
			mayFollow, err := workpull.Announce(ctx, g.endpoint, pod.Host, g.port)
			// If the worker has started, a refusal may come from a NetworkPolicy, and counts as silence.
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

func (g *gathering) hold(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	_ = workpull.HoldLoaded(ctx, g.endpoint, d) // a late order is still carried out, and a stopped controller holds nothing
}

// warn names one of the pods that the loaded jobs no longer wait for, if there are any.
func (g *gathering) warn(missing map[string]node.WorkerPod, waited time.Duration) {
	for _, pod := range missing {
		g.process.logger.Warn("worker pods have not registered since the producer started; jobs that they still run may run twice",
			"pods", len(missing), "pod", pod.Name, "waited", waited.Round(time.Second).String())
		return
	}
}

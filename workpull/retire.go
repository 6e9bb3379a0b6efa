package workpull

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tochemey/goakt/v3/actor"

	"github.com/workpull/operator/workpull/internal/core"
)

// Retirement is what a producer's controller knows of a worker that it was
// told to retire.
type Retirement struct {
	// Session of the controller that answers: one after a restart may know
	// less than the one before.
	Session uint64
	// Known is false for a worker that is not registered: it may hold
	// anything.
	Known bool
	// Held counts the jobs that the worker may hold, those on their way to it
	// among them.
	Held int
}

// Retire gives the worker of that identity nothing from here on, until
// Release, however often it registers again. What it runs it may finish; what
// it has not started goes to others. A worker remembers its retirement
// for a producer that restarts.
func Retire(ctx context.Context, producer *actor.PID, identity string) (Retirement, error) {
	var retirement Retirement
	err := order(ctx, producer, func(p *core.Producer, now time.Duration) {
		retirement = Retirement(p.Retire(now, identity))
	})
	if err != nil {
		return Retirement{}, fmt.Errorf("retire %s: %w", identity, err)
	}
	return retirement, nil
}

// Release ends a worker's retirement. A worker whose pod is retired stays
// retired until ReleasePods.
func Release(ctx context.Context, producer *actor.PID, identity string) error {
	err := order(ctx, producer, func(p *core.Producer, now time.Duration) { p.Release(now, identity) })
	if err != nil {
		return fmt.Errorf("release %s: %w", identity, err)
	}
	return nil
}

// PodRetirement is what a producer's controller knows of the workers in a pod
// that it was told to retire.
type PodRetirement struct {
	// Session is as in a Retirement.
	Session uint64
	// Workers counts those that are registered. Another one of the pod may hold
	// what an earlier controller gave it.
	Workers int
	// Held counts the jobs that the registered ones may hold. It is not 0 until the queue has stored their
	// confirmations, because only they could repeat those to the next controller.
	Held int
}

// RetirePods does what Retire does for every worker of some pods, also for those
// that register later: a pod that is still starting can be retired. The workers of
// a pod are those whose identity has the pod's name before its first slash. The answer
// has the order of the pods. While the controller loads its queue, no worker can
// register and RetirePods waits. After an error the pods may be retired.
func RetirePods(ctx context.Context, producer *actor.PID, pods ...string) ([]PodRetirement, error) {
	if err := checkPods(pods); err != nil {
		return nil, fmt.Errorf("retire pods: %w", err)
	}
	var answer []PodRetirement
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		known := p.RetirePods(now, pods)
		answer = make([]PodRetirement, len(known))
		for i := range known {
			answer[i] = PodRetirement(known[i])
		}
		return !loading(producer, p)
	})
	if err != nil {
		return nil, fmt.Errorf("retire the workers of %s: %w", strings.Join(pods, ", "), err)
	}
	return answer, nil
}

// ReleasePods ends the retirement of pods and of each registered worker in them. A worker
// that an earlier controller retired and that registers later is retired.
func ReleasePods(ctx context.Context, producer *actor.PID, pods ...string) error {
	if err := checkPods(pods); err != nil {
		return fmt.Errorf("release pods: %w", err)
	}
	err := order(ctx, producer, func(p *core.Producer, now time.Duration) { p.ReleasePods(now, pods) })
	if err != nil {
		return fmt.Errorf("release the workers of %s: %w", strings.Join(pods, ", "), err)
	}
	return nil
}

// SetUnready replaces the set of pods whose workers get a job only when no other worker can take
// it. Pods are named as for RetirePods. A new session starts with an empty set.
func SetUnready(ctx context.Context, producer *actor.PID, pods ...string) error {
	if err := checkPods(pods); err != nil {
		return fmt.Errorf("set the unready pods: %w", err)
	}
	pods = slices.Clone(pods) // the order may be carried out after ctx has ended
	if err := order(ctx, producer, func(p *core.Producer, now time.Duration) { p.SetUnready(now, pods) }); err != nil {
		return fmt.Errorf("set the unready pods: %w", err)
	}
	return nil
}

func checkPods(pods []string) error {
	for _, pod := range pods {
		if pod == "" || strings.Contains(pod, "/") {
			return fmt.Errorf("pod %q: wanted a name that is not empty and has no slash", pod)
		}
	}
	return nil
}

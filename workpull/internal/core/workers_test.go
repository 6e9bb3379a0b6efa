package core

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// roster is the part workers without a Producer.
type roster struct {
	workers
	held heldJobs
	last uint64 // id of a binding or a job
}

func newRoster(packed bool) *roster {
	c := &roster{held: heldJobs{out: &effects{}}}
	c.restart(c.held.out, 1, workerLimits{lease: testLease, packed: packed, bufferBytes: 1 << 20, sendingBytes: 1 << 20})
	c.setCrews(0, nil, func(string) *crew { return nil })
	return c
}

// join binds a worker of a pod with one process, which asks for ten jobs.
func (c *roster) join(pod int) *binding {
	c.last++
	b := c.add(0, Peer(fmt.Sprint(c.last)), Registration{Identity: fmt.Sprintf("%d/%d", pod, c.last), Host: fmt.Sprint(pod)}, c.last)
	b.grantDemand(&Control{RequestedUpTo: 10})
	c.index(b)
	return b
}

// give dispatches a new job to the next worker, and returns that worker or nil.
func (c *roster) give() *binding {
	b := c.nextWorker(c.unassigned, true)
	if b != nil {
		c.last++
		j := &Job{ID: fmt.Sprint(c.last), StoreSequence: c.last, state: jobDispatched}
		c.held.add(j)
		c.place(0, b, j, true)
		c.endTurn(b)
		c.index(b)
	}
	return b
}

func (c *roster) leave(b *binding) {
	e := c.beginEnd(0, b)
	for b.jobs.length > 0 {
		c.held.finish(b.takeLast())
	}
	c.remove(e, ReasonStopped)
}

func TestWorkersTakeTurnsUnlessDispatchIsPacked(t *testing.T) {
	for packed, want := range map[bool][]string{false: {"0", "1", "0", "1"}, true: {"0", "0", "1", "1"}} {
		c := newRoster(packed)
		for i := range 4 {
			c.join(i % 2)
		}
		var pods []string
		for range 4 {
			pods = append(pods, c.give().pod.name)
		}
		require.Equal(t, want, pods)
	}
}

func TestTheSetsOfWorkersFollowEveryChange(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	c := newRoster(true)
	for range 3000 {
		bound := slices.Collect(c.all)
		if len(bound) < 2 {
			c.join(random.IntN(3))
			continue
		}
		switch b := bound[random.IntN(len(bound))]; random.IntN(9) {
		case 0:
			c.join(random.IntN(3))
		case 1:
			c.leave(b)
		case 2:
			c.sendFailed(0, b)
		case 3:
			c.retired.retire(b.reg.Identity)
			c.followRetirement(b)
		case 4:
			c.setUnready([]string{b.pod.name})
		case 5:
			held := b.holds()
			c.beginControl(0, b, &Control{Kind: Request})
			for b.held > 0 {
				c.held.finish(b.confirmNext(0))
			}
			b.grantDemand(&Control{Confirmed: b.confirmed, RequestedUpTo: b.confirmed + 10})
			c.afterJobsLeft(0, b, held)
		default:
			if b = c.give(); b != nil {
				require.False(t, b.retired || b.reach.suspended)
			}
		}
		require.NoError(t, c.check(&c.held))
	}
	require.Less(t, len(c.ordered), 200, "the positions of ended bindings are not reused")
}

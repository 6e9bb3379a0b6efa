package core

import (
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/job"
)

// gated returns a rig with four slots whose producer actor reserves places at a gate.
func gated(t *testing.T, limit, groupConcurrency int) (*rig, *admission.Gate) {
	w, gate := newRig(t, ProducerConfig{StoreAhead: limit, Credits: 64, Packed: true, GroupConcurrency: groupConcurrency}, 1, 4), admission.New(limit)
	w.p.Limited, w.p.Gate = true, gate
	w.p.openGate()
	return w, gate
}

// The children of all parents would not fit into the memory, and those of the running ones not into their room.
// Another tenant submits a job each second.
func TestParentsMakeProgressInAFullBacklog(t *testing.T) {
	const parents, children, fit, others = 60, 100, 7000, 40
	plain, tenant := func(int) job.Options { return job.Options{} }, func(int) job.Options { return job.Options{Group: "tenant"} }
	ownGroup := func(parent int) job.Options { return job.Options{Group: strconv.Itoa(parent)} }
	for name, c := range map[string]struct {
		parent, child    func(parent int) job.Options
		groupConcurrency int
		othersWait       time.Duration // at most
	}{
		"without options":    {plain, plain, 0, 2 * overflowAfter},
		"low children":       {plain, func(int) job.Options { return job.Options{Priority: job.Low} }, 0, 2 * overflowAfter},
		"high parents":       {func(int) job.Options { return job.Options{Priority: job.High} }, plain, 0, 2 * overflowAfter},
		"grouped children":   {plain, ownGroup, 0, 2 * overflowAfter},
		"a limited group":    {tenant, tenant, 2, time.Second},
		"a group per parent": {ownGroup, ownGroup, 0, time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			w, gate := gated(t, parents, c.groupConcurrency)
			w.p.Budget.Jobs = fit * (jobBytes + optionsBytes)
			w.options = func(n int) job.Options {
				switch {
				case n < 0:
					return job.Options{Group: "other"}
				case n < parents:
					return c.parent(n)
				}
				return c.child((n - parents) / children)
			}
			began := w.now
			w.handler = func(_, n int) (time.Duration, bool) {
				if waited := w.now - began + time.Duration(n)*time.Second; n < 0 && waited > c.othersWait {
					t.Errorf("job %d of the other tenant has waited for %v", n, waited)
				}
				return 100 * time.Millisecond, false
			}
			var submit func(n, last int, done func())
			submit = func(n, last int, done func()) {
				o := w.options(n)
				for ; n < last && gate.Reserve(strconv.Itoa(n), admission.Kind{Group: o.Group, Priority: o.Priority}, true) == nil; n++ {
					w.submit(0, n)
				}
				if n == last {
					w.after(time.Millisecond, done)
				} else {
					w.after(100*time.Millisecond, func() { submit(n, last, done) })
				}
			}
			w.before = func(n int, done func()) {
				if n < 0 || n >= parents {
					done()
					return
				}
				submit(parents+n*children, parents+(n+1)*children, done)
			}
			w.submitMany(parents, 0)
			for n := 1; n <= others; n++ {
				w.submit(time.Duration(n)*time.Second, -n)
			}
			w.play(6 * time.Minute)
			w.want(parents+parents*children+others, 0)
		})
	}
}

func TestCreditsAtRestAreSeldomRepeated(t *testing.T) {
	w, _ := gated(t, 100, 0)
	requests := 0
	for now := w.now; now < w.now+2*gatedRetry; {
		now += w.p.RetryInterval()
		w.p.Tick(now, w.p.Generation())
		requests += len(w.p.Take())
	}
	require.Equal(t, 2*w.p.cfg.Credits, requests)
}

func TestOnlyAShortDelayCountsAgainstTheLimit(t *testing.T) {
	for backoff, full := range map[time.Duration]bool{LongDelay: true, LongDelay + time.Second: false} {
		w, gate := gated(t, 2, 0)
		w.p.onlyLane().cfg.FirstBackoff = backoff
		w.handler = func(_, _ int) (time.Duration, bool) { return 0, w.now < LongDelay }
		w.submitMany(2, 0)
		w.play(time.Second)
		has, _ := gate.HasRoom(admission.Kind{}, false)
		require.Equal(t, []bool{full, !full}, []bool{w.p.Full(), has})
		w.play(time.Minute)
		w.want(2, 0)
		require.False(t, w.p.Full())
	}
}

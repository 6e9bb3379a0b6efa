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
func gated(t *testing.T, limit int) (*rig, *admission.Gate) {
	w, gate := newRig(t, ProducerConfig{StoreAhead: limit, Credits: 64, Packed: true}, 1, 4), admission.New(limit)
	w.p.Limited, w.p.Gate = true, gate
	w.p.startAdmissions(w.now)
	return w, gate
}

// The children of all parents would not fit into the memory, and those of the running ones not into their room.
func TestParentsMakeProgressInAFullBacklog(t *testing.T) {
	const parents, children, fit = 40, 100, 1500
	for name, options := range map[string]job.Options{"like their parents": {}, "low": {Priority: job.Low}, "in a group": {Group: "children"}} {
		t.Run("children "+name, func(t *testing.T) {
			w, gate := gated(t, parents)
			w.p.Budget.Jobs = fit * (jobBytes + optionsBytes)
			w.options = func(n int) job.Options {
				if n < parents {
					return job.Options{}
				}
				return options
			}
			w.handler = func(_, _ int) (time.Duration, bool) { return 10 * time.Millisecond, false }
			var submit func(n, last int, done func())
			submit = func(n, last int, done func()) {
				for ; n < last && gate.Reserve(strconv.Itoa(n), admission.Kind{Group: options.Group, Priority: options.Priority}, true) == nil; n++ {
					w.submit(0, n)
				}
				if n == last {
					w.after(time.Millisecond, done)
				} else {
					w.after(100*time.Millisecond, func() { submit(n, last, done) })
				}
			}
			w.before = func(n int, done func()) {
				if n >= parents {
					done()
					return
				}
				submit(parents+n*children, parents+(n+1)*children, done)
			}
			w.submitMany(parents, 0)
			w.play(5 * time.Minute)
			w.want(parents+parents*children, 0)
		})
	}
}

func TestCreditsAtRestAreSeldomRepeated(t *testing.T) {
	w, _ := gated(t, 100)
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
		w, gate := gated(t, 2)
		w.p.cfg.FirstBackoff = backoff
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

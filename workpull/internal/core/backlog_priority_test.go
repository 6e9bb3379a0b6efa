package core

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// prioritized returns a rig whose jobs take about a time, and the jobs in the order of their starts.
func prioritized(t *testing.T, slots int, takes time.Duration, priority func(n int) job.Priority) (*rig, *[]int) {
	w, started := newRig(t, ProducerConfig{StoreAhead: 20_000, Credits: 64, Packed: true}, 1, slots), new([]int)
	w.options = func(n int) job.Options { return job.Options{Priority: priority(n)} }
	w.handler = func(_, n int) (time.Duration, bool) {
		*started = append(*started, n)
		return takes + takes*time.Duration(n%7)/10, false
	}
	return w, started
}

func highIfNegative(n int) job.Priority {
	if n < 0 {
		return job.High
	}
	return job.Low
}

func TestHighJobStartsNextBeforeTenThousandLowOnes(t *testing.T) {
	w, started := prioritized(t, 50, time.Second, highIfNegative)
	for n := range 10_000 {
		w.submit(0, n)
	}
	w.play(5050 * time.Millisecond)
	require.Equal(t, 50, w.p.Snapshot(w.now).Buffered)
	before := len(*started)
	w.submit(0, -1)
	w.play(time.Second)
	require.Equal(t, before, slices.Index(*started, -1))

	w.play(time.Minute)
	require.Equal(t, 50, w.p.Snapshot(w.now).Buffered, "workers buffer jobs again")
}

func TestOneJobInTenHasALowerPriority(t *testing.T) {
	submitted := "nll" + strings.Repeat("h", 100) + strings.Repeat("n", 11)
	w, started := prioritized(t, 1, time.Second, func(n int) job.Priority {
		return map[byte]job.Priority{'h': job.High, 'l': job.Low}[submitted[n]]
	})
	for n := range submitted {
		w.submit(0, n)
	}
	w.play(3 * time.Minute)
	var order []byte
	for _, n := range *started {
		order = append(order, submitted[n])
	}
	require.Equal(t, "n"+strings.Repeat("hhhhhhhhhn", 9)+"hhhhhhhhhl"+"hhhhhhhhhn"+"hnl", string(order))
}

func TestFrequentHighJobsCauseFewRecalls(t *testing.T) {
	w, started := prioritized(t, 50, time.Second, highIfNegative)
	for n := range 4000 {
		w.submit(0, n)
		w.submit(time.Duration(n)*500*time.Millisecond, -1-n)
	}
	w.play(100 * time.Second)
	require.Less(t, int(w.p.Totals().Recalled), len(*started)/unbufferedRounds)
}

func TestHighJobGoesBeforeLowOnesThatWaitForAnotherPod(t *testing.T) {
	w, healthy := newRig(t, ProducerConfig{StoreAhead: 20_000, Credits: 64, Packed: true}, 2, 8), []int{}
	w.options = func(n int) job.Options { return job.Options{Priority: highIfNegative(n)} }
	w.handler = func(pod, n int) (time.Duration, bool) {
		if pod == 0 {
			return time.Millisecond, true
		}
		healthy = append(healthy, n)
		return time.Second, false
	}
	for n := range 300 {
		w.submit(0, n)
	}
	w.play(8 * time.Second)
	require.Greater(t, w.p.onlyLane().backlog.retries.length(), 100)
	w.submit(0, -1)
	w.play(3 * time.Second) // one backoff, and the end of a running job
	require.Contains(t, healthy, -1)
}

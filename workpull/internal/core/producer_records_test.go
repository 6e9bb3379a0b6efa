package core

import (
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/workpull/internal/ended"
)

// One message of a worker can have the ends of several jobs.
func TestAJobDoesNotGetTheRunningTimeOfItsNeighbor(t *testing.T) {
	const jobs = 2000
	cfg, dice := plain(), rand.New(rand.NewPCG(1, 2))
	w, takes := newRig(t, cfg, 1, 2), map[int]time.Duration{}
	w.p.history = ended.NewMemory(jobs, 0)
	w.dooms, w.handler = true, func(_, n int) (time.Duration, bool) {
		if takes[n] = 0; dice.IntN(20) == 0 {
			takes[n] = time.Duration(dice.IntN(3000)) * time.Millisecond
		}
		return takes[n], dice.IntN(4) == 0
	}
	w.submitTo(0, 0, jobs)
	w.play(10 * time.Minute)
	for n := range jobs {
		j, _ := w.p.Lookup(w.now, strconv.Itoa(n))
		require.True(t, j.State.Ended(), n)
		require.InDelta(t, takes[n].Seconds(), j.Ended.Sub(j.Started).Seconds(), 0.1, "job %d is %s", n, j.State)
	}
}

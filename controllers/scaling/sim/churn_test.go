package main

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Jobs come in bursts, the idle timeout is two seconds, and snapshots are three seconds old. So many workers have a job by
// the time they are told to go. None loses it, because they are asked first.
func TestNoVictimIsInterruptedByStaleSnapshots(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	var jobs []job
	for at := lead; at < time.Hour; at += 6*time.Second + exponential(4*time.Second)(r) {
		for range 20 + r.IntN(80) {
			jobs = append(jobs, job{Arrival: at + time.Duration(r.Float64()*3*float64(time.Second)), Duration: exponential(time.Second)(r)})
		}
	}
	s := invented(time.Second, jobs)
	s.most = 200
	asks := ours{drain: time.Second, idle: 2 * time.Second, delay: 3 * time.Second, hop: 50 * time.Millisecond}
	unasked := asks
	unasked.unasked = true

	require.Zero(t, play(s, &asks).interrupted)
	require.Greater(t, asks.victims, 2000)
	require.Positive(t, asks.refused, "the race did not come about")
	require.Positive(t, play(s, &unasked).interrupted)
}

//go:build e2e && linux

package link

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/internal/testing/await"
)

const megabyte = 1_000_000

// load is a list of sizes, which is repeated.
type load struct {
	name  string
	link  link
	times int
	sizes []int
	share float64 // of the carried bytes that must be theirs, in percent
}

var loads = []load{
	{"1MB", link{megabits: 20}, 70, []int{megabyte}, 80},
	{"20kB", link{megabits: 5}, 900, []int{20_000}, 80},
	{"3kB", link{megabits: 10}, 6000, []int{3000}, 70}, // each job also has an envelope of 400 bytes
	{"mixed", link{megabits: 20}, 5, []int{100, largest, 30_000, megabyte, 100, 5000, 3 * megabyte, 200_000}, 80},
	{"longer than a lease", link{megabits: 3}, 1, []int{largest, 100, megabyte, 100, megabyte}, 80},
}

var pools = []struct{ processes, slots int }{{1, 1}, {1, 16}, {4, 16}}

func TestPayloadsFillASlowLink(t *testing.T) {
	fill(t, largest-4096, func(s *system, size int) { s.submit(size, 0, 0) })
}

func TestResultsFillASlowLink(t *testing.T) {
	fill(t, largestResult, func(s *system, size int) { s.submit(1, size, 0) })
}

// fill counts each job's bytes once, and no headers. So TCP itself reaches 95%. The share of the link
// depends on the machine's speed, so it is only logged.
func fill(t *testing.T, limit int, submit func(s *system, size int)) {
	for _, l := range loads {
		for _, pool := range pools {
			t.Run(fmt.Sprintf("%s/%dx%d", l.name, pool.processes, pool.slots), func(t *testing.T) {
				t.Parallel()
				s, bytes := start(t, l.link, false), 0
				for i := range l.times * len(l.sizes) {
					size := min(limit, l.sizes[i%len(l.sizes)])
					submit(s, size)
					bytes += size
				}
				await.True(t, "the status has all jobs", func() bool { return s.status().Waiting == s.accepted })
				s.addWorkers(pool.processes, pool.slots)
				await.True(t, "a job is dispatched", func() bool { return s.status().Waiting < s.accepted })
				began, ideal := time.Now(), time.Duration(8*bytes/l.link.megabits)*time.Microsecond
				left := s.awaitRest(2*ideal + await.Patience)
				share := 100 * ideal.Seconds() / time.Since(began).Seconds() // at most, if jobs are left
				t.Logf("%d Mbit/s: %d of %d jobs left, %.0f%% of the link, %.2f bytes carried for each, %d runs, %d warnings",
					l.link.megabits, left, s.accepted, share, float64(s.carried())/float64(bytes), len(s.lines(started)), len(s.lines("WARN")))
				assert.Zero(t, left)
				assert.GreaterOrEqual(t, 100*float64(bytes)/float64(s.carried()), l.share)
				assert.Zero(t, len(s.lines("the lease of worker")), "leases that have ended")
				assert.Equal(t, s.accepted, len(s.lines(started)), "runs")
			})
		}
	}
}

// Some jobs end before the restart, some during it, and some after it.
func TestARestartOfADistantProducerRepeatsNoJob(t *testing.T) {
	for _, pool := range []struct{ processes, slots int }{{1, 16}, {4, 16}, {1, 64}, {1, 256}} {
		for _, tls := range []bool{true, false} {
			t.Run(fmt.Sprintf("%dx%d/TLS=%t", pool.processes, pool.slots, tls), func(t *testing.T) {
				s, slots := start(t, link{megabits: 100, roundTrip: 100 * time.Millisecond}, tls), pool.processes*pool.slots
				s.addWorkers(pool.processes, pool.slots)
				await.True(t, "all slots have registered", func() bool { return len(s.status().Workers) == slots })
				for range 10 * slots {
					s.submit(100, 0, 0)
				}
				s.awaitRest(await.Patience)
				for i := range slots {
					s.submit(100, 0, []time.Duration{3 * time.Second, 10 * time.Second}[i%2])
				}
				await.True(t, "all jobs have started", func() bool { return len(s.lines(started)) >= s.accepted })
				kill(s.process)
				s.startProducer()
				began := time.Now()
				await.True(t, "all slots have registered again", func() bool { return len(s.status().Workers) == slots })
				took := time.Since(began)
				assert.Zero(t, s.awaitRest(await.Patience))
				repeated := len(s.lines(started)) - s.accepted
				t.Logf("all slots registered in %.1f s, %d jobs ran twice", took.Seconds(), repeated)
				assert.Zero(t, repeated)
			})
		}
	}
}

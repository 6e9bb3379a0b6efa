// Package chaos plans the faults and jobs of `make chaos`, and checks what came of them.
// It needs no cluster.
package chaos

import (
	"cmp"
	"fmt"
	"iter"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// Kind is a kind of fault.
type Kind string

// The kinds of faults.
const (
	KillWorker      Kind = "worker-kill"       // SIGKILL of a worker's process
	ForceDelete     Kind = "forced-deletion"   // of a worker's pod
	Evict           Kind = "eviction"          // of a worker's pod
	ShortCut        Kind = "short-cut"         // a node is cut off for less than the lease
	LongCut         Kind = "long-cut"          // a node is cut off for more than the lease
	OneWayCut       Kind = "one-way-cut"       // a worker can send, but nothing reaches it
	DNSOutage       Kind = "dns-outage"        // no look-up gets an answer
	BreakWorker     Kind = "broken-worker"     // a pod fails every job at once
	KillProducer    Kind = "producer-kill"     // SIGKILL of the producer's process
	DeleteProducer  Kind = "producer-deletion" // of the producer's pod
	RestartOperator Kind = "operator-restart"  // SIGKILL of the operator's process
	Stranger        Kind = "stranger"          // another namespace calls the intake and runs a worker
	Drains          Kind = "drains"            // nodes are drained in turn
	ServiceOutage   Kind = "service-outage"    // all workers fail every job
)

// Kinds has the faults that may overlap.
var Kinds = []Kind{
	KillWorker, ForceDelete, Evict, ShortCut, LongCut, OneWayCut,
	DNSOutage, BreakWorker, KillProducer, DeleteProducer, RestartOperator, Stranger,
}

// opening has the faults that hit all workers.
var opening = []Kind{ServiceOutage, Drains}

// PlainKinds has the faults that every set-up can have.
var PlainKinds = slices.Concat(Kinds, opening)

// lengths has the shortest and longest length of the faults that last.
var lengths = map[Kind][2]time.Duration{
	ShortCut:    {3 * time.Second, 5 * time.Second},   // TCP can take as long again to resume
	LongCut:     {25 * time.Second, 60 * time.Second}, // Kubernetes gives a node up after 40 s
	OneWayCut:   {50 * time.Second, 60 * time.Second},
	DNSOutage:   {20 * time.Second, 60 * time.Second},
	BreakWorker: {90 * time.Second, 3 * time.Minute},
	Stranger:    {10 * time.Second, 20 * time.Second},

	DatabaseAway:    {15 * time.Second, 20 * time.Second},
	Promotion:       {2 * time.Second, 4 * time.Second}, // of the lost commits
	CrashNode:       {25 * time.Second, 60 * time.Second},
	OperatorNode:    {25 * time.Second, 60 * time.Second},
	APIOutage:       {20 * time.Second, 30 * time.Second},
	ServiceOutage:   {30 * time.Second, 45 * time.Second}, // after the circuit breaker has opened
	RestartInOutage: {20 * time.Second, 30 * time.Second},
}

const (
	// Shortest is the least duration of a run.
	Shortest = 3 * time.Minute
	// LongestJob bounds the length of a job.
	LongestJob = 40 * time.Second
	// round is the time in which each kind of fault occurs once. A short run has two shorter rounds.
	round = 4 * time.Minute
	// No fault is planned for the first and the last part of a run.
	lead, tail = 15 * time.Second, time.Minute
	// wave is the period of the load. Its first half is a peak.
	wave = 4 * time.Minute
	// Jobs a second. They keep about 13 and 4 slots busy.
	peakRate, lowRate = 15, 5
)

// Step is a planned fault.
type Step struct {
	Kind   Kind
	At     time.Duration // from the start of the run
	Length time.Duration // zero for a fault that ends by itself
	Pick   int           // chooses among the pods that the fault can hit
}

func newStep(random *rand.Rand, kind Kind, at time.Duration) Step {
	return Step{kind, at, between(random, lengths[kind][0], lengths[kind][1]), random.IntN(1000)}
}

// Opening returns the faults that come before those of Plan, one at a time. Each begins after some time without a fault.
func Opening(seed uint64) (steps []Step) {
	random := rand.New(rand.NewPCG(seed, 3))
	for _, i := range random.Perm(len(opening)) {
		steps = append(steps, newStep(random, opening[i], lead))
	}
	return steps
}

// Plan returns the faults of a run in order of time. The duration is at least Shortest.
func Plan(seed uint64, duration time.Duration) []Step {
	random := rand.New(rand.NewPCG(seed, 1))
	var kinds []Kind
	for range max(2, duration/round) {
		for _, i := range random.Perm(len(Kinds)) {
			kinds = append(kinds, Kinds[i])
		}
	}
	var steps []Step
	add := func(kind Kind, at time.Duration) { steps = append(steps, newStep(random, kind, at)) }
	gap := (duration - lead - tail) / time.Duration(len(kinds))
	var at time.Duration
	for i, kind := range kinds {
		if i%3 == 2 { // it overlaps the fault before it
			at += between(random, time.Second, 3*time.Second)
		} else {
			at = lead + time.Duration(i)*gap + between(random, 0, gap)
		}
		add(kind, at)
		if kind == DNSOutage { // workers look nothing up until they or their producer are new
			add([]Kind{KillWorker, ForceDelete, DeleteProducer}[random.IntN(3)], at+3*time.Second)
		}
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return steps
}

// Job is a job that succeeds at any worker that is not broken.
type Job struct {
	ID     string
	Length time.Duration
	Bytes  int
}

// ShortPrefix starts the ids of jobs that take less than a second.
const ShortPrefix = "short-"

// Load yields the jobs of each second, without end.
func Load(seed uint64) iter.Seq[[]Job] {
	return func(yield func([]Job) bool) {
		random := rand.New(rand.NewPCG(seed, 2))
		n := 0
		for at := time.Duration(0); ; at += time.Second {
			rate := lowRate
			if at%wave < wave/2 {
				rate = peakRate
			}
			jobs := make([]Job, rate)
			for i := range jobs {
				n++
				jobs[i] = newJob(random, n)
			}
			if !yield(jobs) {
				return
			}
		}
	}
}

func newJob(random *rand.Rand, n int) Job {
	// Sizes range from 100 B to 1 MB. Half of the jobs have less than 200 bytes, and one in 15 has more than 100 kB.
	bytes := int(100 * math.Pow(10_000, math.Pow(random.Float64(), 4)))
	switch percent := random.IntN(100); {
	case percent < 90:
		return Job{fmt.Sprint(ShortPrefix, n), between(random, 0, 300*time.Millisecond), bytes}
	case percent < 98:
		return Job{fmt.Sprint("medium-", n), between(random, time.Second, 5*time.Second), bytes}
	default: // some outlast a lease, and some a drain
		return Job{fmt.Sprint("long-", n), between(random, 10*time.Second, LongestJob), bytes}
	}
}

func between(random *rand.Rand, least, most time.Duration) time.Duration {
	return (least + time.Duration(random.Int64N(int64(most-least)+1))).Round(time.Millisecond)
}

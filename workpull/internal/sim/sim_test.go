package sim

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/workpull/operator/internal/testing/race"
)

// What the suite plays when nobody says anything else, and how many steps that
// has to be. The floors of faultTable and sightTable are for so many seeds.
const (
	fullSeeds = 1_000
	fullSteps = 2_000_000
)

// defaultSeeds are fewer under the race detector, which makes a run ten times as
// long and finds nothing in code of one goroutine. `make test-long` plays fullSeeds.
func defaultSeeds() uint64 {
	switch {
	case race.Enabled:
		return 60
	case testing.Short():
		return fullSeeds / 4
	}
	return fullSeeds
}

var (
	seed     = flag.Uint64("seed", 0, "play this seed only, and print what happened")
	only     = flag.String("only", "", "with -seed: the faults to play, as a report names them")
	seeds    = flag.Uint64("seeds", 0, "how many seeds to play, in place of the usual number")
	ofLanes  = flag.Bool("lanes", false, "play only the seeds that have lanes")
	first    = flag.Uint64("first", 1, "the first seed")
	duration = flag.Duration("duration", 0, "play for so long, however many seeds that is")
	parallel = flag.Int("parallel", 1, "how many seeds at once; 0 is one for each processor")
	minimise = flag.Duration("minimise", 20*time.Second, "how long to look for a shorter history when an invariant breaks")
)

// TestSeeds plays many histories with faults. One that breaks an invariant
// prints the command that replays it and the shortest history that was found
// to break it. Every kind of fault has to strike, and what follows from them
// has to be seen, often enough.
func TestSeeds(t *testing.T) {
	if *seed != 0 {
		replay(t, *seed)
		return
	}
	sum := play(t)
	t.Logf("%d steps in %d seeds\nfaults: %s\nseen: %s", sum.steps, sum.seeds, sum.faults(), sum.sights())
	if t.Failed() || sum.seeds < 50 || *ofLanes || *first != 1 { // a few seeds have most of some sights, so the floors fit only the usual ones
		return
	}
	if least := fullSteps * sum.seeds / fullSeeds; sum.steps < least {
		t.Errorf("%d seeds took %d steps, wanted %d", sum.seeds, sum.steps, least)
	}
	for kind, n := range sum.count {
		if least := least(faultTable[kind].floor, sum.seeds); n < least {
			t.Errorf("broken invariant: %s strikes often enough\n%d times in %d seeds, wanted %d", FaultKind(kind), n, sum.seeds, least)
		}
	}
	for sight, n := range sum.seen {
		if least := least(sightTable[sight].floor, sum.seeds); n < least {
			t.Errorf("broken invariant: %s is seen often enough\n%d times in %d seeds, wanted %d", sightTable[sight].name, n, sum.seeds, least)
		}
	}
}

// Each of these seeds has broken an invariant, and is beyond those that TestSeeds plays by default.
func TestSeedsThatFoundFaults(t *testing.T) {
	for _, s := range []uint64{3379, 5454, 6555, 7172, 10105, 100254, 101015, 101064, 105509, 111146, 111184, 128895, 131200, 140414} {
		opt := OptionsFor(s)
		opt.Tight, opt.Incidents = false, Incidents{} // they would change the history that had the fault
		if _, err := Run(opt); err != nil {
			t.Errorf("seed %d: %v", s, err)
		}
	}
}

// These need all of their options, such as lanes or a full queue.
func TestSeedsWithAllOptionsThatFoundFaults(t *testing.T) {
	for _, s := range []uint64{100211, 101556, 103943, 107196, 8457522} {
		if _, err := Run(OptionsFor(s)); err != nil {
			t.Errorf("seed %d: %v", s, err)
		}
	}
}

// These have broken an invariant during an outage or another incident, which TestSeedsThatFoundFaults would leave out.
func TestSeedsWithOutagesThatFoundFaults(t *testing.T) {
	for _, s := range []uint64{100088, 102205, 106331, 107260, 113449, 118932, 136878, 7310512, 7320759, 7333907, 7339860, 7340291} {
		opt := OptionsFor(s)
		opt.Lanes = Lanes{}
		if _, err := Run(opt); err != nil {
			t.Errorf("seed %d: %v", s, err)
		}
	}
}

func TestSeedsWithStoredWaits(t *testing.T) {
	stored := 0
	seeds := []uint64{1145} // in which a canary is paused that has run no job
	for s := range uint64(40) {
		seeds = append(seeds, s+1)
	}
	for _, s := range seeds {
		opt := OptionsFor(s)
		if opt.Waits = true; !opt.complete() {
			continue
		}
		w, err := Run(opt)
		if err != nil {
			t.Errorf("seed %d: %v", s, err)
		} else if opt.Rate.Jobs+opt.LaneRate.Jobs == 0 {
			stored += w.Seen[SavedStarts]
		}
	}
	if stored == 0 {
		t.Error("no waits were stored")
	}
}

func TestSeedsWithStartByTimes(t *testing.T) {
	playChanged(t, Expired, func(o *Options) { o.Times, o.StartBy = true, true })
}

// playChanged plays some seeds with changed options, and requires that something is seen in them.
func playChanged(t *testing.T, sight int, change func(*Options)) (worlds []*World) {
	t.Helper()
	seen := 0
	for s := range cmp.Or(*seeds, 20) {
		opt := OptionsFor(*first + s)
		change(&opt)
		w, err := Run(opt)
		if err != nil {
			t.Errorf("seed %d: %v", opt.Seed, err)
		}
		seen, worlds = seen+w.Seen[sight], append(worlds, w)
	}
	if t.Logf("%s: %d times", sightTable[sight].name, seen); seen == 0 {
		t.Error("that was never seen")
	}
	return worlds
}

func TestSeedsWithMoves(t *testing.T) {
	playChanged(t, Moves, func(o *Options) { o.Moves, o.Work, o.Jobs = true, 20*time.Second, 40 })
}

func TestSeedsWithPoisonedPods(t *testing.T) {
	playChanged(t, PodRestarts, func(o *Options) {
		o.Poisons, o.Faulty, o.Attempts, o.Workers, o.Work, o.Jobs = true, 3*time.Minute, 0, min(o.Workers, 2), 400*time.Millisecond, 60
	})
}

func TestSeedsWithALonePoisonedPod(t *testing.T) {
	for _, w := range playChanged(t, PodRestarts, func(o *Options) {
		*o = Options{
			Seed: o.Seed, Workers: 1, Window: o.Window, Credits: o.Credits, Burst: 30, Jobs: 30, Work: 400 * time.Millisecond,
			Poisons: true, Faulty: 3 * time.Minute, Only: map[Key]bool{},
		}
	}) {
		if took := w.poison.curedAt - w.poison.at; w.Seen[PodRestarts] != 1 || took > 2*time.Minute {
			t.Errorf("seed %d: %d restarts, the first after %s; wanted one within two minutes", w.opt.Seed, w.Seen[PodRestarts], took)
		}
	}
}

func TestSeedsWithKeptSlots(t *testing.T) {
	playChanged(t, SlotsKept, func(o *Options) {
		o.HasLanes, o.Workers, o.Work, o.Jobs, o.Burst = true, 24, 12*time.Second, 100, 60
	})
}

// least is how often something has to happen in so many seeds, when the floor is for all. A
// few seeds scatter: in those half as often will do.
func least(floor, seeds int) int {
	if seeds < fullSeeds {
		floor /= 2
	}
	return floor * seeds / fullSeeds
}

func replay(t *testing.T, seed uint64) {
	opt := OptionsFor(seed)
	if *only != "" {
		keys, err := ParseKeys(*only)
		if err != nil {
			t.Fatal(err)
		}
		opt.Only = keys
	}
	w, err := run(opt, true)
	var broken *Broken
	switch {
	case errors.As(err, &broken) && *only == "":
		t.Error(Report(opt, broken, *minimise))
	case err != nil:
		t.Errorf("%s\nbroken: %v", strings.Join(w.Trace, "\n"), err)
	default:
		t.Log(strings.Join(w.Trace, "\n"))
	}
}

// tally sums up runs.
type tally struct {
	steps, seeds int
	count        [faultKinds]int
	seen         [sights]int
}

func (s *tally) add(w *World) {
	s.steps += w.Steps
	s.seeds++
	for i, n := range w.Count {
		s.count[i] += n
	}
	for i, n := range w.Seen {
		s.seen[i] += n
	}
}

func (s *tally) faults() string {
	var b strings.Builder
	for kind, n := range s.count {
		writeCount(&b, FaultKind(kind).String(), n)
	}
	return b.String()
}

func (s *tally) sights() string {
	var b strings.Builder
	for sight, n := range s.seen {
		writeCount(&b, sightTable[sight].name, n)
	}
	return b.String()
}

func writeCount(b *strings.Builder, name string, n int) {
	if b.Len() > 0 {
		b.WriteString(", ")
	}
	fmt.Fprintf(b, "%s %d", name, n)
}

// play plays the seeds until one breaks an invariant.
func play(t *testing.T) *tally {
	n := *parallel
	if n == 0 {
		n = runtime.GOMAXPROCS(0)
	}
	var (
		sum    tally
		mu     sync.Mutex
		group  sync.WaitGroup
		next   atomic.Uint64
		broken atomic.Bool
	)
	started := time.Now()
	for range n {
		group.Go(func() {
			for !broken.Load() {
				s := next.Add(1) - 1
				if *duration > 0 && time.Since(started) > *duration || *duration == 0 && s >= cmp.Or(*seeds, defaultSeeds()) {
					return
				}
				opt := OptionsFor(*first + s)
				if *ofLanes && !opt.HasLanes {
					continue
				}
				w, err := Run(opt)
				mu.Lock()
				sum.add(w)
				mu.Unlock()
				var b *Broken
				switch {
				case errors.As(err, &b):
					if !broken.Swap(true) {
						t.Error(Report(opt, b, *minimise))
					}
				case err != nil:
					t.Error(err)
					return
				}
			}
		})
	}
	group.Wait()
	return &sum
}

// TestSameSeedSameHistory is what a replay rests on.
func TestSameSeedSameHistory(t *testing.T) {
	for s := uint64(1); s <= 8; s++ {
		a, errA := run(OptionsFor(s), true)
		b, errB := run(OptionsFor(s), false)
		if errA != nil || errB != nil {
			t.Fatal(errA, errB)
		}
		if a.digest != b.digest || a.Steps != b.Steps || !slices.Equal(a.Faults, b.Faults) {
			t.Fatalf("two runs of seed %d differ", s)
		}
	}
}

// TestCalm: without faults no job runs twice and nothing is requeued or
// rejected, and the queue gives no cause for anything. A job may be sent twice,
// when a heartbeat's answer crosses it.
func TestCalm(t *testing.T) {
	for s := uint64(1); s <= 20; s++ {
		opt := OptionsFor(s)
		opt.Faulty, opt.Packed = 0, s%2 == 0
		w, err := Run(opt)
		if err != nil {
			t.Fatalf("seed %d: %v", s, err)
		}
		sn := w.core.Snapshot(w.now)
		if w.Seen[Failures]+w.Seen[Resets]+w.Seen[StaleAnswers]+w.Seen[ResubmittedDone] != 0 {
			t.Errorf("seed %d: the queue fails %d times and begins anew %d times in calm weather", s, w.Seen[Failures], w.Seen[Resets])
		}
		if w.Seen[LookUps] != opt.Workers {
			t.Errorf("seed %d: %d workers look for the producer %d times in calm weather", s, opt.Workers, w.Seen[LookUps])
		}
		if sn.Requeued != 0 || sn.Rejected != 0 || w.Seen[SecondRuns] != 0 {
			t.Errorf("seed %d: requeued %d, rejected %d, run twice %d in calm weather", s, sn.Requeued, sn.Rejected, w.Seen[SecondRuns])
		}
	}
}

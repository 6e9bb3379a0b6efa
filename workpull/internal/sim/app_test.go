package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"
)

// appSights are the situations that the histories of applications must reach.
var appSights = []string{
	"a job is replaced", "a job of the key is kept", "a confirmation ends an earlier job", "a due job stays for a scheduled one",
	"a job with a key is held back", "a join runs beside a dead job", "a join reads a confirmed job", "a join reads a dropped job",
	"a tag begins another set", "a child joins a closed set", "a join reads the sets of another", "outcomes are lost", "a sweep takes several commits", "an entry is loaded", "a run is asked for", "a late run is made up",
	"a job waits for the room of its set", "a result is deferred", "a join starts beside deferred results", "a confirmation passes a deferred one",
}

// TestApplicationSeeds plays histories with unique keys, tags and periodic entries (B17, B18, B19). It takes the
// flags -seed, -seeds and -first, and plays for a quarter of -duration.
func TestApplicationSeeds(t *testing.T) {
	if *seed != 0 {
		t.Logf("%+v", appOptionsFor(*seed))
		playApp(t, *seed, func(line string) { fmt.Fprintln(t.Output(), line) })
		return
	}
	sum, played := map[string]int{}, uint64(0)
	lacksRareSight := func() bool { // a short run can miss one by chance
		return played >= fullSeeds/8 && played < fullSeeds/2 && slices.ContainsFunc(appSights, func(s string) bool { return sum[s] == 0 })
	}
	for began := time.Now(); !t.Failed() && (*duration == 0 && played < cmp.Or(*seeds, defaultSeeds()/2) || time.Since(began) < *duration/4 || lacksRareSight()); played++ {
		for sight, n := range playApp(t, *first+played, nil) {
			sum[sight] += n
		}
	}
	t.Logf("%d seeds: %v", played, sum)
	for _, sight := range appSights {
		if sum[sight] == 0 && !t.Failed() && played >= fullSeeds/8 {
			t.Errorf("broken invariant: it happens that %s", sight)
		}
	}
}

// In these histories a replaced job ran after a restart, or an entry missed that the clock was set back.
func TestApplicationsThatFoundFaults(t *testing.T) {
	for _, s := range []uint64{421, 425, 106426} {
		playApp(t, s, nil)
	}
}

func playApp(t *testing.T, seed uint64, trace func(string)) map[string]int {
	t.Helper()
	seen, err := runApp(appOptionsFor(seed), trace)
	if broken, ok := errors.AsType[*Broken](err); ok {
		t.Errorf("seed %d: %v\nbroken invariant: %s\nreplay: go test ./workpull/internal/sim -run TestApplicationSeeds -args -seed %d", seed, broken, broken.Invariant, seed)
	}
	return seen
}

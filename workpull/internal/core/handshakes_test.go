package core

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestCreditsAreFoundWhateverOrderTheyCompleteIn(t *testing.T) {
	for _, credits := range []int{1, 2, 7, 256} {
		random := rand.New(rand.NewPCG(1, uint64(credits)))
		h := handshakes{out: &effects{}}
		open := []uint64{grantOne(&h).token}
		for range 5000 {
			for len(open) <= credits {
				open = append(open, grantOne(&h).token)
			}
			i := random.IntN(min(len(open), 4))
			h.complete(h.find(open[i]))
			open = slices.Delete(open, i, i+1)

			if h.find(open[0]-1) != nil {
				t.Fatalf("%d credits: token %d is not forgotten, though all up to it are complete", credits, open[0]-1)
			}
			for _, token := range open {
				if got := h.find(token); got == nil || got.token != token || got.state == done {
					t.Fatalf("%d credits: found %+v for the open token %d", credits, got, token)
				}
			}
			if span := int(h.last()-open[0]) + 1; len(h.list) > 2*span {
				t.Fatalf("%d credits: the list has %d entries for %d tokens", credits, len(h.list), span)
			}
		}
	}
}

func TestCompletingACreditMovesAtMostOneOtherOnAverage(t *testing.T) {
	const credits, jobs = 256, 5000
	h := handshakes{out: &effects{}}
	for range credits {
		grantOne(&h)
	}
	moved := 0
	for token := uint64(1); token <= jobs; token++ {
		newest := grantOne(&h)
		h.complete(h.find(token))
		if h.find(h.last()) != newest {
			moved += len(h.list)
		}
	}
	if moved > jobs {
		t.Fatalf("%d jobs moved %d credits in the list", jobs, moved)
	}
}

func grantOne(h *handshakes) *handshake {
	h.grantUpTo(h.open + 1)
	return h.find(h.last())
}

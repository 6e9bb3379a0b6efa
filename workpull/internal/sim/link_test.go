package sim

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func onSlowLink(seed uint64) Options {
	opt := OptionsFor(seed)
	opt.Sizes, opt.Link, opt.Jobs = true, slowLink, min(opt.Jobs, 100)
	opt.Known, opt.Results = cmp.Or(opt.Known, 4*time.Second), opt.Queue != inQueue
	return opt
}

func TestASlowLinkAloneEndsNoLeaseAndRepeatsNothing(t *testing.T) {
	for seed := range *seeds / 20 {
		opt := onSlowLink(seed)
		opt.Faulty = 0
		w, err := Run(opt)
		require.NoError(t, err, "seed %d", seed)
		require.Zero(t, w.Seen[LeasesLost]+w.Seen[SecondRuns], "seed %d", seed)
	}
}

func TestFaultsOnASlowLink(t *testing.T) {
	for seed := range *seeds / 20 {
		_, err := Run(onSlowLink(seed))
		require.NoError(t, err, "seed %d", seed)
	}
}

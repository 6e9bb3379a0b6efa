package page

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func TestAHistoryOfHoursIsSmallAndKeepsItsPeak(t *testing.T) {
	var h history
	for second := range 3 * 3600 {
		next := sample{at: noon.Add(time.Duration(second) * time.Second), waiting: 1, answered: true}
		switch second {
		case 7:
			next.waiting = 5000
		case 8:
			next = sample{at: next.at, silent: true}
		}
		before := h
		h = h.with(next)
		require.LessOrEqual(t, len(h.samples), maxSamples)
		if second == 1000 {
			require.NotSame(t, &before.samples[0], &h.samples[0], "a request may be reading the old one")
		}
	}
	require.Greater(t, len(h.samples), maxSamples/2)
	require.Equal(t, noon, h.samples[0].at)
	jobs := h.plots(noon.Add(3*time.Hour), true)[0]
	require.Equal(t, "5,000", jobs.Series[0].Peak)
	require.Equal(t, "5,000", jobs.Top)
	require.Contains(t, jobs.Series[0].Line, "V0.0H", "the peak is drawn, although a reading beside it has failed")
	require.Equal(t, []string{"4h ago", "120m ago", "now"}, jobs.Ticks)
}

func TestAPlotLeavesOutWhatIsUnknown(t *testing.T) {
	var h history
	for _, s := range []struct {
		second, waiting int
		silent          bool
	}{{0, 0, false}, {1, 4, false}, {2, 0, true}, {8, 2, false}, {39, 1, false}} { // the machine has slept after second 8
		h = h.with(sample{at: noon.Add(time.Duration(s.second) * time.Second), waiting: s.waiting, answered: !s.silent, silent: s.silent})
	}
	jobs := h.plots(noon.Add(40*time.Second), false)[0]
	require.Equal(t, "M0.0 100.0V100.0H25.0V0.0H50.0"+"M200.0 50.0V50.0H225.0"+"M975.0 75.0V75.0H1000.0", jobs.Series[0].Line)
	require.Equal(t, "M50.0 0H200.0V100H50.0Z", jobs.Silent)
}

package timeline

import (
	"encoding/xml"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// burst lasts a minute, so a column of the text plot is a second.
func burst() *Timeline {
	return &Timeline{
		Samples: []Sample{
			{},
			{At: 2 * time.Second, Waiting: 300, Desired: 3, Existing: 3},
			{At: 4 * time.Second, Waiting: 147, Running: 3, Desired: 3, Existing: 3, Busy: 3},
			{At: 8 * time.Second, Running: 1, Desired: 2, Existing: 2, Busy: 1, Idle: 1},
			{At: 10 * time.Second, Existing: 1},
			{At: time.Minute},
		},
		Events: []Event{{At: 7 * time.Second, Label: "<kill>"}},
	}
}

func TestCheckWantsARiseFromZeroAndAReturn(t *testing.T) {
	require.NoError(t, burst().Check(3))
	require.ErrorContains(t, burst().Check(4), "did not rise")
	for _, s := range []Sample{{Waiting: 1}, {Running: 1}, {Desired: 1}, {Existing: 1}, {Busy: 1}, {Idle: 1}} {
		early, late := burst(), burst()
		early.Samples[0] = s
		require.ErrorContains(t, early.Check(3), "did not start at zero", s)
		s.At = time.Hour
		late.Samples = append(late.Samples, s)
		require.ErrorContains(t, late.Check(3), "did not return to zero", s)
	}
}

func TestAReplacementIsNoRise(t *testing.T) {
	replaced := &Timeline{Samples: []Sample{{}, {At: time.Second, Desired: 1, Busy: 2}, {At: time.Minute}}}
	require.ErrorContains(t, replaced.Check(2), "did not rise")
}

func TestTable(t *testing.T) {
	s := Sample{Waiting: 90, Running: 4, Confirmed: 7, Desired: 6, Busy: 2, Idle: 1, LimitedBy: "MaxReplicas", Decision: "Why."}
	require.Equal(t, []string{
		"WAITING  RUNNING  CONFIRMED  DESIRED  READY  BUSY  IDLE  LIMITED BY",
		"     90        4          7        6      3     2     1  MaxReplicas",
		"Why.",
	}, s.Table())
}

func TestTextFillsGapsAndShowsASingleJob(t *testing.T) {
	require.Equal(t, `
     jobs 300 ┤  ██
              │  ██▄▄▄▄
              │  ██████▁▁
            0 └────────────────────────────────────────────────────────────
    workers 3 ┤    ████
              │    ██████
              │    ██████
            0 └────────────────────────────────────────────────────────────
               0 s                                                     60 s
       <kill>         ^
`, "\n"+burst().Text())
}

func TestSVGLabelsItsSeriesAxesAndEvents(t *testing.T) {
	svg, err := burst().SVG()
	require.NoError(t, err)
	var parsed struct {
		Texts []string `xml:"g>text"`
	}
	require.NoError(t, xml.Unmarshal(svg, &parsed))
	require.Subset(t, parsed.Texts, []string{"unfinished", "desired", "busy", "idle", "<kill>", "300", "3", "60"})
	require.NotContains(t, strings.Join(parsed.Texts, ""), ".", "ticks are whole numbers")
	require.Contains(t, string(svg), "sans-serif")
}

func TestAPoolThatNeverRoseIsPlotted(t *testing.T) {
	flat := &Timeline{Samples: []Sample{{}, {At: time.Second}}, Events: []Event{{At: -time.Second}, {At: time.Minute}}}
	require.Contains(t, flat.Text(), "workers 0 ┤\n")
	svg, err := flat.SVG()
	require.NoError(t, err)
	require.NotContains(t, string(svg), "NaN")
}

func TestTooFewSamples(t *testing.T) {
	for _, short := range []*Timeline{{}, {Samples: []Sample{{}}}} {
		require.ErrorIs(t, short.Check(0), ErrTooShort)
		require.Empty(t, short.Text())
		_, err := short.SVG()
		require.ErrorIs(t, err, ErrTooShort)
	}
}

package main

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/traces"
)

// meanOf returns the mean cost and the mean wait over ten seeds.
func meanOf(draw func(seed uint64) *setup, with func() scaler) (sum traces.Figures) {
	const seeds = 10
	for seed := range uint64(seeds) {
		f := play(draw(seed+1), with()).figures()
		sum.Cost, sum.Mean = sum.Cost+f.Cost/seeds, sum.Mean+f.Mean/seeds
	}
	return sum
}

// KEDA 2.20 had these ranks on a real cluster, with a trace like this one.
func TestKEDAsSettingsRankAsOnACluster(t *testing.T) {
	jobs := meanOf(mixed, func() scaler { return &scaledJob{poll: time.Second, idle: 10 * time.Second} })
	minute := meanOf(mixed, func() scaler { return tunedKEDA(1, time.Minute) })
	half := meanOf(mixed, func() scaler { return tunedKEDA(1, 30*time.Second) })
	untuned := meanOf(mixed, func() scaler {
		k := defaultKEDA()
		k.target = 5
		return k
	})
	require.IsIncreasing(t, []float64{jobs.Mean, minute.Mean, half.Mean, untuned.Mean})
	require.IsIncreasing(t, []float64{max(jobs.Cost, half.Cost), minute.Cost, untuned.Cost})
}

// The public windows have no sudden change in the length of jobs.
func TestLongJobsAfterShortOnesWaitLessThanUnderATunedKEDA(t *testing.T) {
	own := meanOf(longAfterShort, func() scaler { return defaults() })
	require.Less(t, own.Mean, meanOf(longAfterShort, func() scaler { return tunedKEDA(1, time.Minute) }).Mean)
}

func TestOwnTraceIsPlayedAndDrawn(t *testing.T) {
	dir := t.TempDir()
	o := options{trace: filepath.Join(dir, "a<b.csv"), plot: filepath.Join(dir, "plot.svg"), start: "30s", slots: 2}
	require.NoError(t, os.WriteFile(o.trace, []byte("arrival_seconds,duration_seconds\n100,10\n100,10\n100,10\n100,10\n"), 0o600))
	var out strings.Builder
	require.NoError(t, o.run(&out))
	require.Contains(t, out.String(), "has 4 jobs. A pod runs 2 at once, and starts in 30 s. A pool has at most 2 pods.")
	require.Regexp(t, `\nWorkpull +default +[12]\d\.\d\d +[23]\d s +[23]\d s +2 +0\n`, out.String())
	require.Regexp(t, `\nWorkpull +idleTimeoutSeconds: 10 +[4-6]\.\d\d `, out.String())
	require.Regexp(t, `\nFixed pool +2 pods +121\.00 +0\.0 s`, out.String())

	text, err := os.ReadFile(o.plot)
	require.NoError(t, err)
	var svg struct {
		Points []string `xml:"g>circle>title"`
	}
	require.NoError(t, xml.Unmarshal(text, &svg))
	require.Subset(t, svg.Points, []string{"Workpull: default", "HPA+KEDA: default", "ScaledJob: idle 10 s"})
}

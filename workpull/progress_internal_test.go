package workpull

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

func TestAProgressBufferHoldsTheLatestReportOfTheCurrentDelivery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b progressBuffer
		due := make(chan struct{}, 10)
		b.start(func() { due <- struct{}{} })
		deliver := func(sequence uint64) *Delivery {
			d := &Delivery{confirmation: confirmation{outcome: outcome{sequence: sequence}}, progress: &b}
			b.expect(d.outcome)
			return d
		}
		short := deliver(1)
		require.NoError(t, short.SetProgress(job.Progress{Fraction: 1}))
		long := deliver(2)
		<-time.After(time.Hour)
		require.Empty(t, due, "a short job wakes no controller")

		began := time.Now()
		require.Zero(t, testing.AllocsPerRun(100, func() { _ = long.SetProgress(job.Progress{Fraction: 0.1, Text: "first"}) }))
		require.NoError(t, long.SetProgress(job.Progress{Fraction: 0.2}))
		require.Error(t, long.SetProgress(job.Progress{Fraction: 50}))
		require.NoError(t, short.SetProgress(job.Progress{Fraction: 1}))
		deliver(2) // again, as after a restart of the worker actor
		<-due
		require.Equal(t, core.ProgressInterval, time.Since(began))
		require.Equal(t, job.Progress{Fraction: 0.2}, b.latest)

		b.emptyInto(new(core.Consumer), 0)
		<-time.After(time.Hour)
		require.Empty(t, due, "nothing happens without a report")
	})
}

func BenchmarkSetProgress(b *testing.B) {
	d := &Delivery{confirmation: confirmation{outcome: outcome{sequence: 1, id: "mail-4712"}}, progress: new(progressBuffer)}
	d.progress.start(func() {})
	d.progress.expect(d.outcome)
	for b.Loop() {
		_ = d.SetProgress(job.Progress{Fraction: 0.5, Text: "copying"})
	}
}

func TestASnapshotHasOnlyTheStartOfALongText(t *testing.T) {
	fits := strings.Repeat("😀", snapshotText)
	require.Nil(t, shortened(nil))
	require.Equal(t, &job.Progress{Fraction: 0.5, Text: fits}, shortened(&job.Progress{Fraction: 0.5, Text: fits}))
	require.Equal(t, &job.Progress{Fraction: 0.5, Text: fits + "…"}, shortened(&job.Progress{Fraction: 0.5, Text: fits + "<"}))
}

package pebble_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/pebble"
)

// sampleDay is a time at which the sample of the first release still knows its finished jobs.
var sampleDay = pebble.WithClock(func() time.Time { return time.Date(2026, 12, 19, 0, 0, 0, 0, time.UTC) })

// firstRelease unpacks a queue that the first release wrote. It has ten waiting jobs, two dead
// letters, and five finished jobs that are known for a week.
func firstRelease(t *testing.T) string {
	t.Helper()
	parent := t.TempDir()
	out, err := exec.CommandContext(t.Context(), "tar", "-xzf", "testdata/format-1.tar.gz", "-C", parent).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return filepath.Join(parent, "queue")
}

func requireSample(t *testing.T, q *pebble.Queue, wantEpoch int) {
	t.Helper()
	state, epoch, err := q.Load(within(t))
	require.NoError(t, err)
	require.EqualValues(t, wantEpoch, epoch.Value())
	require.EqualValues(t, 17, state.Cursor())

	var got, want []string
	for _, m := range state.Messages() {
		p, _ := m.Progress()
		var reasons []string
		for _, f := range p.Failures() {
			reasons = append(reasons, f.Reason)
		}
		got = append(got, fmt.Sprintf("%d %s %t %q %s%q", m.Sequence(), m.MessageID(), m.Accepted(), m.Payload().Value(), p.Fate(), reasons))
	}
	const refused = "the mail server refused it"
	for i := range 2 {
		const value = "\n\x04fail\x12!application/x-www-form-urlencoded"
		want = append(want, fmt.Sprintf("%d dead-%d true %q dead%q", 6+i, 1+i, value, []string{refused, refused}))
	}
	for i := range 10 {
		body := fmt.Sprint("body of ", 1+i)
		value := fmt.Sprintf("\n%c%s\x12\ntext/plain\x1a\x0c\n\x06tenant\x12\x02é", len(body), body)
		want = append(want, fmt.Sprintf("%d waiting-%d true %q []", 8+i, 1+i, value))
	}
	require.Equal(t, want, got)

	for i := range 5 {
		id := fmt.Sprint("done-", 1+i)
		m, known, err := q.Completed(within(t), id)
		require.NoError(t, err)
		require.True(t, known, id)
		require.EqualValues(t, 1+i, m.Sequence(), id)
		require.False(t, m.Dropped(), id)
	}
}

func TestStoreOfTheFirstRelease(t *testing.T) {
	q := pebble.New(firstRelease(t), sampleDay)
	defer closeQueue(t, q)
	requireSample(t, q, 2)

	t.Run("survives a backup and a restore", func(t *testing.T) {
		dir := firstRelease(t)
		original := pebble.New(dir, sampleDay)
		defer closeQueue(t, original)
		_, _, err := original.Load(within(t))
		require.NoError(t, err)
		var archive bytes.Buffer
		_, err = maintain(t, dir).Backup(&archive, "default/sample", checkpointOf(t, original))
		require.NoError(t, err)

		dir = filepath.Join(t.TempDir(), "queue")
		require.Equal(t, 12, stage(t, dir, archive.Bytes(), sampleDay).Jobs)
		require.True(t, finish(t, dir))
		restored := pebble.New(dir, sampleDay)
		defer closeQueue(t, restored)
		requireSample(t, restored, 1)
	})
}

// Users keep backups across upgrades. The file is a backup of the sample above, in version 1 of the
// archive. Do not write it again: add a file for each new version.
func TestBackupArchiveOfVersion1(t *testing.T) {
	archive, err := os.ReadFile("testdata/backup-1.tar.gz")
	require.NoError(t, err)
	dir := filepath.Join(t.TempDir(), "queue")
	info := stage(t, dir, archive, sampleDay)
	require.Equal(t, "default/sample", info.Source)
	require.Equal(t, "2026-12-19T00:00:00Z", info.Created.Format(time.RFC3339))
	require.True(t, finish(t, dir))
	restored := pebble.New(dir, sampleDay)
	defer closeQueue(t, restored)
	requireSample(t, restored, 1)
}

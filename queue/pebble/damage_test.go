package pebble_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

// damages change the content of a file. Nil removes it.
var damages = map[string]func(*rand.Rand, []byte) []byte{
	"removed":     func(*rand.Rand, []byte) []byte { return nil },
	"emptied":     func(*rand.Rand, []byte) []byte { return []byte{} },
	"cut in half": func(_ *rand.Rand, b []byte) []byte { return b[:len(b)/2] },
	"a byte less": func(_ *rand.Rand, b []byte) []byte { return b[:max(len(b)-1, 0)] },
	"a bit flipped": func(dice *rand.Rand, b []byte) []byte {
		if len(b) > 0 {
			b[dice.IntN(len(b))] ^= 1 << dice.IntN(8)
		}
		return b
	},
}

// contents returns the files of a store by their names, without its lock.
func contents(t *testing.T, dir string) map[string][]byte {
	t.Helper()
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	files := map[string][]byte{}
	for _, e := range entries {
		files[e.Name()], err = os.ReadFile(filepath.Join(dir, e.Name()))
		require.NoError(t, err)
	}
	delete(files, "LOCK")
	return files
}

// damaged returns a copy of a store in which one file has another content, or is missing.
func damaged(t *testing.T, original, name string, content []byte) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "queue")
	require.NoError(t, os.CopyFS(dir, os.DirFS(original)))
	if content == nil {
		require.NoError(t, os.Remove(filepath.Join(dir, name)))
	} else {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	return dir
}

// salvaged saves the readable jobs of a store, restores them in its place, and returns them.
func salvaged(t *testing.T, dir string) (pebble.Salvage, []workpull.UnconfirmedMessage) {
	t.Helper()
	before := contents(t, dir)
	m, err := pebble.Maintain(dir)
	require.NoError(t, err)
	var archive bytes.Buffer
	found, err := m.BackupDamaged(within(t), &archive, "")
	require.NoError(t, err)
	require.Equal(t, before, contents(t, dir))
	_, err = m.Restore(within(t), &archive)
	require.NoError(t, err)
	require.NoError(t, m.Close())
	_, err = pebble.FinishRestore(dir)
	require.NoError(t, err)

	q := pebble.New(dir, small...)
	defer closeQueue(t, q)
	state, epoch, err := q.Load(within(t))
	require.NoError(t, err)
	require.Equal(t, found.Jobs, state.Len())
	require.Len(t, recordsOf(t, q), found.Records)
	var ids []string
	for _, job := range state.Messages() {
		ids = append(ids, job.MessageID())
		payloads, err := q.Payloads(within(t), epoch, ids[len(ids)-1:])
		require.NoError(t, err)
		require.Equal(t, payloadFor(job.MessageID(), 3000), payloads[0])
	}
	_, err = q.Commit(within(t), epoch, workpull.NewWorkBatch(nil, nil, ids))
	require.NoError(t, err)
	for _, tag := range []byte("ipog") {
		rows, err := pebble.Rows(q, tag)
		require.NoError(t, err)
		require.Zero(t, rows, "rows of %c after the last job", tag)
	}
	return found, state.Messages()
}

// unfinished returns the ids of the ledger's jobs that are not confirmed.
func (l *ledger) unfinished() (ids []string) {
	for id, j := range l.states[l.done()].jobs {
		if !j.confirmed {
			ids = append(ids, id)
		}
	}
	return ids
}

func idsOf(jobs []workpull.UnconfirmedMessage) (ids []string) {
	for _, job := range jobs {
		ids = append(ids, job.MessageID())
	}
	return ids
}

func TestADamagedFileIsNoticedAndTheOtherJobsAreSaved(t *testing.T) {
	seeds := uint64(5)
	if testing.Short() {
		seeds = 1
	}
	for seed := range seeds {
		original := filepath.Join(t.TempDir(), "queue")
		q, l := filled(t, original, seed, 30+100*int(seed))
		closeQueue(t, q)
		for name, content := range contents(t, original) {
			for how, damage := range damages {
				t.Run(fmt.Sprint(seed, "/", name, "/", how), func(t *testing.T) {
					t.Parallel()
					dir := damaged(t, original, name, damage(rand.New(rand.NewPCG(seed, uint64(len(content)))), bytes.Clone(content)))
					before := contents(t, dir)
					q := pebble.New(dir, small...)
					defer closeQueue(t, q)
					_, _, err := q.Load(within(t))
					if err == nil {
						require.True(t, name == "workpull-closed.json.gz" || len(content) == 0, "the damage is not noticed")
						l.check(t, q, l.done(), l.done(), 0)
						return
					}
					require.ErrorIs(t, err, pebble.ErrCorrupt)
					require.ErrorContains(t, err, name)
					require.Equal(t, before, contents(t, dir))
					closeQueue(t, q)

					found, jobs := salvaged(t, dir)
					require.Equal(t, []string{name}, found.Damaged)
					records := l.states[l.done()].records
					require.GreaterOrEqual(t, found.Records+found.LostRecords, len(records))
					if !strings.HasSuffix(name, ".sst") && !strings.HasSuffix(name, ".log") {
						require.ElementsMatch(t, l.unfinished(), idsOf(jobs))
						require.Zero(t, found.Lost)
						require.Equal(t, records, recordsIn(t, dir))
						require.Zero(t, found.LostRecords)
					}
					require.Subset(t, l.unfinished(), idsOf(jobs))
					require.Equal(t, len(l.unfinished())-len(jobs), found.Lost)
					if how == "a bit flipped" && strings.HasSuffix(name, ".log") {
						require.LessOrEqual(t, found.Lost, 8, "the jobs of one commit")
					}
				})
			}
		}
	}
}

func TestASalvageOfAWholeStoreHasExactlyItsJobs(t *testing.T) {
	for seed := range uint64(4) {
		dir := filepath.Join(t.TempDir(), "queue")
		q, l := filled(t, dir, seed, 300)
		closeQueue(t, q)
		require.NoError(t, os.Remove(filepath.Join(dir, "workpull-closed.json.gz")), "as after a crash")
		found, jobs := salvaged(t, dir)
		require.ElementsMatch(t, l.unfinished(), idsOf(jobs))
		require.Zero(t, found.Lost)
		require.Empty(t, found.Damaged)
		require.Equal(t, l.states[l.done()].records, recordsIn(t, dir))
		require.Zero(t, found.LostRecords)
		for _, job := range jobs {
			require.Equal(t, optionsFor(job.MessageID()), job.Options())
		}
	}
}

func TestAFolderThatLacksAKindOfFileIsRefusedAfterACrashToo(t *testing.T) {
	original := filepath.Join(t.TempDir(), "queue")
	q, l := filled(t, original, 1, 30)
	closeQueue(t, q)
	require.NoError(t, os.Remove(filepath.Join(original, "workpull-closed.json.gz")))
	for _, pattern := range []string{"marker.manifest.*", "marker.format-version.*", "*.log", "MANIFEST-*"} {
		dir := damaged(t, original, "LOCK", nil)
		names, err := filepath.Glob(filepath.Join(dir, pattern))
		require.NoError(t, err)
		for _, name := range names {
			require.NoError(t, os.Remove(name))
		}
		before := contents(t, dir)
		q := pebble.New(dir, small...)
		_, _, err = q.Load(within(t))
		require.Error(t, err, pattern)
		closeQueue(t, q)
		require.Equal(t, before, contents(t, dir), pattern)
		if _, jobs := salvaged(t, dir); pattern != "*.log" {
			require.ElementsMatch(t, l.unfinished(), idsOf(jobs))
		}
	}
}

// A release without seals may have had the store in between.
func TestAnOutdatedSealIsIgnored(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "queue")
	q, l := filled(t, dir, 1, 30)
	closeQueue(t, q)
	outdated := contents(t, dir)["workpull-closed.json.gz"]
	for range 2 {
		q = pebble.New(dir, small...)
		l.check(t, q, l.done(), l.done(), 0)
		closeQueue(t, q)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "workpull-closed.json.gz"), outdated, 0o600))
	}
}

package pebble_test

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/workpull"
)

// sample is a queue that a release wrote. Do not write its file again.
type sample struct {
	file string
	// day is a time at which the queue still knows its ended jobs.
	day    time.Time
	cursor uint64
	format uint64
	// jobs are the unfinished jobs, as describe prints them.
	jobs []string
	// done and dropped have the sequences of the ended jobs, by MessageID.
	done, dropped map[string]uint64
	// results are encoded, by MessageID.
	results map[string][]byte
	// digests are those of the done jobs, by MessageID.
	digests map[string]string
	// records are the keys of the records.
	records []string
}

var doneInSamples = map[string]uint64{"done-1": 1, "done-2": 2, "done-3": 3, "done-4": 4, "done-5": 5}

// tenant is the encoded header of the samples' jobs.
const tenant = "\x1a\x0c\n\x06tenant\x12\x02é"

// firstSample has ten waiting jobs, two dead jobs and five done jobs.
func firstSample() *sample {
	s := &sample{file: "format-1.tar.gz", day: time.Date(2026, 12, 19, 0, 0, 0, 0, time.UTC), cursor: 17, format: 1, done: doneInSamples}
	const refused = "the mail server refused it"
	for i := range 2 {
		s.add(6+i, fmt.Sprint("dead-", 1+i), "fail", "\x12!application/x-www-form-urlencoded", fmt.Sprintf("dead, attempt 3, %q", []string{refused, refused}))
	}
	for i := range 10 {
		s.add(8+i, fmt.Sprint("waiting-", 1+i), fmt.Sprint("body of ", 1+i), "\x12\ntext/plain"+tenant, "")
	}
	return s
}

// secondSample also has a snoozed job, a canceled job and a dropped job.
func secondSample() *sample {
	s := &sample{
		file: "pebble-e271c26.tar.gz", day: time.Date(2026, 12, 27, 0, 0, 0, 0, time.UTC), cursor: 20, format: 1,
		done: doneInSamples, dropped: map[string]uint64{"dead-3": 8, "waiting-11": 20},
	}
	const (
		refused = "exit code 1: the mail server refused it"
		rest    = "\x12\ntext/plain" + tenant + "\x22\x3700-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	)
	for i := range 2 {
		s.add(6+i, fmt.Sprint("dead-", 1+i), "fail", rest, fmt.Sprintf("dead, attempt 3, %q", []string{refused, refused}))
	}
	s.add(9, "snoozed-1", "snooze", rest, "snoozed until 2026-12-27T15:21:34Z, attempt 1, []")
	for i := range 10 {
		s.add(10+i, fmt.Sprint("waiting-", 1+i), fmt.Sprint("body of ", 1+i), rest, "")
	}
	return s
}

// thirdSample has the jobs of the first, their results, and two jobs with options.
func thirdSample() *sample {
	s := &sample{
		file: "pebble-ea4bb45.tar.gz", day: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), cursor: 19, format: 2,
		done: doneInSamples, results: map[string][]byte{},
	}
	const (
		refused = "exit code 1: the mail server refused it"
		rest    = "\x12\ntext/plain" + tenant
	)
	for id, sequence := range s.done {
		s.results[id] = fmt.Append(nil, "\x12\x0bresult of ", sequence)
	}
	for i := range 2 {
		s.add(6+i, fmt.Sprint("dead-", 1+i), "fail", rest, fmt.Sprintf("dead, attempt 3, %q", []string{refused, refused}))
	}
	for i := range 10 {
		s.add(8+i, fmt.Sprint("waiting-", 1+i), fmt.Sprint("body of ", 1+i), rest, "")
	}
	s.addWithOptions(18, "müller 7", "options", rest, `{"timeout":"1m30s","deadline":"2027-12-30T00:00:00Z","maxAttempts":7,"priority":"high","group":"acme"}`, "")
	s.addWithOptions(19, "scheduled-1", "later", rest, `{"runAt":"2027-12-01T00:00:00Z"}`, "")
	return s
}

// fourthSample has the jobs of the third.
func fourthSample() *sample {
	s := thirdSample()
	s.file, s.day = "pebble-0744a24.tar.gz", time.Date(2027, 1, 3, 0, 0, 0, 0, time.UTC)
	return s
}

// fifthSample has the jobs of the third, with digests.
func fifthSample() *sample {
	s := thirdSample()
	s.file, s.day, s.format = "pebble-63c6cda.tar.gz", time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC), 3
	s.digests = map[string]string{
		"done-1": "980bf6b65bb75675", "done-2": "c6c5b378d761d9f1", "done-3": "27bd32bf9ff150b1", "done-4": "7f5be25b68626cd1", "done-5": "5949a8f8f5285c2b",
	}
	return s
}

// sixthSample has the jobs of the fifth, a tag with its join, a replaced job and a periodic entry.
func sixthSample() *sample {
	const (
		text    = "\x12\ntext/plain"
		count   = "\x1a\r\n\x04kind\x12\x05count"
		page    = `{"tag":"doc-7","kind":"count"}`
		edit    = `{"runAt":"2027-12-01T00:00:00Z","uniqueKey":"doc-7","kind":"reindex"}`
		refused = "exit code 1: the mail server refused it"
	)
	s := fifthSample()
	s.file, s.day, s.format, s.cursor = "pebble-7bfb39d6.tar.gz", time.Date(2027, 1, 10, 0, 0, 0, 0, time.UTC), 4, 27
	s.done, s.dropped, s.records = maps.Clone(s.done), map[string]uint64{"edit-1": 26}, []string{"edigest", "fdigest", "gdoc-7"}
	s.digests["edit-1"] = "5d8de84811db0259" + fmt.Sprintf("%x", edit)
	for i, digest := range []string{"ce285bba929bccc9", "c89c3756718bb595", "6f99b7e7c64a6911"} {
		id := fmt.Sprint("page-", 1+i)
		s.done[id], s.results[id], s.digests[id] = uint64(8+i), fmt.Append(nil, "\x12\x10result of page ", 1+i), digest+fmt.Sprintf("%x", page)
		for _, prefix := range []string{"o", "r"} {
			s.records = append(s.records, fmt.Sprintf("%sdoc-7\x00\x00\x00\x00\x00\x00\x00\x00%c", prefix, 8+i))
		}
	}
	slices.Sort(s.records)
	later := slices.Clone(s.jobs[2:])
	s.jobs = s.jobs[:2]
	s.addWithOptions(11, "page-4", "fail", text+tenant+count+":\x05doc-7", page, fmt.Sprintf("dead, attempt 3, %q", []string{refused, refused}))
	for i, job := range later {
		_, rest, _ := strings.Cut(job, " ")
		s.jobs = append(s.jobs, fmt.Sprint(12+i, " ", rest))
	}
	s.addWithOptions(24, "page-5", "page 5", text+count+tenant+":\x05doc-7", page, "")
	s.addWithOptions(25, "total", "sum", text+tenant+"2\x05doc-7", `{"after":"doc-7"}`, "")
	s.addWithOptions(27, "edit-2", "edit 2", text+"\x1a\x0f\n\x04kind\x12\x07reindex"+tenant, edit, "")
	return s
}

// add adds an accepted job without options. Rest is the encoded job after its body.
func (s *sample) add(sequence int, id, body, rest, progress string) {
	s.addWithOptions(sequence, id, body, rest, "", progress)
}

func (s *sample) addWithOptions(sequence int, id, body, rest, options, progress string) {
	value := fmt.Sprintf("\n%c%s%s", len(body), body, rest)
	s.jobs = append(s.jobs, fmt.Sprintf(`%d %s true type.googleapis.com/workpull.job.v1.Job %q %q %s`, sequence, id, value, options, progress))
}

func describe(m workpull.UnconfirmedMessage) string {
	text := fmt.Sprintf("%d %s %t %s %q %q ", m.Sequence(), m.MessageID(), m.Accepted(), m.Payload().TypeURL(), m.Payload().Value(), m.Options())
	p, ok := m.Progress()
	if !ok {
		return text
	}
	if p.Snoozed() {
		text += "snoozed until " + p.RetryAt().Format(time.RFC3339)
	}
	var reasons []string
	for _, f := range p.Failures() {
		reasons = append(reasons, f.Reason)
	}
	return fmt.Sprintf("%s%s, attempt %d, %q", text, p.Fate(), p.Counts().Attempt, reasons)
}

func (s *sample) clock() pebble.Option { return pebble.WithClock(func() time.Time { return s.day }) }

// unpack returns the directory of a new copy.
func (s *sample) unpack(t *testing.T) string {
	t.Helper()
	parent := t.TempDir()
	archive, err := os.ReadFile(filepath.Join("testdata", s.file))
	require.NoError(t, err)
	tar := exec.CommandContext(t.Context(), "tar", "-xzf", "-", "-C", parent)
	tar.Stdin = bytes.NewReader(archive)
	out, err := tar.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return filepath.Join(parent, "queue")
}

// load checks that the queue has the whole sample, and returns the new epoch.
func (s *sample) load(t *testing.T, q *pebble.Queue, wantEpoch int) workpull.QueueEpoch {
	t.Helper()
	state, epoch, err := q.Load(within(t))
	require.NoError(t, err)
	require.EqualValues(t, wantEpoch, epoch.Value())
	require.Equal(t, s.cursor, state.Cursor())
	var jobs []string
	for _, m := range state.Messages() {
		jobs = append(jobs, describe(m))
	}
	require.Equal(t, s.jobs, jobs)
	for dropped, ended := range map[bool]map[string]uint64{false: s.done, true: s.dropped} {
		for id, sequence := range ended {
			m, known, err := q.Completed(within(t), id)
			require.NoError(t, err)
			require.True(t, known, id)
			require.Equal(t, sequence, m.Sequence(), id)
			require.Equal(t, dropped, m.Dropped(), id)
			require.Equal(t, s.digests[id], fmt.Sprintf("%x", m.Digest()), id)
			requireResult(t, q, id, s.results[id])
		}
	}
	require.Equal(t, s.records, slices.Sorted(maps.Keys(recordsOf(t, q))))
	return epoch
}

func TestStoresOfReleases(t *testing.T) {
	for _, s := range []*sample{firstSample(), secondSample(), thirdSample(), fourthSample(), fifthSample(), sixthSample()} {
		t.Run(s.file, func(t *testing.T) {
			dir := s.unpack(t)
			q := pebble.New(dir, s.clock())
			defer func() { closeQueue(t, q) }()
			epoch := s.load(t, q, 2)
			requireFormat(t, q, s.format)

			var archive bytes.Buffer
			_, err := maintain(t, dir).Backup(&archive, "default/sample", checkpointOf(t, q))
			require.NoError(t, err)
			s.restore(t, archive.Bytes())

			commit(t, q, epoch, storing(t, "ends", "options"), confirming("ends"), storing(t, "waits", "options"))
			closeQueue(t, q)
			q = pebble.New(dir, s.clock())
			s.cursor += 2
			s.jobs = append(s.jobs, fmt.Sprintf(`%d waits true type.test/waits %q "options" `, s.cursor, payloadFor("waits", 10).Value()))
			s.load(t, q, 3)
			requireResult(t, q, "ends", nil)
			requireFormat(t, q, max(2, s.format))

			commit(t, q, s.load(t, q, 4), writing("key", "value"))
			closeQueue(t, q)
			q = pebble.New(dir, s.clock())
			s.records = slices.Sorted(slices.Values(append(s.records, "key")))
			s.load(t, q, 5)
			require.Equal(t, "value", recordsOf(t, q)["key"])
			requireFormat(t, q, 4)
		})
	}
}

// restore checks that an archive restores to the whole sample, in its format.
func (s *sample) restore(t *testing.T, archive []byte) pebble.BackupInfo {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "queue")
	info := stage(t, dir, archive, s.clock())
	require.Len(t, s.jobs, info.Jobs)
	require.True(t, finish(t, dir))
	restored := pebble.New(dir, s.clock())
	defer closeQueue(t, restored)
	s.load(t, restored, 1)
	requireFormat(t, restored, s.format)
	return info
}

// Users keep backups across upgrades. The file is a backup of the first sample, in version 1 of the
// archive. Do not write it again: add a file for each new version.
func TestBackupArchiveOfVersion1(t *testing.T) {
	archive, err := os.ReadFile("testdata/backup-1.tar.gz")
	require.NoError(t, err)
	s := firstSample()
	info := s.restore(t, archive)
	require.Equal(t, "default/sample", info.Source)
	require.Equal(t, "2026-12-19T00:00:00Z", info.Created.Format(time.RFC3339))
}

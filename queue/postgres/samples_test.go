package postgres

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// sampleJob is an accepted, unconfirmed job of a sample.
type sampleJob struct {
	id, payload string
	sequence    uint64
	fate        workpull.JobFate
	reasons     []string
	snoozed     string // until when
	options     job.Options
}

// endedJob is a completed job of a sample.
type endedJob struct {
	sequence uint64
	dropped  bool
	result   string // encoded
}

// sample is the dump of a database that a release wrote, with a deduplication window of a week.
type sample struct {
	written time.Time // less than a day after its jobs ended
	cursor  uint64
	jobs    []sampleJob
	ended   map[string]endedJob
	digests map[string]string // of the ended jobs
	records []string          // the keys
}

// samples returns what the dumps hold, by file.
func samples() map[string]*sample {
	const (
		text   = "\x12\ntext/plain\x1a\x0c\n\x06tenant\x12\x02é"
		traced = text + "\"700-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
		reason = "the mail server refused it"
	)
	encode := func(body, rest string) string { return fmt.Sprintf("\n%c%s%s", len(body), body, rest) }
	two := &sample{written: time.Date(2026, 12, 19, 0, 0, 0, 0, time.UTC), cursor: 17, ended: map[string]endedJob{}}
	three := &sample{written: time.Date(2026, 12, 27, 0, 0, 0, 0, time.UTC), cursor: 20, ended: map[string]endedJob{"dead-3": {8, true, ""}, "waiting-11": {20, true, ""}}}
	four := &sample{written: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), cursor: 19, ended: map[string]endedJob{}}
	for i := range uint64(5) {
		id := fmt.Sprint("done-", 1+i)
		four.ended[id] = endedJob{sequence: 1 + i, result: fmt.Sprint("\x12\x0bresult of ", 1+i)}
		two.ended[id], three.ended[id] = endedJob{sequence: 1 + i}, endedJob{sequence: 1 + i}
	}
	for i := range uint64(2) {
		dead := func(rest, reason string) sampleJob {
			return sampleJob{id: fmt.Sprint("dead-", 1+i), payload: encode("fail", rest), sequence: 6 + i, fate: workpull.FateDead, reasons: []string{reason, reason}}
		}
		two.jobs = append(two.jobs, dead("\x12!application/x-www-form-urlencoded", reason))
		three.jobs = append(three.jobs, dead(traced, "exit code 1: "+reason))
		four.jobs = append(four.jobs, dead(text, "exit code 1: "+reason))
	}
	three.jobs = append(three.jobs, sampleJob{id: "snoozed-1", payload: encode("snooze", traced), sequence: 9, snoozed: "2026-12-27 15:21:46"})
	for i := range uint64(10) {
		id, body := fmt.Sprint("waiting-", 1+i), fmt.Sprint("body of ", 1+i)
		two.jobs = append(two.jobs, sampleJob{id: id, payload: encode(body, text), sequence: 8 + i})
		three.jobs = append(three.jobs, sampleJob{id: id, payload: encode(body, traced), sequence: 10 + i})
		four.jobs = append(four.jobs, sampleJob{id: id, payload: encode(body, text), sequence: 8 + i})
	}
	four.jobs = append(four.jobs,
		sampleJob{id: "müller 7", payload: encode("options", text), sequence: 18, options: job.Options{
			Timeout: job.Duration(90 * time.Second), Deadline: time.Date(2027, 12, 30, 0, 0, 0, 0, time.UTC), MaxAttempts: 7, Priority: job.High, Group: "acme",
		}},
		sampleJob{id: "scheduled-1", payload: encode("later", text), sequence: 19, options: job.Options{RunAt: time.Date(2027, 12, 1, 0, 0, 0, 0, time.UTC)}})
	five := *four
	five.written = time.Date(2027, 1, 3, 0, 0, 0, 0, time.UTC)
	seven := *four
	seven.written = time.Date(2027, 1, 5, 0, 0, 0, 0, time.UTC)
	seven.digests = map[string]string{
		"done-1": "980bf6b65bb75675", "done-2": "c6c5b378d761d9f1", "done-3": "27bd32bf9ff150b1", "done-4": "7f5be25b68626cd1", "done-5": "5949a8f8f5285c2b",
	}
	return map[string]*sample{"schema-2.sql": two, "schema-3.sql": three, "schema-4.sql": four, "schema-5.sql": &five, "schema-7.sql": &seven, "schema-8.sql": withTags(seven)}
}

// withTags adds a tag with its join, a replaced job and a periodic entry to the sample of schema 7.
func withTags(s sample) *sample {
	const (
		text    = "\x12\ntext/plain"
		tenant  = "\x1a\x0c\n\x06tenant\x12\x02é"
		count   = "\x1a\r\n\x04kind\x12\x05count"
		refused = "exit code 1: the mail server refused it"
	)
	later := time.Date(2027, 12, 1, 0, 0, 0, 0, time.UTC)
	s.written, s.cursor = time.Date(2027, 1, 9, 12, 0, 0, 0, time.UTC), 27
	s.ended, s.digests, s.records = maps.Clone(s.ended), maps.Clone(s.digests), []string{"edigest", "fdigest", "gdoc-7"}
	for i, digest := range []string{"ce285bba929bccc9", "c89c3756718bb595", "6f99b7e7c64a6911"} {
		id := fmt.Sprint("page-", 1+i)
		s.ended[id] = endedJob{sequence: uint64(8 + i), result: fmt.Sprint("\x12\x10result of page ", 1+i)}
		s.digests[id] = digest + fmt.Sprintf("%x", `{"tag":"doc-7","kind":"count"}`)
		for _, prefix := range []string{"o", "r"} {
			s.records = append(s.records, fmt.Sprintf("%sdoc-7\x00\x00\x00\x00\x00\x00\x00\x00%c", prefix, 8+i))
		}
	}
	slices.Sort(s.records)
	s.ended["edit-1"] = endedJob{sequence: 26, dropped: true}
	s.digests["edit-1"] = "5d8de84811db0259" + fmt.Sprintf("%x", `{"runAt":"2027-12-01T00:00:00Z","uniqueKey":"doc-7","kind":"reindex"}`)
	page := job.Options{Tag: "doc-7", Kind: "count"}
	s.jobs = slices.Insert(slices.Clone(s.jobs), 2, sampleJob{
		id: "page-4", payload: "\n\x04fail" + text + count + tenant + ":\x05doc-7", sequence: 11, fate: workpull.FateDead, reasons: []string{refused, refused}, options: page,
	})
	for i := range s.jobs[3:] {
		s.jobs[3+i].sequence += 4
	}
	s.jobs = append(s.jobs,
		sampleJob{id: "page-5", payload: "\n\x06page 5" + text + tenant + count + ":\x05doc-7", sequence: 24, options: page},
		sampleJob{id: "total", payload: "\n\x03sum" + text + tenant + "2\x05doc-7", sequence: 25, options: job.Options{After: "doc-7"}},
		sampleJob{
			id: "edit-2", payload: "\n\x06edit 2" + text + "\x1a\x0f\n\x04kind\x12\x07reindex" + tenant, sequence: 27,
			options: job.Options{RunAt: later, UniqueKey: "doc-7", Kind: "reindex"},
		})
	return &s
}

func TestStoresOfReleasesOpenWhole(t *testing.T) {
	for file, want := range samples() {
		t.Run(file, func(t *testing.T) {
			url := pgtest.Shared(t).Restore(t, "testdata/"+file)
			require.NoError(t, Migrate(t.Context(), url))
			// The stored times move, so that the server's clock is at the day of the dump.
			conn := connect(t, url)
			var now time.Time
			require.NoError(t, conn.QueryRow(t.Context(), "SELECT now()").Scan(&now))
			advance(t, conn, want.written.Sub(now))

			w := &writer{Queue: New(url, "default/sample"), t: t}
			defer w.Close()
			require.Equal(t, want.jobs, sampleJobs(t, w.load()))
			require.Equal(t, uint64(2), w.epoch.Value())
			for id, ended := range want.ended {
				m, known, err := w.Completed(t.Context(), id)
				require.NoError(t, err)
				require.True(t, known, id)
				require.Equal(t, want.digests[id], fmt.Sprintf("%x", m.Digest()), id)
				require.Equal(t, ended, endedJob{m.Sequence(), m.Dropped(), w.result(id)}, id)
				require.WithinRange(t, m.Time(), now.Add(-24*time.Hour), now, id)
			}

			ids := []string{"new"}
			w.must(batchOf(t, "options", ids, ids, nil))
			added := w.load()[len(want.jobs)]
			require.Equal(t, want.cursor+1, added.Sequence())
			require.Equal(t, "options", string(added.Options()))
			w.must(batchOf(t, "", nil, nil, ids))
			require.Equal(t, want.jobs, sampleJobs(t, w.load()))
			require.Empty(t, w.result("new"))
			require.Equal(t, want.records, w.recordKeys())
			if want.records == nil {
				w.requireTakesRecords()
			}
		})
	}
}

func TestResultsOfTheLastReleaseExpire(t *testing.T) {
	const file = "schema-8.sql"
	url := pgtest.Shared(t).Restore(t, "testdata/"+file)
	conn := connect(t, url)
	var left time.Duration
	require.NoError(t, conn.QueryRow(t.Context(), "SELECT max(result_until) - now() FROM workpull.jobs").Scan(&left))
	advance(t, conn, left-time.Hour)
	w := newWriter(t, url, "default/sample")
	require.NoError(t, w.KeepCompleted(t.Context(), w.epoch, 1000*time.Hour))
	w.must(workpull.WorkBatch{})
	require.NotEmpty(t, w.result("page-1"))

	advance(t, conn, time.Hour)
	_, _, err := w.Result(t.Context(), "page-1")
	require.ErrorIs(t, err, workpull.ErrResultGone, "it has expired, and is not deleted yet")
	for range count(t, conn, "workpull.completed") {
		w.must(workpull.WorkBatch{})
	}
	require.Zero(t, count(t, conn, "workpull.jobs WHERE result IS NOT NULL"))
	_, _, err = w.Result(t.Context(), "page-1")
	require.ErrorIs(t, err, workpull.ErrResultGone, "it is deleted, and its job is still known")
}

func sampleJobs(t *testing.T, messages []workpull.UnconfirmedMessage) (jobs []sampleJob) {
	t.Helper()
	for _, m := range messages {
		require.True(t, m.Accepted(), m.MessageID())
		require.Equal(t, "type.googleapis.com/workpull.job.v1.Job", m.Payload().TypeURL())
		p, _ := m.Progress()
		j := sampleJob{id: m.MessageID(), payload: string(m.Payload().Value()), sequence: m.Sequence(), fate: p.Fate()}
		for _, f := range p.Failures() {
			j.reasons = append(j.reasons, f.Reason)
		}
		if m.Options() != nil {
			var err error
			j.options, err = joboption.Decode(m.Options())
			require.NoError(t, err, m.MessageID())
		}
		if p.Snoozed() {
			j.snoozed = p.RetryAt().Format(time.DateTime)
		}
		jobs = append(jobs, j)
	}
	return jobs
}

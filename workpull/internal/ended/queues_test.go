package ended_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/workpull"
	"github.com/workpull/operator/workpull/internal/ended"
)

func TestMain(m *testing.M) { os.Exit(pgtest.Main(m)) }

// stored is a journal in a real queue.
type stored struct {
	*ended.Journal
	b     *testing.B
	queue workpull.CompleteWorkQueue
	epoch workpull.QueueEpoch
	jobs  int
}

func eachQueue(b *testing.B, room int64, run func(*testing.B, *stored)) {
	for _, name := range []string{"embedded", "postgres"} {
		b.Run(name, func(b *testing.B) {
			s := &stored{b: b}
			if name == "embedded" {
				queue := pebble.New(b.TempDir())
				s.queue = queue
				b.Cleanup(func() { require.NoError(b, queue.Close()) })
			} else {
				queue := postgres.New(pgtest.Shared(b).Database(b), "history")
				s.queue = queue
				b.Cleanup(func() { require.NoError(b, queue.Close()) })
			}
			var err error
			_, s.epoch, err = s.queue.Load(b.Context())
			require.NoError(b, err)
			limits := ended.Limits{Age: 7 * 24 * time.Hour, Room: func(int64) int64 { return room }}
			s.Journal, err = ended.Load(b.Context(), s.read, limits, func(uint64) uint64 { return 0 })
			require.NoError(b, err)
			run(b, s)
		})
	}
}

func (s *stored) read(ctx context.Context, in ended.Range, bytes int) (rows []ended.Row, more bool, _ error) {
	page, err := s.queue.Records(workpull.WithPayloadsLimit(ctx, bytes), in.From, in.To)
	for _, r := range page {
		rows, bytes = append(rows, ended.Row{Key: r.Key, Value: r.Value}), bytes-len(r.Value)
	}
	return rows, bytes <= 0 || len(rows) == workpull.MaxPage, err
}

// finish records jobs in commits of a thousand. They have 70 kinds and 100,000 groups, and each thousandth has a tag.
func (s *stored) finish(jobs int) {
	endings := make([]ended.Ending, 1000)
	for range jobs / len(endings) {
		now := time.Now()
		for i := range endings {
			s.jobs++
			r := &ended.Record{Info: job.Info{ID: rand.Text(), State: job.Confirmed, Attempt: 1, Accepted: now.Add(-time.Second), Started: now, Confirmed: now}}
			if r.Kind, r.Group = fmt.Sprint("kind-", s.jobs%70), fmt.Sprint("customer-", s.jobs*7919%100_000); i == 0 {
				r.Tag = fmt.Sprint("scan-", s.jobs/100_000)
			}
			endings[i] = ended.Ending{Record: r}
		}
		if s.LacksCatalog() {
			require.NoError(s.b, s.MakeCatalog(s.b.Context()))
		}
		changes := s.Plan(endings, nil, 0, false)
		var rows []workpull.Record
		var sweeps []workpull.Sweep
		for _, row := range changes.Rows {
			rows = append(rows, workpull.Record{Key: row.Key, Value: row.Value, Once: len(changes.Sweeps) == 0})
		}
		for _, in := range changes.Sweeps {
			sweeps = append(sweeps, workpull.Sweep{From: in.From, To: in.To, Limit: ended.MaxSwept})
		}
		_, err := s.queue.Commit(s.b.Context(), s.epoch, workpull.WorkBatch{}.WithRecords(sweeps, rows))
		require.NoError(s.b, err)
		s.Apply(changes)
	}
}

// BenchmarkSearch times the first page of a search among ten million records, and the sums of all of them. The metric
// share-ms is the processor time that the search charges to the share of lists.
func BenchmarkSearch(b *testing.B) {
	eachQueue(b, 4<<30, func(b *testing.B, s *stored) {
		s.finish(1_000_000)
		early := time.Now()
		s.finish(9_000_000)
		for name, f := range map[string]job.Filter{
			"group": {Group: "customer-17"}, "unknown group": {Group: "nobody"}, "tag": {Tag: "scan-3"}, "kind": {Kind: "kind-5"},
			"group and kind": {Group: "customer-17", Kind: "kind-5"}, "time": {From: early.Add(-3 * time.Second), To: early.Add(-2 * time.Second)}, "sums": {},
		} {
			b.Run(name, func(b *testing.B) {
				var found, cost int
				for b.Loop() {
					found, cost = 0, 0
					search := ended.Search{Filter: &f, At: ended.Latest, Pace: func(more int) bool { cost += more; return true }}
					if search.Visit = func(*ended.Record, uint64) bool { found++; return found < job.DefaultLimit }; name == "sums" {
						search.Sum = ended.NewSum(job.Grouping{By: []string{"kind", "revision"}})
						search.Visit = search.Sum.Add
					}
					_, err := s.Search(b.Context(), &search)
					require.NoError(b, err)
				}
				b.ReportMetric(float64(found), "jobs")
				b.ReportMetric(float64(cost)/1000, "share-ms")
			})
		}
	})
}

// BenchmarkFullHistory compares the time for a job's record while a history fills with that after ten times its room.
func BenchmarkFullHistory(b *testing.B) {
	const room = 32 << 20
	eachQueue(b, room, func(b *testing.B, s *stored) {
		began := time.Now()
		for s.Usage().Summaries < room*3/4 {
			s.finish(10_000)
		}
		jobs := s.jobs
		b.ReportMetric(float64(time.Since(began).Nanoseconds())/float64(jobs), "ns/job-empty")
		s.finish(13 * jobs)
		began = time.Now()
		s.finish(2 * jobs)
		b.ReportMetric(float64(time.Since(began).Nanoseconds())/float64(2*jobs), "ns/job-full")
	})
}

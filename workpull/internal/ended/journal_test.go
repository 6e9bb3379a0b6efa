package ended

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/btree"

	"github.com/workpull/operator/job"
)

const week = 7 * 24 * time.Hour

// rig is a journal over rows in memory, which follow the rules of a queue's records.
type rig struct {
	*Journal
	t      testing.TB
	rows   btree.Map[string, []byte]
	limits Limits
	cursor uint64
	// These count what the queue has done.
	written, readBytes int
}

func newRig(t testing.TB, age, retention time.Duration, room int64) *rig {
	r := &rig{t: t, limits: Limits{Age: age, Retention: retention, Room: func(int64) int64 { return room }}}
	r.restart()
	return r
}

func (r *rig) restart(held ...uint64) {
	var err error
	r.Journal, err = Load(r.t.Context(), r.page, r.limits, func(after uint64) uint64 {
		if i, _ := slices.BinarySearch(held, after+1); i < len(held) {
			return held[i]
		}
		return 0
	})
	require.NoError(r.t, err)
}

func (r *rig) page(_ context.Context, in Range, bytes int) (rows []Row, more bool, _ error) {
	r.rows.Ascend(in.From, func(key string, value []byte) bool {
		if key >= in.To {
			return false
		}
		rows, bytes, r.readBytes = append(rows, Row{key, value}), bytes-len(value), r.readBytes+len(value)
		more = bytes <= 0 || len(rows) == 1024
		return !more
	})
	return rows, more, nil
}

func (r *rig) commit(stores int, endings ...Ending) {
	r.store(r.Plan(slices.Clone(endings), nil, r.cursor, stores > 0))
	r.cursor += uint64(stores)
}

func (r *rig) store(c *Changes) {
	seen := map[string]bool{}
	for _, in := range c.Sweeps {
		for {
			rows, _, _ := r.page(r.t.Context(), in, math.MaxInt)
			if len(rows) == 0 {
				break
			}
			for _, row := range rows {
				r.rows.Delete(row.Key)
			}
		}
	}
	for _, row := range slices.Concat(c.Rows, c.Results) {
		if seen[row.Key] {
			r.t.Fatalf("the row %q comes twice", row.Key)
		}
		if seen[row.Key], r.written = true, r.written+1; len(row.Value) == 0 {
			r.rows.Delete(row.Key)
		} else {
			r.rows.Set(row.Key, row.Value)
		}
	}
	r.Apply(c)
}

// pass lets time pass, and makes the commits that are due, as an idle controller does.
func (r *rig) pass(d time.Duration) {
	for range 20 {
		time.Sleep(d / 20)
		for commits := 0; r.Due() || r.LacksCatalog(); commits++ {
			require.NoError(r.t, r.MakeCatalog(r.t.Context()))
			require.Less(r.t, commits, 10_000, "the commits remove nothing")
			r.commit(0)
		}
	}
}

// stored returns the bytes of the rows that begin with one of some letters.
func (r *rig) stored(letters string) (sum int) {
	r.rows.Scan(func(key string, value []byte) bool {
		if strings.Contains(letters, key[:1]) {
			sum += len(key) + len(value)
		}
		return true
	})
	return sum
}

func (r *rig) find(id string) *Record {
	found, err := r.Find(r.t.Context(), id)
	require.NoError(r.t, err)
	return found
}

func (r *rig) result(id string) string {
	result, err := r.Result(r.t.Context(), id)
	if err != nil {
		return err.Error()
	}
	return string(result)
}

func (r *rig) body(id string) []byte {
	body, err := r.Body(r.t.Context(), id)
	require.NoError(r.t, err)
	return body.Value
}

func (r *rig) list(state job.State, limit int) (ids []string) {
	for from := uint64(math.MaxInt64); from != 0; {
		found, cost := 0, 0
		var err error
		from, err = r.Search(r.t.Context(), &Search{
			Filter: &job.Filter{State: state}, At: from, Pace: func(more int) bool { cost += more; return cost < 1000 },
			Visit: func(record *Record, _ uint64) bool {
				if found++; found <= limit {
					ids = append(ids, record.Clone().ID)
				}
				return found <= limit
			},
		})
		require.NoError(r.t, err)
	}
	return ids
}

func noise(bytes int) []byte {
	b := make([]byte, bytes)
	for i := range b {
		b[i] = byte(rand.Uint32())
	}
	return b
}

func done(id, result string, body []byte) Ending {
	r := &Record{Info: job.Info{ID: id, State: job.Confirmed, Confirmed: time.Now().UTC()}, HasResult: result != ""}
	return Ending{Record: r, Result: []byte(result), Body: Body{"type", body}}
}

func dropped(id string) Ending {
	e := done(id, "", nil)
	e.State, e.Detail = job.Dropped, job.Canceled
	return e
}

// many ends jobs with the ids from first on, in commits of 500.
func (r *rig) many(first, jobs int, result string, body int) {
	for n := first; n < first+jobs; {
		var endings []Ending
		for ; len(endings) < 500 && n < first+jobs; n++ {
			endings = append(endings, done(fmt.Sprint(n), result, noise(body)))
		}
		r.commit(len(endings), endings...)
		time.Sleep(10 * time.Millisecond)
	}
}

func TestASummaryKeepsEveryField(t *testing.T) {
	end := time.Date(2027, 1, 9, 14, 0, 0, 1, time.UTC)
	want := Record{Sequence: 7, HasResult: true, Info: job.Info{
		ID: "a\x00\xff", State: job.Dropped, Detail: job.Replaced, ReplacedBy: "b", Attempt: 3, Interruptions: 1, Reason: "late",
		Worker: "w/1", Pod: "mail-1", Revision: "mail-abc", Lane: "slow", ResultError: "too large",
		Received: end.Add(-time.Hour), Accepted: end, Started: end.Add(time.Second), Confirmed: end, Ended: end, Due: end.Add(-3),
		Failures: []job.Failure{{Attempt: 1, Time: end}, {Attempt: 2, Worker: "w/2", Pod: "mail-2", Revision: "mail-old", Started: end.Add(-2), Time: end.Add(-1), Reason: "late"}},
		Options:  job.Options{Kind: "mail", Group: "g", Tag: "t", Set: 4, After: "u", UniqueKey: "k", Source: "s", Lane: "l", Deadline: end, Priority: job.High},
	}}
	data := want.AppendSummary(nil)
	var got Record
	require.NoError(t, got.DecodeSummary(data))
	require.Equal(t, want, got)

	later := fields{data: data}
	later.text(99, new("a field of a later release"))
	require.NoError(t, got.DecodeSummary(later.data))
	require.Equal(t, want, got)
	require.ErrorIs(t, got.DecodeSummary(data[:len(data)-1]), errDamaged)
}

func TestEachPartStaysForItsTimeAndThenLeavesTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, week, time.Hour, 1<<30)
		r.commit(3, done("a", "result", []byte("body")), done("b", "", noise(MaxBodyBytes+1)), dropped("c"))
		r.pass(59 * time.Minute)
		r.restart()
		require.Equal(t, []string{"result", "", "body", ""}, []string{r.result("a"), r.result("b"), string(r.body("a")), string(r.body("b"))})

		r.pass(3 * time.Minute)
		require.Equal(t, ErrResultGone.Error(), r.result("a"))
		require.Empty(t, r.body("a"))
		require.Zero(t, r.stored(resultRow+bodyRow))

		r.pass(week - 2*time.Hour)
		r.restart()
		require.Equal(t, job.Canceled, r.find("c").Detail)
		require.Equal(t, []string{"b", "a"}, r.list(job.Confirmed, 1))
		require.Nil(t, r.find("d"))

		r.pass(time.Hour)
		require.Nil(t, r.find("c"))
		require.Empty(t, r.list(job.Dropped, 1))
		require.Equal(t, []string{sweptRow}, r.rows.Keys())
	})
}

func TestTheLatestJobWithAnIDCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, week, time.Hour, 1<<30)
		r.commit(1, done("a", "first", []byte("1")))
		r.pass(2 * time.Hour)
		r.commit(1, dropped("a"))
		for range 2 { // in the open segment, and in a closed one
			require.Equal(t, job.Dropped, r.find("a").State)
			require.Empty(t, r.result("a"))
			r.pass(2 * time.Hour)
		}
	})
}

func TestHistoryFitsItsRoomAndResultsDoNotYield(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const room, jobs = 2 << 20, 100_000
		r := newRig(t, week, time.Hour, room)
		r.commit(1, done("first", "result", nil))
		for n := 0; n < jobs; n += 5000 {
			r.many(n, 5000, "", 100)
			require.LessOrEqual(t, r.stored("ahjkmw"), room)
		}
		require.Greater(t, r.stored("ahjkmw"), room/2)
		require.Nil(t, r.find("first"))
		require.Equal(t, "result", r.result("first"))
		require.NotEmpty(t, r.body(fmt.Sprint(jobs-1)), "bodies have a share of the room")

		ids := r.list(job.Confirmed, 1000)
		require.Greater(t, len(ids), 10_000)
		for i, id := range ids { // the list has no gap
			require.Equal(t, fmt.Sprint(jobs-1-i), id)
		}
		require.NotNil(t, r.find(ids[len(ids)-1]))
		require.Nil(t, r.find(fmt.Sprint(jobs-1-len(ids))))

		r.limits.Room = func(int64) int64 { return 0 } // the volume is almost full
		r.restart()
		r.pass(61 * time.Minute / 2)
		require.Less(t, r.stored(summaryRow+bodyRow), 2*leastSegmentBytes+room/segmentsInRoom)
		require.Equal(t, "result", r.result("first"))
	})
}

func TestAJobCostsTheSameAndAStartLittleWithALongHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const jobs = 3*segmentJobs + 2000 // a start reads the open segment
		r := newRig(t, week, time.Hour, 1<<30)
		r.commit(1, dropped("rare"))
		r.many(0, jobs, "", 0)
		require.Less(t, r.written, jobs/20)

		r.readBytes = 0
		r.restart()
		require.NotNil(t, r.find("0"))
		require.Nil(t, r.find("unknown"))
		require.Less(t, r.readBytes, r.stored(summaryRow)/10)
		require.Equal(t, []string{"rare"}, r.list(job.Dropped, 10))
		require.Less(t, r.readBytes, r.stored(summaryRow)/2, "a list of dropped jobs skips the segments without any")
	})
}

func TestWithoutHistoryOnlyResultsAreKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, week, time.Hour, 1<<30)
		r.commit(1, done("earlier", "1", []byte("secret")))
		r.limits.Age = 0
		r.restart()
		r.pass(time.Second)
		require.Zero(t, r.stored(summaryRow+bodyRow), "what was kept goes at once")
		r.commit(1, done("a", "2", []byte("secret")))
		written := r.written
		r.commit(1, done("b", "", nil))
		require.Equal(t, written, r.written)
		r.pass(10 * time.Minute)
		r.restart()
		require.Nil(t, r.find("earlier"))
		require.Zero(t, r.stored(summaryRow+bodyRow))
		require.Equal(t, "12", r.result("earlier")+r.result("a"))
		r.pass(time.Hour)
		require.Equal(t, []string{sweptRow}, r.rows.Keys())
	})
}

// A job without a summary may have the id of an earlier one, and a list must not seem complete across it.
func TestNoSummaryIsReadFromBeforeAGap(t *testing.T) {
	for name, begin := range map[string]func(*Limits){
		"the history is off": func(l *Limits) { l.Age = 0 },
		"the volume is full": func(l *Limits) { l.Room = func(int64) int64 { return 0 } },
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, week, time.Second, 1<<30)
			usual := r.limits
			r.commit(1, done("a", "", nil))
			begin(&r.limits)
			r.restart()
			r.commit(1, dropped("a"))
			ended := time.Now()
			time.Sleep(time.Second)
			r.limits = usual
			r.restart()
			for _, listed := range [][]string{nil, {"b"}} {
				require.Nil(t, r.find("a"), name)
				require.Equal(t, listed, r.list(job.Confirmed, 5), name)
				require.True(t, r.Usage().Since.After(ended), name)
				r.commit(1, done("b", "", nil))
				r.restart()
			}
		})
	}
}

func TestWithoutRetentionNoBodyIsWritten(t *testing.T) {
	r := newRig(t, week, 0, 1<<30)
	r.commit(1, done("a", "", []byte("secret")))
	require.NotNil(t, r.find("a"))
	require.Zero(t, r.stored(bodyRow))
}

func TestResultsYieldOnlyToTheirOwnRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const room = 1 << 20
		r := newRig(t, 0, time.Hour, 0)
		r.ResultRoom = room
		result := string(noise(100))
		began := time.Now()
		r.many(0, 30_000, result, 0)
		require.InDelta(t, room, r.stored(resultRow+indexRow), room/4)
		require.Equal(t, result, r.result("24000"))
		require.Empty(t, r.result("0"))
		require.True(t, r.ResultsSince().After(began))
	})
}

func TestAResultMayBeInAnotherRow(t *testing.T) {
	r := newRig(t, 0, time.Hour, 0)
	e := done("a", "-", nil)
	e.Result, e.ResultKey = nil, "q"
	r.rows.Set("q", []byte("result"))
	r.commit(1, e)
	require.Equal(t, "result", r.result("a"))
}

func TestALoadedJobIsAcceptedWhenItsMarkSays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, week, time.Hour, 1<<30)
		r.cursor = 10 // v0.6.0 has stored these
		at := map[uint64]time.Time{}
		for range 3000 {
			r.commit(2)
			at[r.cursor] = time.Now()
			time.Sleep([]time.Duration{time.Millisecond, 400 * time.Millisecond, 10 * time.Second}[rand.N(3)])
		}
		held := []uint64{3, 12, 14, 2000, 4444, r.cursor}
		r.restart(held...)
		require.Zero(t, r.Accepted(3))
		for _, sequence := range held[1:] {
			require.WithinDuration(t, at[sequence], r.Accepted(sequence), time.Second, sequence)
		}
		require.LessOrEqual(t, len(r.marks), len(held)+1)
	})
}

func TestAClockThatWasSetBackKeepsTheOrderAndTheRetention(t *testing.T) {
	var r *rig
	synctest.Test(t, func(t *testing.T) {
		r = newRig(t, week, time.Hour, 1<<30)
		time.Sleep(365 * 24 * time.Hour)
		r.commit(1, done("a", "1", nil))
	})
	synctest.Test(t, func(t *testing.T) { // each begins at the same time
		r.t = t
		r.restart()
		r.commit(1, done("b", "2", nil))
		require.Equal(t, []string{"b", "a"}, r.list(job.Confirmed, 5))
		r.pass(59 * time.Minute)
		require.Equal(t, "12", r.result("a")+r.result("b"))
		r.pass(3 * time.Minute)
		require.Zero(t, r.stored(resultRow))
	})
}

// TestAJournalAgreesWithAListOfItsJobs mixes commits, refused commits, restarts and pauses.
func TestAJournalAgreesWithAListOfItsJobs(t *testing.T) {
	for seed := range uint64(6) {
		synctest.Test(t, func(t *testing.T) {
			const age, retention = 5 * time.Hour, 20 * time.Minute
			r, random := newRig(t, age, retention, 1<<30), rand.New(rand.NewPCG(seed, 0))
			var all []Ending
			for range 150 {
				var endings []Ending
				for range []int{0, 1, 3, 200}[random.IntN(4)] {
					id := fmt.Sprint(len(all) + len(endings))
					endings = append(endings, []Ending{dropped(id), done(id, "", []byte(id)), done(id, strings.Repeat(id, 1+random.IntN(3000)), nil)}[random.IntN(3)])
				}
				switch random.IntN(8) {
				case 0:
					r.Plan(endings, nil, r.cursor, true)
				case 1:
					r.restart()
				case 2, 3:
					r.pass(time.Duration(random.Int64N(int64(time.Hour))))
				default:
					r.commit(1, endings...)
					all = append(all, endings...)
					time.Sleep(time.Millisecond)
				}
				for range min(len(all), 10) {
					e := all[random.IntN(len(all))]
					since := time.Since(e.Confirmed)
					require.Equal(t, since <= age, r.find(e.ID) != nil, "seed %d, job %s", seed, e.ID)
					if since <= retention {
						require.Equal(t, string(e.Result), r.result(e.ID))
						require.True(t, bytes.Equal(e.Body.Value, r.body(e.ID)))
					} else if since <= age && e.HasResult {
						require.Equal(t, ErrResultGone.Error(), r.result(e.ID))
					}
				}
			}
			for _, state := range []job.State{job.Confirmed, job.Dropped} {
				var want []string
				for _, e := range slices.Backward(all) {
					if e.State == state && time.Since(e.Confirmed) <= age {
						want = append(want, e.ID)
					}
				}
				require.Equal(t, want, r.list(state, 1+random.IntN(200)), "seed %d", seed)
			}
			r.pass(age + 2*time.Hour)
			require.Equal(t, []string{sweptRow}, r.rows.Keys())
		})
	}
}

func TestAListOfAMemoryGoesBackWhileJobsFinishAndAreForgotten(t *testing.T) {
	m, now := NewMemory(3000, time.Hour), time.Unix(0, 0)
	finish := func(jobs int) {
		for range jobs {
			n := m.Total() + 1
			m.Add(now, &Record{Info: job.Info{ID: fmt.Sprint(n), State: []job.State{job.Confirmed, job.Dropped}[n%2]}}, nil, 0)
		}
	}
	from := uint64(math.MaxInt64)
	list := func(prefix string, limit int) (ids []string) {
		examined := 0
		from = m.Search(now, &Search{
			Filter: &job.Filter{State: job.Confirmed, Prefix: prefix}, At: from, Pace: func(more int) bool { examined += more; return examined < 1000 },
			Visit: func(r *Record, _ uint64) bool {
				if len(ids) == limit {
					return false
				}
				ids = append(ids, r.ID)
				return true
			},
		})
		return ids
	}
	finish(3000)
	require.Equal(t, []string{"3000", "2998"}, list("", 2))
	finish(5)
	require.Equal(t, []string{"2996"}, list("", 1))
	require.Empty(t, list("other", 1))
	require.EqualValues(t, 1994, from)
	finish(1985)
	require.Equal(t, []string{"1994", "1992"}, list("", 9))
	require.Zero(t, from)

	from, now = math.MaxInt64, now.Add(time.Hour)
	require.Empty(t, list("", 1))
	require.Zero(t, from)
}

func BenchmarkPlan(b *testing.B) {
	r, endings := newRig(b, week, time.Hour, 64<<20), make([]Ending, 256)
	for i := range endings {
		endings[i] = done(fmt.Sprintf("%x", noise(13)), "", noise(200))
		endings[i].Kind, endings[i].Worker, endings[i].Pod, endings[i].Accepted = "mail", "0123456789abcdef/1", "mail-1", time.Now()
	}
	for b.Loop() {
		r.commit(len(endings), endings...)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(endings)), "ns/job")
}

package ended

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// randomJob returns a job that has just ended. Some have waited or run for days.
func randomJob(dice *rand.Rand, id string) Ending {
	pick := func(values ...string) string { return values[min(dice.IntN(len(values)), dice.IntN(len(values)))] }
	long := func() time.Duration {
		return time.Duration(dice.Int64N(int64(time.Millisecond) << (dice.IntN(6) * dice.IntN(7))))
	}
	e := done(id, "", nil)
	e.Started, e.Attempt = e.Confirmed.Add(-long()), 1
	e.Kind, e.Lane, e.Revision = pick("mail", "export", "", "rare"), pick("", "slow"), pick("one", "two")
	e.Group, e.Tag = fmt.Sprint("customer-", dice.IntN(dice.IntN(300)+1)), pick("", "", "scan")
	if dice.IntN(20) > 0 {
		e.Accepted = e.Started.Add(-long())
	}
	if dice.IntN(10) == 0 {
		e.Attempt, e.Due, e.Failures = 3, e.Started.Add(-long()), []job.Failure{{Attempt: 2, Time: e.Started, Revision: "one", Reason: "slow down"}}
	}
	if dice.IntN(30) == 0 {
		e.State = job.Dropped
	}
	return e
}

// history fills a journal over two days, and returns its jobs, the latest first.
func (r *rig) history(dice *rand.Rand) (all []job.Info) {
	for range 30 {
		for range 1 + dice.IntN(2)*200 {
			var endings []Ending
			for range 1 + dice.IntN(3) {
				endings = append(endings, randomJob(dice, fmt.Sprint(len(all))))
				all = append(all, endings[len(endings)-1].Clone().Info)
			}
			r.commit(0, endings...)
			time.Sleep(time.Duration(dice.IntN(3000)) * time.Millisecond)
		}
		if dice.IntN(8) == 0 {
			r.restart()
		}
		if r.pass(time.Duration(dice.IntN(180)) * time.Minute); dice.IntN(8) == 0 {
			r.commit(0)
		}
	}
	slices.Reverse(all)
	return all
}

func randomFilter(dice *rand.Rand, all []job.Info) (f job.Filter) {
	like := func() *job.Info { return &all[dice.IntN(len(all))] }
	for range dice.IntN(4) {
		switch j := like(); dice.IntN(8) {
		case 0:
			f.Group = j.Group
		case 1:
			f.Kind = j.Kind
		case 2:
			f.Lane, f.Tag = "default", j.Tag
		case 3:
			f.State = []job.State{job.Dropped, job.Confirmed, job.All}[dice.IntN(3)]
		case 4:
			f.From = j.Confirmed
		case 5:
			f.To = j.Started
		default:
			f.From = j.Activity()[dice.IntN(3)].From
			f.To = f.From.Add(time.Duration(dice.IntN(2)*dice.IntN(10_000)) * time.Second)
		}
	}
	return f
}

// run continues a search until its end, and interrupts it often.
func (r *rig) run(s Search) {
	cost := 0
	for s.At, s.Pace = Latest, func(more int) bool { cost += more; return cost%7 > 0 }; s.At != 0; {
		var err error
		s.At, err = r.Search(r.t.Context(), &s)
		require.NoError(r.t, err)
	}
}

func TestASearchFindsWhatReadingEveryRecordFinds(t *testing.T) {
	for seed := range uint64(8) {
		if testing.Short() && seed > 0 {
			break
		}
		synctest.Test(t, func(t *testing.T) {
			dice, r := rand.New(rand.NewPCG(seed, 0)), newRig(t, week, time.Hour, 1<<30)
			all := r.history(dice)
			require.Positive(t, r.stored(termRow))
			for n := range 160 {
				if n%40 == 39 && n < 150 { // once each with outdated catalogs, after a restart, and with new catalogs
					all = r.eraseGroup(all, all[dice.IntN(len(all))].Group)
					[]func(){func() {}, func() { r.restart() }, func() { r.pass(time.Second) }}[n/40]()
				}
				f := randomFilter(dice, all)
				if f.Validate() != nil {
					continue
				}
				by := job.Grouping{By: [][]string{nil, {"kind", "revision"}, {"lane"}}[dice.IntN(3)]}
				var wanted, found []string
				exact, sum, count := NewSum(by), NewSum(by), NewCount()
				for i := range all {
					if f.Matches(&all[i]) {
						wanted = append(wanted, all[i].ID)
						exact.Add(&Record{Info: all[i]}, 0)
					}
				}
				r.run(Search{Filter: &f, Visit: func(r *Record, _ uint64) bool { found = append(found, r.ID); return true }})
				require.Equal(t, wanted, found, "seed %d: %+v", seed, f)

				r.run(Search{Filter: &f, Visit: sum.Add, Sum: sum})
				require.Equal(t, exact.Rows(), sum.Rows(), "seed %d: %+v", seed, f)
				r.run(Search{Filter: &f, Visit: count.Add, Sum: count})
				var n job.Counts
				for _, row := range count.Rows() {
					n.Confirmed, n.Dropped = row.Confirmed, row.Dropped
				}
				require.Equal(t, len(wanted), n.Only(f.State).Total(), "seed %d: %+v", seed, f)
			}
		})
	}
}

func TestASearchReadsLittleOfALongHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, began := newRig(t, week, time.Hour, 1<<30), time.Now()
		for hour := range 100 {
			for commit := range 20 {
				endings := make([]Ending, 100)
				for i := range endings {
					e := done(fmt.Sprintf("%x", noise(12)), "", nil)
					e.Kind, e.Group, e.Accepted, e.Started = "mail", fmt.Sprint(hour, commit, i), e.Confirmed.Add(-3*time.Second), e.Confirmed.Add(-2*time.Second)
					e.Attempt = 1
					endings[i] = e
				}
				r.commit(0, endings...)
			}
			r.pass(time.Hour)
		}
		r.restart()
		for jobs, f := range map[int]job.Filter{
			1: {Kind: "mail", Group: "17 3 42"}, 0: {Kind: "export"}, 2000: {From: began.Add(9*time.Hour + time.Minute), To: began.Add(10*time.Hour + time.Minute)},
			200_000: {Kind: "mail"},
		} {
			sum := NewSum(job.Grouping{})
			r.readBytes = 0
			_, err := r.Search(t.Context(), &Search{Filter: &f, At: Latest, Visit: sum.Add, Sum: sum})
			require.NoError(t, err)
			require.Less(t, r.readBytes, r.stored(summaryRow)/50, "%+v", f)
			if rows := sum.Rows(); jobs == 0 {
				require.Empty(t, rows)
			} else {
				require.Equal(t, []job.StatsRow{{Confirmed: jobs, Waiting: &job.Percentiles{P50: 1, P95: 1}, Running: &job.Percentiles{P50: 2, P95: 2}}}, rows)
			}
		}

		hours := NewSum(job.Grouping{Step: time.Hour})
		r.run(Search{Filter: &job.Filter{}, Visit: hours.Add, Sum: hours})
		require.Len(t, hours.Rows(), 100)
		require.Equal(t, began.Add(99*time.Hour).UTC(), hours.Rows()[99].Time)

		r.pass(week + time.Hour)
		require.Zero(t, r.stored(catalogRow+totalsRow+termRow+summaryRow))
		require.Zero(t, r.Usage().Summaries)
	})
}

func TestASumHasPercentilesAndBlamesTheRevisionThatFailed(t *testing.T) {
	sum, end := NewSum(job.Grouping{By: []string{"revision"}}), time.Now()
	for second := range 1000 {
		j := job.Info{State: job.Confirmed, Revision: "old", Attempt: 1, Confirmed: end, Started: end.Add(-time.Duration(second+1) * time.Second)}
		if second < 10 {
			j.Attempt, j.Failures = 8, slices.Repeat([]job.Failure{{Attempt: 3, Revision: "new"}}, job.MaxFailures)
		}
		sum.Add(&Record{Info: j}, 0)
	}
	rows := sum.Rows()
	require.Equal(t, job.StatsRow{Revision: "new", Failures: 70}, rows[0])
	require.Equal(t, []int{1000, 0}, []int{rows[1].Confirmed, rows[1].Failures})
	require.InEpsilon(t, 500, rows[1].Running.P50, 0.1)
	require.InEpsilon(t, 950, rows[1].Running.P95, 0.1)
}

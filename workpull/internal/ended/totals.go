package ended

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// mostTotals bounds the combinations of kind, lane and revision in a catalog. A segment with more has no totals.
const mostTotals = 512

// histogram has the number and the sum of the times in each step of the scale.
type histogram map[uint8]tally

type tally struct{ times, micros int }

func (h histogram) add(step uint8, t tally) {
	h[step] = tally{h[step].times + t.times, h[step].micros + t.micros}
}

func (h histogram) note(d time.Duration, known bool) {
	if known {
		h.add(scale(d), tally{1, int(d.Microseconds())})
	}
}

// percentiles returns the mean times of the steps in which they lie, or nil for an empty histogram.
func (h histogram) percentiles() *job.Percentiles {
	steps, total := slices.Sorted(maps.Keys(h)), 0
	for _, t := range h {
		total += t.times
	}
	if total == 0 {
		return nil
	}
	at := func(percent int) float64 {
		i := 0
		for rank := (total*percent + 99) / 100; rank > h[steps[i]].times; i++ {
			rank -= h[steps[i]].times
		}
		return math.Round(float64(h[steps[i]].micros)/float64(h[steps[i]].times)) / 1e6
	}
	return &job.Percentiles{P50: at(50), P95: at(95)}
}

func stepFields(f *fields, step *int, t *tally) {
	f.count(1, step)
	f.count(2, &t.times)
	f.count(3, &t.micros)
}

// total sums up some records.
type total struct {
	confirmed, dropped, failures int
	times                        [2]histogram // of waiting and of running
}

type totalKey struct {
	second               int64
	kind, lane, revision string
}

// totals has the rows of a catalog, or of a Sum.
type totals map[totalKey]*total

func (all totals) of(key totalKey) *total {
	t := all[key]
	if t == nil {
		t = &total{times: [2]histogram{{}, {}}}
		all[totalKey{key.second, strings.Clone(key.kind), strings.Clone(key.lane), strings.Clone(key.revision)}] = t // they refer to a block
	}
	return t
}

// add counts a record. If the keys have revisions, each failure counts for its own revision. The failures that
// the record has not kept count for the revision of its oldest failure.
func (all totals) add(r *Record, key totalKey, byRevision bool) {
	t := all.of(key)
	if r.State == job.Dropped {
		t.dropped++
	} else {
		t.confirmed++
	}
	t.times[0].note(r.Waited())
	t.times[1].note(r.Ran())
	unkept := max(0, r.Attempt-1-len(r.Failures))
	for i := range r.Failures {
		if byRevision {
			key.revision = r.Failures[i].Revision
		}
		all.of(key).failures += 1 + unkept
		unkept = 0
	}
	t.failures += unkept
}

const firstHistogramField = 7

func (t *total) fields(f *fields, key *totalKey) {
	f.text(1, &key.kind)
	f.text(2, &key.lane)
	f.text(3, &key.revision)
	f.count(4, &t.confirmed)
	f.count(5, &t.dropped)
	f.count(6, &t.failures)
}

func (all totals) encode() []byte {
	var row, item, one fields
	for key, t := range all {
		item.data = item.data[:0]
		t.fields(&item, &key)
		for i, h := range t.times {
			for step, tally := range h {
				one.data = one.data[:0]
				stepFields(&one, new(int(step)), &tally)
				item.bytes(firstHistogramField+fieldNumber(i), &one.data)
			}
		}
		row.bytes(1, &item.data)
	}
	return row.data
}

// Sum adds up the records of a search.
type Sum struct {
	grouping             job.Grouping
	kind, lane, revision bool
	// countsOnly is set if the caller reads only the numbers of the state that its filter has.
	countsOnly bool
	rows       totals
}

// NewSum returns an empty sum.
func NewSum(g job.Grouping) *Sum {
	return &Sum{grouping: g, kind: slices.Contains(g.By, "kind"), lane: slices.Contains(g.By, "lane"), revision: slices.Contains(g.By, "revision"), rows: totals{}}
}

// NewCount returns an empty sum whose only row is right in the numbers of the selected states.
func NewCount() *Sum { return &Sum{countsOnly: true, rows: totals{}} }

// key returns that of the row to which a job of a block belongs.
func (s *Sum) key(block stamp, of totalKey) (key totalKey) {
	if step := int64(s.grouping.Step / time.Second); step > 0 {
		key.second = int64(block/1e6) / step * step
	}
	if s.kind {
		key.kind = of.kind
	}
	if s.lane {
		key.lane = of.lane
	}
	if s.revision {
		key.revision = of.revision
	}
	return key
}

// Add is the Visit of a search. It counts a record, and reports whether the sum still fits.
func (s *Sum) Add(r *Record, position uint64) bool {
	s.rows.add(r, s.key(position>>placeBits, totalKey{kind: r.Kind, lane: cmp.Or(r.Lane, job.DefaultLane), revision: r.Revision}), s.revision)
	return s.Fits()
}

// Fits reports whether the sum is within job.MaxStatsRows.
func (s *Sum) Fits() bool { return len(s.rows) <= job.MaxStatsRows }

// takesTotals reports whether the totals of a segment can stand for its records.
func (s *Sum) takesTotals(of *segment, f *job.Filter) bool {
	return of.catalog.hasTotals && of.catalog.endsWithin(f) && s.key(of.first, totalKey{}) == s.key(of.last, totalKey{}) &&
		*f == job.Filter{State: f.State, Kind: f.Kind, Lane: f.Lane, From: f.From, To: f.To, After: f.After} && (s.countsOnly || !f.State.Finished())
}

// addTotals adds the stored totals of a segment, as far as they have the kind and the lane of a filter.
func (s *Sum) addTotals(data []byte, of *segment, filter *job.Filter) error {
	stored, err := items(data)
	for _, item := range stored {
		var key totalKey
		var t total
		f := reader(item)
		if t.fields(f, &key); cmp.Or(filter.Kind, key.kind) != key.kind || cmp.Or(filter.Lane, key.lane) != key.lane {
			continue
		}
		into := s.rows.of(s.key(of.first, key))
		into.confirmed, into.dropped, into.failures = into.confirmed+t.confirmed, into.dropped+t.dropped, into.failures+t.failures
		for i, h := range into.times {
			for _, data := range f.messages(firstHistogramField + fieldNumber(i)) {
				var step int
				var tally tally
				one := reader(data)
				stepFields(one, &step, &tally)
				h.add(uint8(step), tally)
				err = cmp.Or(err, one.err())
			}
		}
		err = cmp.Or(err, f.err())
	}
	return err
}

// Rows returns the rows in the order of job.Stats.
func (s *Sum) Rows() []job.StatsRow {
	rows := make([]job.StatsRow, 0, len(s.rows))
	for key, t := range s.rows {
		row := job.StatsRow{
			Kind: key.kind, Lane: key.lane, Revision: key.revision, Confirmed: t.confirmed, Dropped: t.dropped, Failures: t.failures,
			Waiting: t.times[0].percentiles(), Running: t.times[1].percentiles(),
		}
		if s.grouping.Step > 0 {
			row.Time = time.Unix(key.second, 0).UTC()
		}
		rows = append(rows, row)
	}
	slices.SortFunc(rows, func(a, b job.StatsRow) int {
		return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Lane, b.Lane), cmp.Compare(a.Revision, b.Revision))
	})
	return rows
}

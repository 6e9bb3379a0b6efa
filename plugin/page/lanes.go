package page

import (
	"cmp"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// fewRows bounds the tables of lanes and kinds, unless the overview shows their Producer alone. mostKinds bounds the kinds then.
const fewRows, mostKinds = 8, 200

// countsRow has the counts of a lane or a kind, and the query for its jobs. That is nil if no query selects exactly these.
type countsRow struct {
	Query  *query
	States []stateCount
}

type laneTable struct {
	Rows   []laneRow
	Hidden int
}

type laneRow struct {
	countsRow
	Name, Oldest, Limit, Pools string
	Remarks                    []remark
	Switch                     pauseSwitch
	jobs                       int
}

// lanesOf returns the lanes in the order of the manifest. If there are too many, it keeps those in trouble and the largest.
func lanesOf(producer string, s *job.Status, alone bool) (t laneTable) {
	for _, l := range site.Lanes(s) {
		row := laneRow{
			countsRow: countsRow{&query{Producer: producer, Filter: job.Filter{Lane: l.Name}}, stateCounts(l.Counts)},
			Name:      l.Name, Limit: site.LaneLimit(&l), Pools: strings.Join(l.Pools, ", "), jobs: l.Total(),
		}
		row.Switch = switchOf(l.Paused, l.Name, "producer", producer, "lane", l.Name, "overview", 1)
		row.Oldest = display.Oldest(l.OldestSeconds, l.OlderThanStart)
		for _, state := range site.LaneStates(&l) {
			r := remark{trouble: heldBack, Text: state}
			switch {
			case state == site.LaneFailing:
				r.trouble, r.Cause = failingJobs, l.FailingReason
			case state == site.LaneNoPool && l.Waiting > 0:
				r.trouble = noWorkers
			}
			row.Remarks = append(row.Remarks, r)
		}
		if i := slices.IndexFunc(s.Stuck, func(k job.Stuck) bool { return k.Lane == l.Name && k.Cause == job.OnlyFailing }); i >= 0 {
			row.Remarks = append(row.Remarks, remark{failingJobs, "a kind only fails", display.Stuck(s.Stuck[i])})
		}
		t.Rows = append(t.Rows, row)
	}
	if alone || len(t.Rows) <= fewRows {
		return t
	}
	kept := slices.SortedStableFunc(slices.Values(t.Rows), func(a, b laneRow) int { return cmp.Or(len(b.Remarks)-len(a.Remarks), b.jobs-a.jobs) })[:fewRows]
	t.Hidden = len(t.Rows) - fewRows
	t.Rows = slices.DeleteFunc(t.Rows, func(row laneRow) bool {
		return !slices.ContainsFunc(kept, func(k laneRow) bool { return k.Name == row.Name })
	})
	return t
}

type kindTable struct {
	Rows   []kindRow
	Hidden int
	// More is set if the Producer's own overview has more rows.
	More bool
}

type kindRow struct {
	countsRow
	Name, Lane string
	Done       int
	Remarks    []remark
}

// stuckRemarks mark the row of a kind.
var stuckRemarks = map[job.StuckCause]remark{
	job.OnlyFailing: {trouble: failingJobs, Text: "only fails"},
	job.Overdue:     {trouble: failingJobs, Text: "stuck"},
	job.Unjudged:    {trouble: doubtful, Text: "runs long"},
	job.Overlong:    {trouble: doubtful, Text: "runs long"},
	job.OnlySnoozed: {trouble: doubtful, Text: "only snoozes"},
}

// kindsOf returns the busiest kinds. They are in the order of their names, so that a row stays in its place while its counts change.
func kindsOf(producer string, s *job.Status, alone bool) kindTable {
	most := fewRows
	if alone {
		most = mostKinds
	}
	kinds, others := site.BusiestKinds(s, most)
	slices.SortFunc(kinds, func(a, b site.Kind) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Lane, b.Lane)) })
	t := kindTable{Hidden: others, More: others > 0 && !alone}
	for _, k := range kinds {
		row := kindRow{countsRow: countsRow{States: stateCounts(k.Counts)}, Name: k.Kind, Done: int(k.Confirmed)}
		if len(site.Lanes(s)) > 0 {
			row.Lane = k.Lane
		}
		for _, stuck := range s.Stuck {
			if r := stuckRemarks[stuck.Cause]; stuck.Lane == k.Lane && stuck.Kind == k.Kind && r.Text != "" {
				row.Remarks = append(row.Remarks, remark{r.trouble, r.Text, display.Stuck(stuck)})
			}
		}
		if k.Kind != "" && k.Kind != job.OtherKinds {
			row.Query = &query{Producer: producer, Filter: job.Filter{Kind: k.Kind, Lane: row.Lane}}
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

package main

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// groupCount is a line of jobs --by group. The jobs without a group have the name "".
type groupCount struct {
	Group  string            `json:"group"`
	Count  int               `json:"count"`
	States map[job.State]int `json:"states"`
}

// countGroups lists the selected jobs, and prints the largest groups.
func (f *jobsFlags) countGroups(ctx context.Context, p *site.Producer, filter job.Filter) error {
	byName, counted := map[string]*groupCount{}, 0
	filter.Limit = job.MaxLimit
	for page, err := range p.Pages(ctx, filter) {
		if err != nil {
			return err
		}
		for _, j := range page.Jobs {
			if byName[j.Group] == nil {
				byName[j.Group] = &groupCount{Group: j.Group, States: map[job.State]int{}}
			}
			byName[j.Group].Count++
			byName[j.Group].States[j.State]++
		}
		counted += len(page.Jobs)
		f.progress(counted, 0, "jobs counted")
	}
	if counted == 0 {
		f.note("%s", f.selection.noMatch(filter))
		return nil
	}
	all := slices.SortedFunc(maps.Values(byName), func(a, b *groupCount) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Group, b.Group)) })
	f.table([]string{"COUNT", "WAITING", "RUNNING", "DELAYED", "DEAD", "SCHEDULED", "GROUP"}, func(row func(...string)) {
		for _, g := range all[:min(len(all), f.limit)] {
			in := func(state job.State) string { return strconv.Itoa(g.States[state]) }
			f.object(g)
			row(strconv.Itoa(g.Count), in(job.Waiting), in(job.Running), in(job.Delayed), in(job.Dead), in(job.Scheduled), display.Cell(g.Group, idWidth))
		}
	})
	if len(all) > f.limit {
		f.note("These are the largest of %d groups. --limit 0 lists all.", len(all))
	}
	return nil
}

package main

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// fieldOf returns the field of a job that a value of --by names, or nil.
func fieldOf(by string) func(*job.Info) string {
	return map[string]func(*job.Info) string{
		"group": func(j *job.Info) string { return j.Group },
		"tag":   func(j *job.Info) string { return j.Tag },
		"kind":  func(j *job.Info) string { return j.Kind },
		"lane":  laneOf,
	}[by]
}

func laneOf(j *job.Info) string { return cmp.Or(j.Lane, job.DefaultLane) }

// count is a line of jobs --by. The jobs without a group, a tag or a kind have the name "".
type count struct {
	name     string
	jobs     int // that the filter selects
	states   map[job.State]int
	finished job.StatsRow
}

// counts has the lines by their names.
type counts map[string]*count

func (all counts) of(name string) *count {
	if all[name] == nil {
		all[name] = &count{name: name, states: map[job.State]int{}}
	}
	return all[name]
}

func (all counts) add(name string, state job.State, jobs int) {
	all.of(name).jobs += jobs
	all[name].states[state] += jobs
}

// countBy prints the groups, tags, kinds or lanes that have the most selected jobs.
func (f *jobsFlags) countBy(ctx context.Context, p *site.Producer, filter job.Filter) error {
	byName, sums, err := f.countLines(ctx, p, filter)
	if err != nil {
		return err
	}
	if len(byName) == 0 {
		f.note("%s", f.selection.noMatch(filter))
		return nil
	}
	states := []job.State{job.Waiting, job.Running, job.Delayed, job.Dead, job.Scheduled}
	headings := []string{"COUNT", "WAITING", "RUNNING", "DELAYED", "DEAD", "SCHEDULED"}
	if f.by == "tag" && onlyTag(filter) || filter.AllStates() && !sums {
		states, headings = append(states, job.Confirmed, job.Dropped), append(headings, "DONE", "DROPPED")
	} else if filter.State.Finished() {
		states, headings = nil, headings[:1]
	}
	if sums && !filter.AllStates() && !filter.State.Finished() {
		headings[0] = "UNFINISHED"
	}
	if sums {
		headings = append(headings, statsHeadings...)
	}
	all := slices.SortedFunc(maps.Values(byName), func(a, b *count) int {
		return cmp.Or(b.jobs-a.jobs, b.finished.Confirmed-a.finished.Confirmed, cmp.Compare(a.name, b.name))
	})
	f.table(append(headings, strings.ToUpper(f.by)), func(row func(...string)) {
		for _, c := range all[:min(len(all), f.limit)] {
			cells, object := []string{strconv.Itoa(c.jobs)}, map[string]any{f.by: c.name, "count": c.jobs, "states": c.states}
			for _, state := range states {
				cells = append(cells, strconv.Itoa(c.states[state]))
			}
			if sums {
				cells = append(cells, statsCells(&c.finished)...)
				object["confirmed"], object["dropped"], object["failures"] = c.finished.Confirmed, c.finished.Dropped, c.finished.Failures
			}
			for name, times := range map[string]*job.Percentiles{"waitingSeconds": c.finished.Waiting, "runningSeconds": c.finished.Running} {
				if times != nil {
					object[name] = times
				}
			}
			f.object(object)
			row(append(cells, display.Cell(c.name, job.MaxKindBytes))...)
		}
	})
	if len(all) > f.limit {
		f.note("These are the largest of %d %ss. --limit 0 lists all.", len(all), f.by)
	}
	return nil
}

// countLines reports whether the lines have the sums of finished jobs.
func (f *jobsFlags) countLines(ctx context.Context, p *site.Producer, filter job.Filter) (lines counts, sums bool, err error) {
	if f.by == "tag" && onlyTag(filter) {
		lines, err = countTag(ctx, p, filter)
		return lines, false, err
	}
	sums = (f.by == "kind" || f.by == "lane") && (filter.State == "" || filter.State == job.All || filter.State.Finished() && !onlyTag(filter))
	if lines, err = f.countInStatus(ctx, p, filter); lines == nil && err == nil {
		lines, err = f.countInList(ctx, p, filter, !sums)
	}
	if sums && err == nil {
		sums, err = f.addStats(ctx, p, filter, lines)
	}
	return lines, sums, err
}

// countInStatus needs one request for any number of jobs. It returns nil if the status does not have the answer.
func (f *jobsFlags) countInStatus(ctx context.Context, p *site.Producer, filter job.Filter) (counts, error) {
	if f.by == "group" || f.by == "tag" || filter.State.Finished() || filter != (job.Filter{State: filter.State, Kind: filter.Kind, Lane: filter.Lane}) {
		return nil, nil
	}
	status, err := p.Status(ctx)
	if err != nil || len(status.Lanes) == 0 {
		return nil, err
	}
	all, field := counts{}, fieldOf(f.by)
	for i := range status.Lanes {
		for _, k := range status.Lanes[i].Kinds {
			if k.Kind == job.OtherKinds && (f.by == "kind" || filter.Kind != "") {
				return nil, nil
			}
			for _, state := range []job.State{job.Scheduled, job.Waiting, job.Running, job.Delayed, job.Dead} {
				like := job.Info{State: state, Lane: status.Lanes[i].Name, Options: job.Options{Kind: k.Kind}}
				if jobs := *k.Of(state); jobs > 0 && filter.Matches(&like) {
					all.add(field(&like), state, jobs)
				}
			}
		}
	}
	return all, nil
}

func (f *jobsFlags) countInList(ctx context.Context, p *site.Producer, filter job.Filter, withFinished bool) (counts, error) {
	all, field, counted, reach := counts{}, fieldOf(f.by), 0, ""
	if filter.State.Finished() && !withFinished {
		return all, nil
	}
	filter.Limit = job.MaxLimit
	for page, err := range p.Pages(ctx, filter) {
		if err != nil {
			return nil, err
		}
		for i := range page.Jobs {
			if j := &page.Jobs[i]; withFinished || !j.State.Finished() {
				all.add(field(j), j.State, 1)
			}
		}
		if !withFinished && !page.Since.IsZero() { // the list has come to the history
			break
		}
		counted, reach = counted+len(page.Jobs), display.CompleteSince(page.Since)
		f.progress(counted, 0, "jobs counted")
	}
	f.noteReach(reach)
	return all, nil
}

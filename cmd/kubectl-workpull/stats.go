package main

import (
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// statsHeadings are the columns about finished jobs.
var statsHeadings = []string{"DONE", "DROPPED", "FAILURES", "WAIT-P50", "WAIT-P95", "RUN-P50", "RUN-P95"}

func statsCells(r *job.StatsRow) []string {
	counts := []string{strconv.Itoa(r.Confirmed), strconv.Itoa(r.Dropped), strconv.Itoa(r.Failures)}
	return slices.Concat(counts, display.Percentiles(r.Waiting), display.Percentiles(r.Running))
}

// addStats gives the lines of --by kind or --by lane their finished jobs. It reports false if it may not read the history, or there is none.
func (f *jobsFlags) addStats(ctx context.Context, p *site.Producer, filter job.Filter, lines counts) (bool, error) {
	stats, err := p.Stats(ctx, filter, job.Grouping{By: []string{f.by}})
	refused := slices.ContainsFunc([]int{http.StatusForbidden, http.StatusNotFound, http.StatusGone}, func(status int) bool { return httpapi.Refused(err, status) })
	if refused && !filter.State.Finished() {
		f.note("Finished jobs are left out: %s.", err)
		return false, nil
	}
	for _, r := range stats.Rows {
		line := lines.of(r.Kind + r.Lane)
		line.finished = r
		for state, jobs := range map[job.State]int{job.Confirmed: r.Confirmed, job.Dropped: r.Dropped} {
			if jobs > 0 && (filter.State.Finished() || filter.AllStates()) {
				lines.add(line.name, state, jobs)
			}
		}
	}
	f.noteReach(display.CompleteSince(stats.Since))
	return true, err
}

// printStats prints the finished jobs by a revision, or by several fields.
func (f *jobsFlags) printStats(ctx context.Context, p *site.Producer, filter job.Filter, by job.Grouping) error {
	stats, err := p.Stats(ctx, filter, by)
	if err != nil {
		return err
	}
	if len(stats.Rows) == 0 {
		f.note("No finished job matches.")
	} else {
		f.table(slices.Concat(statsHeadings, strings.Fields(strings.ToUpper(strings.Join(by.By, " ")))), func(row func(...string)) {
			for _, r := range stats.Rows[:min(len(stats.Rows), f.limit)] {
				cells, names := statsCells(&r), map[string]string{"kind": r.Kind, "lane": r.Lane, "revision": r.Revision}
				for _, field := range by.By {
					cells = append(cells, display.Cell(names[field], job.MaxKindBytes))
				}
				f.object(r)
				row(cells...)
			}
		})
	}
	if len(stats.Rows) > f.limit {
		f.note("These are the first of %d lines. --limit 0 lists all.", len(stats.Rows))
	}
	f.noteReach(display.CompleteSince(stats.Since))
	if filter.State.Finished() || filter.Reason+filter.Pattern != "" {
		return nil
	}
	n, err := p.Count(ctx, filter)
	if n.Dead+n.Delayed > 0 {
		f.note("The table lacks %d dead and %d delayed jobs, because they have not finished. --by kind has them.", n.Dead, n.Delayed)
	}
	return err
}

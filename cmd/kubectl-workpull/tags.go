package main

import (
	"cmp"
	"context"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// onlyTag reports whether a filter has a tag, and otherwise at most a state. The producer knows the finished jobs of such a selection.
func onlyTag(f job.Filter) bool {
	return f.Tag != "" && f.State != job.All && f == job.Filter{Tag: f.Tag, State: f.State}
}

// countTag needs one request for any number of jobs.
func countTag(ctx context.Context, p *site.Producer, filter job.Filter) (counts, error) {
	n, err := p.Count(ctx, filter)
	all := counts{}
	for _, state := range []job.State{job.Scheduled, job.Waiting, job.Running, job.Delayed, job.Dead, job.Confirmed, job.Dropped} {
		if jobs := *n.Of(state); jobs > 0 {
			all.add(filter.Tag, state, jobs)
		}
	}
	return all, err
}

// noteTag says how far the jobs of a tag have come, if it has any.
func (f *jobsFlags) noteTag(ctx context.Context, p *site.Producer, tag string) error {
	n, err := p.Count(ctx, job.Filter{Tag: tag})
	if n.Total() > 0 {
		f.note("%s", site.TagProgress(tag, n))
	}
	if n.Confirmed > 0 && !f.outcomes && !f.json {
		f.note("See their results: %s", f.command("jobs", p.Name, "--tag", tag, "--outcomes"))
	}
	return err
}

func (f *jobsFlags) listOutcomes(ctx context.Context, p *site.Producer, filter job.Filter) error {
	table := f.longTable("ID", "STATE", "KIND", "RESULT OR REASON")
	defer table.flush()
	for o, err := range p.Outcomes(ctx, filter.Tag) {
		switch err = cmp.Or(err, f.writeErr()); {
		case err != nil:
			return err
		case filter.State != "" && o.State != filter.State:
			continue
		case table.count == f.limit:
			table.flush()
			f.note("These are the first %s. --limit 0 lists all.", display.Counted(f.limit, "job"))
			return nil
		}
		f.object(o)
		table.add(display.Cell(o.ID, idWidth), display.State(job.Info{State: o.State, Detail: o.Detail}), display.Cell(o.Kind, idWidth), resultCell(&o))
	}
	if table.count == 0 {
		f.note("%s", f.selection.noMatch(filter))
	}
	return nil
}

func resultCell(o *job.Outcome) string {
	switch {
	case len(o.Body) == 0:
		return display.Brief(cmp.Or(o.ResultError, o.Reason), reasonWidth)
	case display.IsText(o.Body):
		return display.Cell(string(o.Body), reasonWidth)
	}
	return display.Counted(len(o.Body), "byte") + " of binary data"
}

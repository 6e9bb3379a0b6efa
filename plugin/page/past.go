package page

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

// pastSpan is a time that the history's page can show, and the step of its plots.
type pastSpan struct {
	Name, Label  string
	length, step time.Duration
	stepName     string
}

var pastSpans = []pastSpan{
	{"1h", "Last hour", time.Hour, time.Minute, "minute"}, {"6h", "Last 6 hours", 6 * time.Hour, 5 * time.Minute, "5 minutes"},
	{"24h", "Last 24 hours", 24 * time.Hour, time.Hour, "hour"}, {"7d", "Last 7 days", 7 * 24 * time.Hour, 2 * time.Hour, "2 hours"},
}

// day is the default among them.
var day = pastSpans[2]

// Spans returns the times between which the user can choose.
func (q *query) Spans() []pastSpan { return pastSpans }

// Span returns the chosen one.
func (q *query) Span() pastSpan { return cmp.Or(q.span, day) }

// filter selects the jobs of whole steps, including the current step.
func (s pastSpan) filter(now time.Time) job.Filter {
	step := int64(s.step / time.Second)
	return job.Filter{From: time.Unix((now.Unix()/step+1)*step, 0).Add(-s.length)}
}

// past has the finished jobs of a span, from the producer's history.
type past struct {
	*query
	Plots []plot
	// Rows are by kind and revision. Revisions is set if any has one.
	Rows      []job.StatsRow
	Revisions bool
	Reach     string
}

func loadPast(ctx context.Context, p *reading, q *query) (any, error) {
	span := q.Span()
	f := span.filter(time.Now())
	f.Kind = q.Kind
	steps, err := p.Stats(ctx, f, job.Grouping{Step: span.step})
	if err != nil {
		return nil, err
	}
	kinds, err := p.Stats(ctx, f, job.Grouping{By: []string{"kind", "revision"}})
	v := past{query: q, Plots: span.plots(f.From, steps.Rows), Rows: kinds.Rows}
	for i := range v.Rows {
		v.Revisions = v.Revisions || v.Rows[i].Revision != ""
	}
	if since := max(steps.Since.Unix(), kinds.Since.Unix()); since > f.From.Unix() {
		v.Reach = display.CompleteSince(time.Unix(since, 0))
	}
	return v, err
}

// measure is a series of a plot by steps. Its value is in the unit of the plot.
type measure struct {
	name, tone string
	of         func(*job.StatsRow) (value int, known bool)
}

func milliseconds(p *job.Percentiles, high bool) (int, bool) {
	switch {
	case p == nil:
		return 0, false
	case high:
		return int(math.Round(1000 * p.P95)), true
	}
	return int(math.Round(1000 * p.P50)), true
}

// plots returns the plots of the numbers of jobs, of their waits and of their runs.
func (s pastSpan) plots(from time.Time, rows []job.StatsRow) []plot {
	times := func(title, tone string, of func(*job.StatsRow) *job.Percentiles) plot {
		return s.plot(title, from, rows, func(n int) string { return display.Short(time.Duration(n) * time.Millisecond) },
			measure{"median", tone, func(r *job.StatsRow) (int, bool) { return milliseconds(of(r), false) }},
			measure{"95th percentile", "wanted", func(r *job.StatsRow) (int, bool) { return milliseconds(of(r), true) }})
	}
	return []plot{
		s.plot("Per "+s.stepName, from, rows, number,
			measure{"done", "confirmed", func(r *job.StatsRow) (int, bool) { return r.Confirmed, true }},
			measure{"dropped", "dropped", func(r *job.StatsRow) (int, bool) { return r.Dropped, true }},
			measure{"failures", "dead", func(r *job.StatsRow) (int, bool) { return r.Failures, true }}),
		times("Waiting", "waiting", func(r *job.StatsRow) *job.Percentiles { return r.Waiting }),
		times("Running", "running", func(r *job.StatsRow) *job.Percentiles { return r.Running }),
	}
}

// plot draws a level for each step that has a value.
func (s pastSpan) plot(title string, from time.Time, rows []job.StatsRow, label func(int) string, measures ...measure) plot {
	p := plot{Title: title, Ticks: []string{display.Span(s.length) + " ago", display.Span(s.length/2) + " ago", "now"}}
	peaks, peak := make([]int, len(measures)), 0
	for n, m := range measures {
		for i := range rows {
			value, _ := m.of(&rows[i])
			peaks[n], peak = max(peaks[n], value), max(peak, value)
		}
	}
	top, width := topFor(peak), plotWidth*float64(s.step)/float64(s.length)
	p.Top, p.Middle = label(top), label(top/2)
	for n, m := range measures {
		var line, area strings.Builder
		for i := range rows {
			value, known := m.of(&rows[i])
			x, y := plotWidth*float64(rows[i].Time.Sub(from))/float64(s.length), plotHeight*(1-float64(value)/float64(top))
			if known && value > 0 && x >= 0 && x < plotWidth { // the clocks may differ
				fmt.Fprintf(&line, "M%.1f %.1fh%.1f", x, y, width)
				fmt.Fprintf(&area, "M%.1f %.1fh%.1fV%dH%.1fZ", x, y, width, plotHeight, x)
			}
		}
		p.Series = append(p.Series, series{Name: m.name, Tone: m.tone, Line: line.String(), Area: area.String(), Peak: label(peaks[n])})
	}
	return p
}

// dayRest is how long the overview shows the same plots of the last day.
const dayRest = 15 * time.Second

// lastDays has the overview's plots from the histories, by Producer. It reads them aside, so that they hold up no overview.
type lastDays struct {
	mu sync.Mutex
	of map[string]lastDay
}

type lastDay struct {
	plots []plot
	due   time.Time // zero during a reading
}

// plots returns none if no job has finished, or if the history cannot be read. The history's page says why.
func (all *lastDays) plots(ctx context.Context, p *reading) []plot {
	all.mu.Lock()
	defer all.mu.Unlock()
	last, known := all.of[p.Name]
	if p.status != nil && (!known || !last.due.IsZero() && time.Now().After(last.due)) {
		all.of[p.Name] = lastDay{plots: last.plots}
		go all.read(ctx, p)
	}
	return last.plots
}

func (all *lastDays) read(ctx context.Context, p *reading) {
	f, next := day.filter(time.Now()), lastDay{}
	if stats, _ := p.Stats(ctx, f, job.Grouping{Step: day.step}); len(stats.Rows) > 0 {
		next.plots = day.plots(f.From, stats.Rows)
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	next.due = time.Now().Add(dayRest)
	all.of[p.Name] = next
}

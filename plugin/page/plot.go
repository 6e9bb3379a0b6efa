package page

import (
	"fmt"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
)

// The size of a plot in SVG's units. The style sheet stretches it.
const plotWidth, plotHeight = 1000, 100

// plot shows counts over a time that ends now.
type plot struct {
	Title  string
	Series []series
	// Top and Middle label the axis of the counts. Ticks label that of time, from the left.
	Top, Middle string
	Ticks       []string
	// Silent is the path of the times without an answer.
	Silent string
}

// series has the paths of one count.
type series struct {
	Name, Tone string
	Line, Area string
	Peak       string
}

type count struct {
	name string
	of   func(*sample) int
}

// plots returns the plots of jobs and of workers.
func (h history) plots(now time.Time, withPools bool) []plot {
	d := drawing{history: h, now: now, span: spanFor(0)}
	if len(h.samples) > 0 {
		d.span = spanFor(now.Sub(h.samples[0].at))
	}
	workers := []count{{"registered", func(s *sample) int { return s.registered }}, {"busy", func(s *sample) int { return s.busy }}}
	if withPools {
		workers = append(workers, count{"wanted", func(s *sample) int { return s.wanted }})
	}
	return []plot{
		d.plot("Jobs", count{"waiting", func(s *sample) int { return s.waiting }}, count{"running", func(s *sample) int { return s.running }}),
		d.plot("Workers", workers...),
	}
}

// spanFor returns a round time that is at least as long, so that the axis seldom changes.
func spanFor(d time.Duration) time.Duration {
	for _, span := range []time.Duration{
		20 * time.Second, 40 * time.Second, time.Minute, 2 * time.Minute, 4 * time.Minute, 10 * time.Minute, 20 * time.Minute, 40 * time.Minute,
	} {
		if d <= span {
			return span
		}
	}
	span := time.Hour
	for span < d {
		span *= 2
	}
	return span
}

// topFor returns a round, even number that is at least as high.
func topFor(peak int) int {
	for unit := 1; ; unit *= 10 {
		for _, n := range []int{2, 4, 6, 8, 10, 12, 16, 20, 30, 40, 50, 60, 80, 100} {
			if peak <= n*unit {
				return n * unit
			}
		}
	}
}

type drawing struct {
	history
	now  time.Time
	span time.Duration
}

func (d *drawing) x(at time.Time) float64 {
	return plotWidth * min(1, max(0, 1-float64(d.now.Sub(at))/float64(d.span)))
}

// end returns until when a sample holds: until the next one, unless nothing was read for a long time.
func (d *drawing) end(i int) time.Time {
	next := d.now
	if i+1 < len(d.samples) {
		next = d.samples[i+1].at
	}
	if at := d.samples[i].at; next.Sub(at) > d.step+2*(readInterval+readTimeout) {
		return at.Add(max(d.step, readInterval))
	}
	return next
}

func (d *drawing) plot(title string, counts ...count) plot {
	p := plot{Title: title, Series: make([]series, len(counts)), Ticks: []string{display.Span(d.span) + " ago", display.Span(d.span/2) + " ago", "now"}}
	for i := range d.samples {
		if left := d.x(d.samples[i].at); d.samples[i].silent {
			p.Silent += fmt.Sprintf("M%.1f 0H%.1fV%dH%.1fZ", left, d.x(d.end(i)), plotHeight, left)
		}
	}
	peak := 0
	for n, c := range counts {
		highest := 0
		for i := range d.samples {
			highest = max(highest, c.of(&d.samples[i]))
		}
		p.Series[n], peak = series{Name: c.name, Tone: c.name, Peak: number(highest)}, max(peak, highest)
	}
	top := topFor(peak)
	p.Top, p.Middle = number(top), number(top/2)
	for n, c := range counts {
		p.Series[n].Line, p.Series[n].Area = d.paths(func(s *sample) float64 { return plotHeight * (1 - float64(c.of(s))/float64(top)) })
	}
	return p
}

// paths draws steps. It leaves out the times for which nothing is known.
func (d *drawing) paths(y func(*sample) float64) (line, area string) {
	var lines, areas, run strings.Builder
	var left float64 // where the run began
	for i := range d.samples {
		s, end := &d.samples[i], d.end(i)
		if !s.answered {
			continue
		}
		if run.Len() == 0 {
			left = d.x(s.at)
			fmt.Fprintf(&run, "M%.1f %.1f", left, y(s))
		}
		fmt.Fprintf(&run, "V%.1fH%.1f", y(s), d.x(end))
		if i+1 == len(d.samples) || !d.samples[i+1].answered || !d.samples[i+1].at.Equal(end) {
			lines.WriteString(run.String())
			fmt.Fprintf(&areas, "%sV%dH%.1fZ", run.String(), plotHeight, left)
			run.Reset()
		}
	}
	return lines.String(), areas.String()
}

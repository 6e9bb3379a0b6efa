package timeline

import (
	"bytes"
	"fmt"
	"html"
	"iter"
	"time"
)

// Sizes in pixels. A panel's origin is its top left corner.
const (
	svgWidth                = 640
	panelLeft, panelTop     = 55, 10
	panelWidth, panelHeight = 465, 110
	panelGap                = 30
	legendLine              = 15
)

// SVG plots the jobs above the workers, with a vertical line for each event. It
// returns ErrTooShort if the samples span no time.
func (t *Timeline) SVG() ([]byte, error) {
	if t.Duration() <= 0 {
		return nil, ErrTooShort
	}
	f := newFigure(2, t.Duration())
	jobs := f.openPanel(t.Peak(Sample.Jobs))
	jobs.steps("unfinished", `fill="#e09a5a"`, t.counts(Sample.Jobs))
	jobs.close("jobs")

	desired := func(s Sample) int { return s.Desired }
	workers := f.openPanel(max(t.Peak(Sample.Ready), t.Peak(desired)))
	// The busy workers cover the ready ones, so the visible rest is the idle ones.
	workers.steps("idle", `fill="#c9dcf0"`, t.counts(Sample.Ready))
	workers.steps("busy", `fill="#5b8fc9"`, t.counts(func(s Sample) int { return s.Busy }))
	workers.steps("desired", `fill="none" stroke="#000" stroke-width="1.5"`, t.counts(desired))
	for i, e := range t.Events {
		style := fmt.Sprintf(`fill="none" stroke="#b02020" stroke-width="1.2" stroke-dasharray="%d 2"`, 2+5*i)
		workers.series(e.Label, style, fmt.Sprintf("M%.1f 0V%d", workers.x(e.At), panelHeight))
	}
	workers.close("workers")
	return f.close(), nil
}

// counts returns one count of each sample, with its time.
func (t *Timeline) counts(count func(Sample) int) iter.Seq2[time.Duration, int] {
	return func(yield func(time.Duration, int) bool) {
		for _, s := range t.Samples {
			if !yield(s.At, count(s)) {
				return
			}
		}
	}
}

// figure is an SVG of panels, one below the other, that span the same time.
type figure struct {
	out      bytes.Buffer
	duration time.Duration
	opened   int // panels
}

func newFigure(panels int, duration time.Duration) *figure {
	f := &figure{duration: duration}
	fmt.Fprintf(&f.out, `<svg xmlns="http://www.w3.org/2000/svg" width="%[1]dpt" height="%[2]dpt" viewBox="0 0 %[1]d %[2]d" font-family="sans-serif" font-size="10">`+"\n",
		svgWidth, 2*panelTop+panels*(panelHeight+panelGap))
	f.out.WriteString(`<rect width="100%" height="100%" fill="#fff"/>` + "\n") // keeps the text readable on a dark page
	return f
}

// close labels the time axis below the last panel, and returns the SVG.
func (f *figure) close() []byte {
	fmt.Fprintf(&f.out, `<text x="%d" y="%d" text-anchor="middle">seconds</text>`+"\n</svg>\n", panelLeft+panelWidth/2, panelTop+f.opened*(panelHeight+panelGap))
	return f.out.Bytes()
}

// panel is one plot of counts over time, with its axes and its legend.
type panel struct {
	out      *bytes.Buffer
	duration time.Duration
	peak     int // the greatest count, and at least 1
	entries  int // in the legend
}

func (f *figure) openPanel(peak int) *panel {
	fmt.Fprintf(&f.out, `<g transform="translate(%d %d)">`+"\n", panelLeft, panelTop+f.opened*(panelHeight+panelGap))
	f.opened++
	return &panel{out: &f.out, duration: f.duration, peak: max(peak, 1)}
}

// x puts a time outside the samples at the nearest edge.
func (p *panel) x(at time.Duration) float64 {
	return panelWidth * min(max(at.Seconds()/p.duration.Seconds(), 0), 1)
}

// y leaves some room above the peak.
func (p *panel) y(count int) float64 {
	return panelHeight * (1 - float64(count)/(1.1*float64(p.peak)))
}

// steps draws a count, which keeps each value until the next sample.
func (p *panel) steps(name, style string, counts iter.Seq2[time.Duration, int]) {
	path, last := fmt.Appendf(nil, "M0 %d", panelHeight), 0
	for at, count := range counts {
		if count != last {
			last = count
			path = fmt.Appendf(path, "H%.1fV%.1f", p.x(at), p.y(last))
		}
	}
	p.series(name, style, fmt.Sprintf("%sH%dV%d", path, panelWidth, panelHeight))
}

// series draws a path, and adds its name and a box in its style to the legend.
func (p *panel) series(name, style, path string) {
	top := p.entries * legendLine
	p.entries++
	fmt.Fprintf(p.out, `<path %s d="%sM%d %dh16v9h-16z"/>`+"\n", style, path, panelWidth+12, top)
	p.text(panelWidth+34, float64(top+8), "start", name)
}

// close draws the axes over the series, and ends the panel.
func (p *panel) close(unit string) {
	axes := fmt.Appendf(nil, "M0 0V%dH%d", panelHeight, panelWidth)
	for _, second := range ticks(int(p.duration.Seconds())) {
		x := p.x(time.Duration(second) * time.Second)
		axes = fmt.Appendf(axes, "M%.1f %dv4", x, panelHeight)
		p.text(x, panelHeight+15, "middle", fmt.Sprint(second))
	}
	for _, count := range ticks(p.peak) {
		axes = fmt.Appendf(axes, "M0 %.1fh-4", p.y(count))
		p.text(-7, p.y(count)+3, "end", fmt.Sprint(count))
	}
	fmt.Fprintf(p.out, `<path fill="none" stroke="#000" stroke-width="0.5" d="%s"/>`+"\n", axes)
	fmt.Fprintf(p.out, `<text transform="translate(-38 %d) rotate(-90)" text-anchor="middle">%s</text>`+"\n</g>\n", panelHeight/2, unit)
}

func (p *panel) text(x, y float64, anchor, text string) {
	fmt.Fprintf(p.out, `<text x="%.1f" y="%.1f" text-anchor="%s">%s</text>`+"\n", x, y, anchor, html.EscapeString(text))
}

// ticks returns round numbers from zero to at most end, for the labels of an axis.
func ticks(end int) []int {
	const maxSteps = 8
	step := 1
	for i := 0; end > maxSteps*step; i++ {
		step = step * []int{4, 5, 4}[i%3] / 2 // 2, 5, 10, 20, …
	}
	var values []int
	for value := 0; value <= end; value += step {
		values = append(values, value)
	}
	return values
}

package main

import (
	"fmt"
	"html"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Sizes in pixels.
const (
	panelWidth, panelHeight  = 250, 170
	marginLeft, marginTop    = 50, 35
	legendHeight, leastWidth = 50, 700
	gap                      = 40
)

var (
	kinds   = []string{byWorkpull, byHPA, byScaledJob, byHand}
	colours = map[string]string{byHand: "#777", byScaledJob: "#009e73", byHPA: "#d55e00", byWorkpull: "#0072b2"}
)

// draw makes a panel for each contest, with a point for each setting.
func draw(path string, all []contest, columns int) error {
	width := max(marginLeft+columns*(panelWidth+gap), leastWidth)
	height := legendHeight + len(all)/columns*(panelHeight+marginTop+gap)
	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" font-size="11" fill="#222">`+"\n", width, height)
	fmt.Fprintf(&b, `<rect width="%d" height="%d" fill="#fff"/>`+"\n", width, height)
	legend(&b)
	for i := range all {
		fmt.Fprintf(&b, `<g transform="translate(%d %d)">`+"\n", marginLeft+i%columns*(panelWidth+gap), legendHeight+marginTop+i/columns*(panelHeight+marginTop+gap))
		panel(&b, &all[i])
		b.WriteString("</g>\n")
	}
	b.WriteString("</svg>\n")
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("draw the plot: %w", err)
	}
	if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
		return fmt.Errorf("draw the plot: %w", err)
	}
	return nil
}

func legend(b *strings.Builder) {
	fmt.Fprintf(b, `<text x="%d" y="20" font-size="13">Mean wait against cost, for the settings near the defaults. Lower and further left is better.</text>`+"\n", marginLeft)
	for i, kind := range kinds {
		x := marginLeft + i*110
		fmt.Fprintf(b, `<circle cx="%d" cy="38" r="4" fill="%s"/><text x="%d" y="42">%s</text>`+"\n", x+4, colours[kind], x+14, kind)
	}
	x := marginLeft + len(kinds)*110
	fmt.Fprintf(b, `<circle cx="%d" cy="38" r="5" fill="none" stroke="#000" stroke-width="1.5"/><text x="%d" y="42">default settings</text>`+"\n", x+4, x+14)
}

// panel draws one contest on logarithmic scales. They reach a little beyond the two defaults, and leave out settings far from these.
func panel(b *strings.Builder, c *contest) {
	own, rival := c.results[0], c.result(byHPA, byDefault)
	right, top := 1.4*max(own.Cost, rival.Cost), 8*max(own.Mean, rival.Mean, 1)
	x := func(cost float64) float64 { return panelWidth * math.Log(cost) / math.Log(right) }
	y := func(seconds float64) float64 { return panelHeight * (1 - math.Log1p(seconds)/math.Log1p(top)) }
	fmt.Fprintf(b, `<text y="-8" font-weight="bold">%s, pods start in %s</text>`+"\n", html.EscapeString(filepath.Base(c.Name)), short(c.start))
	for _, seconds := range []float64{0, 1, 3, 10, 30, 100, 300, 1000, 3000, 10000} {
		if seconds <= top {
			fmt.Fprintf(b, `<path d="M0 %.1fH%d" stroke="#ddd"/><text x="-5" y="%.1f" text-anchor="end">%g s</text>`+"\n", y(seconds), panelWidth, y(seconds)+4, seconds)
		}
	}
	next := 0.0 // where the next label has room
	for _, cost := range []float64{1, 1.2, 1.5, 2, 3, 5, 10, 20, 50, 100, 1000, 10000} {
		if cost <= right && x(cost) >= next {
			fmt.Fprintf(b, `<path d="M%.1f %dv4" stroke="#999"/><text x="%.1f" y="%d" text-anchor="middle">%g</text>`+"\n", x(cost), panelHeight, x(cost), panelHeight+15, cost)
			next = x(cost) + 25
		}
	}
	fmt.Fprintf(b, `<rect width="%d" height="%d" fill="none" stroke="#999"/><text x="%d" y="%d" text-anchor="middle">cost</text>`+"\n", panelWidth, panelHeight, panelWidth/2, panelHeight+28)
	results := slices.Clone(c.results)
	slices.Reverse(results) // so that Workpull's default is drawn last
	for _, r := range results {
		style := `r="3" fill-opacity="0.65"`
		if r.setting == byDefault {
			style = `r="5" stroke="#000" stroke-width="1.5"`
		}
		if r.Cost <= right && r.Mean <= top {
			fmt.Fprintf(b, `<circle cx="%.1f" cy="%.1f" %s fill="%s"><title>%s: %s</title></circle>`+"\n", x(r.Cost), y(r.Mean), style, colours[r.kind], r.kind, r.setting)
		}
	}
}

package timeline

import (
	"bytes"
	"fmt"
	"image/color"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"
)

// Sizes in points.
const svgWidth, svgHeight, legendWidth, padding = 640, 300, 100, 10

var (
	orange    = color.RGBA{0xe0, 0x9a, 0x5a, 0xff}
	blue      = color.RGBA{0x5b, 0x8f, 0xc9, 0xff}
	lightBlue = color.RGBA{0xc9, 0xdc, 0xf0, 0xff}
	red       = color.RGBA{0xb0, 0x20, 0x20, 0xff}
)

// SVG plots the jobs above the workers, with a vertical line for each event. It
// returns ErrTooShort if the samples span no time.
func (t *Timeline) SVG() ([]byte, error) {
	if t.Duration() <= 0 {
		return nil, ErrTooShort
	}
	canvas := vgsvg.New(svgWidth, svgHeight)
	page := draw.New(canvas)
	page.SetColor(color.White) // keeps the text readable on a dark page
	page.Fill(page.Path())
	panels := [][]*plot.Plot{{t.jobsPanel()}, {t.workersPanel()}}
	tiles := draw.Tiles{Rows: len(panels), Cols: 1, PadTop: padding, PadBottom: padding, PadLeft: padding, PadRight: legendWidth + padding, PadY: padding}
	for i, row := range plot.Align(panels, tiles, page) {
		panels[i][0].Draw(row[0])
	}
	var b bytes.Buffer
	if _, err := canvas.WriteTo(&b); err != nil {
		return nil, fmt.Errorf("encode the SVG: %w", err)
	}
	// The library names one font without a fallback. These fonts have the same widths.
	return bytes.ReplaceAll(b.Bytes(), []byte("Liberation Sans"), []byte("Liberation Sans,Arial,Helvetica,sans-serif")), nil
}

func (t *Timeline) jobsPanel() *plot.Plot {
	p := newPanel("jobs")
	t.addSteps(p, "unfinished", Sample.Jobs).FillColor = orange
	return p
}

func (t *Timeline) workersPanel() *plot.Plot {
	p := newPanel("workers")
	p.X.Label.Text = "seconds"
	// The busy workers cover the ready ones, so the visible rest is the idle ones.
	t.addSteps(p, "idle", Sample.Ready).FillColor = lightBlue
	t.addSteps(p, "busy", func(s Sample) int { return s.Busy }).FillColor = blue
	t.addSteps(p, "desired", func(s Sample) int { return s.Desired }).LineStyle = draw.LineStyle{Color: color.Black, Width: 1.5}
	top := p.Y.Max * 1.1
	for i, e := range t.Events {
		mark := &plotter.Line{
			XYs:       plotter.XYs{{X: e.At.Seconds()}, {X: e.At.Seconds(), Y: top}},
			LineStyle: draw.LineStyle{Color: red, Width: 1.2, Dashes: []vg.Length{vg.Length(2 + 5*i), 2}},
		}
		p.Add(mark)
		p.Legend.Add(e.Label, mark)
	}
	return p
}

func newPanel(unit string) *plot.Plot {
	p := plot.New()
	p.Y.Label.Text = unit
	p.Y.Min, p.Y.Max = 0, 1
	p.X.Tick.Marker, p.Y.Tick.Marker = plot.TickerFunc(wholeTicks), plot.TickerFunc(wholeTicks)
	p.Legend.Top, p.Legend.XOffs, p.Legend.Padding = true, legendWidth, 4
	for _, style := range []*text.Style{&p.X.Label.TextStyle, &p.Y.Label.TextStyle, &p.X.Tick.Label, &p.Y.Tick.Label, &p.Legend.TextStyle} {
		style.Font.Variant, style.Font.Size = "Sans", 10
	}
	return p
}

// addSteps adds a count to a panel and its legend. The caller sets its style.
func (t *Timeline) addSteps(p *plot.Plot, name string, count func(Sample) int) *plotter.Line {
	line := &plotter.Line{StepStyle: plotter.PostStep}
	for i, s := range t.Samples {
		if i == 0 || i == len(t.Samples)-1 || count(s) != count(t.Samples[i-1]) {
			line.XYs = append(line.XYs, plotter.XY{X: s.At.Seconds(), Y: float64(count(s))})
		}
	}
	p.Add(line)
	p.Legend.Add(name, line)
	return line
}

// wholeTicks labels an axis from zero with whole numbers. The default ticks
// would show fractions of a worker.
func wholeTicks(_, end float64) []plot.Tick {
	const maxSteps = 8
	step := 1.0
	for i := 0; end/step > maxSteps; i++ {
		step *= []float64{2, 2.5, 2}[i%3] // 2, 5, 10, 20, …
	}
	var ticks []plot.Tick
	for value := 0.0; value <= end; value += step {
		ticks = append(ticks, plot.Tick{Value: value, Label: strconv.Itoa(int(value))})
	}
	return ticks
}

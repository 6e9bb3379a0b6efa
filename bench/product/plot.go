package main

import (
	"bytes"
	"errors"
	"fmt"
	"image/color"
	"os"
	"slices"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"

	"github.com/workpull/operator/bench/internal/series"
)

// writePlot writes an SVG with a bar for each headline ratio.
func writePlot(path string, rows []series.Row) error {
	var names []string
	var ratios plotter.Values
	var values plotter.XYLabels
	for _, row := range slices.Backward(rows) {
		if name, ok := strings.CutPrefix(row.Measure, headline); ok && row.Unit == series.Ratio {
			values.XYs = append(values.XYs, plotter.XY{X: row.Value, Y: float64(len(names))})
			values.Labels = append(values.Labels, fmt.Sprintf("%.2f", row.Value))
			names, ratios = append(names, name), append(ratios, row.Value)
		}
	}
	bars, err1 := plotter.NewBarChart(ratios, 18)
	labels, err2 := plotter.NewLabels(values)
	if err := errors.Join(err1, err2); err != nil {
		return fmt.Errorf("plot the ratios: %w", err)
	}
	bars.Horizontal, bars.Color, bars.LineStyle.Width = true, color.RGBA{0x5b, 0x8f, 0xc9, 0xff}, 0
	labels.Offset = vg.Point{X: 4, Y: -3}
	even := &plotter.Line{
		XYs:       plotter.XYs{{X: 1, Y: -0.6}, {X: 1, Y: float64(len(names)) - 0.4}},
		LineStyle: draw.LineStyle{Color: color.RGBA{0xe0, 0x9a, 0x5a, 0xff}, Width: 1.2},
	}
	p := plot.New()
	p.Add(bars, even, labels)
	p.NominalY(names...)
	p.Y.Padding = 30 // room for a wider font
	var ticks plot.ConstantTicks
	for whole := range int(p.X.Max) + 1 {
		ticks = append(ticks, plot.Tick{Value: float64(whole), Label: fmt.Sprint(whole)})
	}
	p.X.Tick.Marker = ticks
	p.X.Label.Text = "Workpull's jobs a second ÷ the peer's. Right of the line, Workpull is faster."
	styles := []*text.Style{&p.X.Label.TextStyle, &p.X.Tick.Label, &p.Y.Tick.Label}
	for i := range labels.TextStyle {
		styles = append(styles, &labels.TextStyle[i])
	}
	for _, style := range styles {
		style.Font.Variant, style.Font.Size = "Sans", 10
	}

	canvas := vgsvg.New(640, vg.Length(60+28*len(names)))
	page := draw.New(canvas)
	page.SetColor(color.White) // keeps the text readable on a dark page
	page.Fill(page.Path())
	p.Draw(draw.Crop(page, 10, -10, 10, -10))
	var svg bytes.Buffer
	if _, err := canvas.WriteTo(&svg); err != nil {
		return fmt.Errorf("plot the ratios: %w", err)
	}
	// The library names one font without a fallback. These fonts have the same widths.
	return os.WriteFile(path, bytes.ReplaceAll(svg.Bytes(), []byte("Liberation Sans"), []byte("Liberation Sans,Arial,Helvetica,sans-serif")), 0o644)
}

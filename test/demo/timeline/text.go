package timeline

import (
	"fmt"
	"strings"
	"time"
)

// Size of a panel of the text plot, in characters. With its labels, the plot
// fits 80 columns.
const textColumns, textRows = 60, 3

// Text plots the unfinished jobs and the ready workers as bars, with a line for
// each event. It returns "" if the samples span no time.
func (t *Timeline) Text() string {
	if t.Duration() <= 0 {
		return ""
	}
	var b strings.Builder
	line := func(label, text string) {
		fmt.Fprintln(&b, strings.TrimRight(fmt.Sprintf("%13s %s", label, text), " "))
	}
	panel := func(name string, count func(Sample) int) {
		values, peak := t.columns(count), t.Peak(count)
		line(fmt.Sprint(name, " ", peak), "┤"+bars(values, peak, textRows-1))
		for row := textRows - 2; row >= 0; row-- {
			line("", "│"+bars(values, peak, row))
		}
		line("0", "└"+strings.Repeat("─", textColumns))
	}
	panel("jobs", Sample.Jobs)
	panel("workers", Sample.Ready)
	line("", fmt.Sprintf(" 0 s%*.0f s", textColumns-len("0 s s"), t.Duration().Seconds()))
	for _, e := range t.Events {
		line(e.Label, strings.Repeat(" ", 1+t.column(e.At))+"^")
	}
	return b.String()
}

func (t *Timeline) column(at time.Duration) int {
	return min(max(int(at*textColumns/t.Duration()), 0), textColumns-1)
}

// columns returns the last count in each column. A column without a sample
// repeats the column before it.
func (t *Timeline) columns(count func(Sample) int) []int {
	values := make([]int, textColumns)
	for _, s := range t.Samples {
		for i := t.column(s.At); i < textColumns; i++ {
			values[i] = count(s)
		}
	}
	return values
}

// bars returns one row of a panel; row 0 is the lowest. Heights are rounded up,
// so only zero is blank.
func bars(values []int, peak, row int) string {
	blocks := []rune(" ▁▂▃▄▅▆▇█")
	full := len(blocks) - 1
	peak = max(peak, 1)
	var b strings.Builder
	for _, value := range values {
		height := (value*textRows*full + peak - 1) / peak
		b.WriteRune(blocks[min(max(height-row*full, 0), full)])
	}
	return b.String()
}

// Package display formats values for people, in a terminal and on the page.
package display

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"
)

// Plain cuts a text after a number of characters, and makes it safe to print: nothing in it moves
// the cursor, changes a colour or reverses the line.
func Plain(text string, most int) string {
	var b strings.Builder
	n := 0
	for _, r := range text {
		if n++; n > most {
			b.WriteRune('…')
			break
		}
		// Other invisible or unknown characters stay, so that an id can be copied.
		if unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control) {
			r = '\uFFFD'
		}
		b.WriteRune(r)
	}
	return b.String()
}

// Table writes columns, each as wide as its widest cell. Without headings, it writes only the rows.
func Table(to io.Writer, headings []string, rows func(row func(cells ...string))) {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	row := func(cells ...string) { fmt.Fprintln(w, strings.Join(cells, "\t")) }
	if headings != nil {
		row(headings...)
	}
	rows(row)
	_ = w.Flush() // a Builder takes everything
	for line := range strings.Lines(b.String()) {
		fmt.Fprintln(to, strings.TrimRight(line, " \n"))
	}
}

// Rate returns jobs per second with three significant digits.
func Rate(perSecond float64) string {
	switch {
	case perSecond < 0.01:
		return "0"
	case perSecond >= 100:
		return strconv.FormatFloat(perSecond, 'f', 0, 64)
	default:
		return strconv.FormatFloat(perSecond, 'g', 3, 64)
	}
}

// ComparePods orders the names of worker pods, mailers-9 before mailers-10.
func ComparePods(a, b string) int {
	poolA, slotA := SplitPod(a)
	poolB, slotB := SplitPod(b)
	return cmp.Or(cmp.Compare(poolA, poolB), cmp.Compare(slotA, slotB), cmp.Compare(a, b))
}

// SplitPod splits the name of a worker's pod into its pool and its number there.
func SplitPod(pod string) (pool string, slot int) {
	if dash := strings.LastIndexByte(pod, '-'); dash >= 0 {
		if slot, err := strconv.Atoi(pod[dash+1:]); err == nil {
			return pod[:dash], slot
		}
	}
	return pod, -1
}

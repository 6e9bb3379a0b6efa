package display

import (
	"bytes"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/duration"
)

// IsText reports whether data is UTF-8 without a zero byte.
func IsText(data []byte) bool { return utf8.Valid(data) && bytes.IndexByte(data, 0) < 0 }

// Lines makes a text safe to print, and keeps its inner line breaks.
func Lines(text string) string {
	all := strings.Split(strings.NewReplacer("\r\n", "\n", "\t", "    ").Replace(strings.TrimRight(text, "\r\n")), "\n")
	for i := range all {
		all[i] = Plain(all[i], math.MaxInt)
	}
	return strings.Join(all, "\n")
}

// Cell returns a stranger's text on one line of at most so many characters, or a dash for none.
func Cell(text string, most int) string {
	if text = strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' || r == '\t' }), " "); text == "" {
		return "-"
	}
	return Plain(text, most)
}

// IDWidth is enough characters to show an id whole, so that it can be copied.
const IDWidth = 256

// Since returns the time from a moment until now as kubectl shows it, or a dash if the moment is unknown.
func Since(moment time.Time) string {
	if moment.IsZero() {
		return "-"
	}
	return Span(time.Since(moment))
}

// Ago is Since with the word "ago".
func Ago(moment time.Time) string {
	if moment.IsZero() {
		return "-"
	}
	return Since(moment) + " ago"
}

// In returns the time until a moment, as in "in 5m", or a dash if the moment is unknown.
func In(moment time.Time) string {
	if moment.IsZero() {
		return "-"
	}
	return "in " + Span(time.Until(moment))
}

// Exact returns a moment in the local zone, or a dash if it is unknown.
func Exact(moment time.Time) string {
	if moment.IsZero() {
		return "-"
	}
	return moment.Local().Format("2006-01-02 15:04:05 MST")
}

// Span returns a duration in the units of kubectl, rounded to the last unit shown. It is never negative, although clocks differ.
func Span(d time.Duration) string {
	const day = 24 * time.Hour
	unit := 365 * day
	switch {
	case d < 10*time.Minute:
		unit = time.Second
	case d < 8*time.Hour:
		unit = time.Minute
	case d < 8*day:
		unit = time.Hour
	case d < 8*365*day:
		unit = day
	}
	return duration.HumanDuration(max(d, 0).Round(unit))
}

// Counted returns a number with its noun, as in "1 job" and "2 jobs".
func Counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// ShellWord quotes a word for sh, bash and zsh, if it needs that.
func ShellWord(word string) string {
	const safe = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:@,+"
	if word != "" && strings.Trim(word, safe) == "" {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

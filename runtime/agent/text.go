package agent

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/workpull/operator/internal/mask"
	"github.com/workpull/operator/workpull"
)

// maxReasonBytes bounds the reason of a failure. The producer keeps no more.
const maxReasonBytes = 1 << 10

// oneLine drops invalid UTF-8, and replaces each run of spaces and control characters with one space.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, ""), func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsControl(r)
	}), " ")
}

// maxIndent bounds the spaces before a line of a reason.
const maxIndent = 32

// cleanLines masks a text, applies oneLine to each line, and drops empty lines. The indentation of a stack trace stays.
func cleanLines(text string) string {
	var lines []string
	for line := range strings.Lines(mask.Text(text)) {
		if clean := oneLine(line); clean != "" {
			indent := len(line) - len(strings.TrimLeft(line, " \t"))
			lines = append(lines, strings.Repeat(" ", min(indent, maxIndent))+clean)
		}
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// linesOfEnds is cleanLines for a long text, whose middle no reason keeps.
func linesOfEnds(text []byte) string {
	if len(text) > 2*maxTailBytes {
		text = slices.Concat(text[:maxTailBytes], []byte(" … "), text[len(text)-maxTailBytes:])
	}
	return cleanLines(string(text))
}

// startOf, endOf and bothEndsOf shorten valid UTF-8 to at most n bytes.
func startOf(text string, n int) string { return strings.ToValidUTF8(text[:min(n, len(text))], "") }

func endOf(text string, n int) string { return strings.ToValidUTF8(text[max(0, len(text)-n):], "") }

// bothEndsOf keeps the cause of a stack trace, which is last in Python and first in most other languages.
func bothEndsOf(text string, n int) string {
	if len(text) <= n {
		return text
	}
	start := startOf(text, n*2/3) + " … "
	return start + endOf(text, n-len(start))
}

// maxTailBytes is enough for a long stack trace.
const maxTailBytes = 16 << 10

// tail keeps the last maxTailBytes that are written to it. It is safe for concurrent use.
type tail struct {
	mu   sync.Mutex
	last []byte
}

func (t *tail) Write(text []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.last = append(t.last, text[max(0, len(text)-maxTailBytes):]...)
	t.last = t.last[max(0, len(t.last)-maxTailBytes):]
	return len(text), nil
}

func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.last)
}

// seconds allows a fraction. HTTP does not, but handlers compute the value.
var seconds = regexp.MustCompile(`^[0-9]+(\.[0-9]+)?$`)

// maxSeconds is about the most that a Duration holds.
const maxSeconds = 9e9

// parseSeconds returns at most maxSeconds.
func parseSeconds(value string) (time.Duration, bool) {
	if !seconds.MatchString(value) {
		return 0, false
	}
	n, _ := strconv.ParseFloat(value, 64) // too many digits give infinity
	return time.Duration(min(n, maxSeconds) * float64(time.Second)), true
}

// quoteIfCut adds a time to a reason as the handler wrote it, if the worker will cut it and warn of that.
func quoteIfCut(reason, name, value string, after time.Duration) string {
	if after <= workpull.MaxSnooze {
		return reason
	}
	return fmt.Sprintf("%s; %s is %.40q", reason, name, value)
}

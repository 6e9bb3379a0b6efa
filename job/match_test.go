package job_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

func selects(f job.Filter, reason string) bool {
	return f.Matches(&job.Info{State: job.Dead, Reason: reason})
}

func TestAReasonIsSelectedHoweverItsLinesWereJoined(t *testing.T) {
	for reason, texts := range map[string][]string{
		"failed:\n  no route":  {"failed: no", "failed:\n", `failed:\n  no`, "\n"},
		"failed: | no route":   {"failed: | no", "|"},
		"failed: no route":     {"failed:\n  no"},
		"ls | wc\nhas failed":  {"ls | wc has"},
		`open "C:\new": <nil>`: {`C:\new`, `\"C:\\new\": \u003cnil`},
	} {
		for _, text := range texts {
			assert.True(t, selects(job.Filter{Reason: text}, reason), "%q in %q", text, reason)
		}
	}
}

func TestWhatIsShownOfAReasonSelectsOnlyIt(t *testing.T) {
	reasons := []string{
		"500: upstream failed:\r\n\r\n\tconnection  refused\n",
		"\x1b[31mred\x1b[0m\fpage\u2028line\u202e\u00a0end",
		"first " + strings.Repeat("größer ", 60) + "end",
		"columns" + strings.Repeat("      of text\n", 30),
		"exit code 1: Traceback (most recent call last):\n" + strings.Repeat("  File \"a.py\", line 3, in f\n    f()\n", 9) + "KeyError: 'to'",
		"Traceback (most recent call last): | " + strings.Repeat("File \"b.py\", line 3, in f | f() | ", 9) + "ValueError: bad",
		"TypeError: no name" + strings.Repeat("\n    at run (a.js:1:2)", 12),
	}
	for _, reason := range reasons {
		shown := []string{display.Lines(reason)}
		for _, width := range []int{120, 160, 240, 2000} {
			shown = append(shown, display.Cell(reason, width), display.Brief(reason, width))
		}
		for _, text := range shown {
			for _, other := range reasons {
				assert.Equal(t, other == reason, selects(job.Filter{Reason: text}, other), "%q in %q", text, other)
			}
		}
	}
}

func TestMarksInAReasonFilterAreNoWildcards(t *testing.T) {
	reason := "loading has failed with code 12\n\x1b" + strings.Repeat("and so on ", 20)
	for _, text := range []string{
		"|", " | ", "…", " … ", strings.Repeat("…", 130), "\t", "  ", "\u00a0", "\ufffd", `\n`, `\u0020`, "-", "*",
		"code 1 ", " oading", "failed\n", "failed |", "has | failed", "has\ufffd", "loading…", "…a…", "failed … on", "loading … code", "failed has",
	} {
		assert.False(t, selects(job.Filter{Reason: text}, reason), "%q", text)
		assert.False(t, selects(job.Filter{Reason: text}, ""), "%q", text)
	}
}

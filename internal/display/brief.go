package display

import (
	"math"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
)

// Middle is Cell, but cuts the middle out. It keeps more of the end, where an id has its file name or its number.
func Middle(text string, most int) string { return cutMiddle(text, most, most/3) }

func cutMiddle(text string, most, head int) string {
	all := []rune(Cell(text, math.MaxInt))
	if len(all) <= most {
		return string(all)
	}
	return string(all[:head]) + "…" + string(all[len(all)-(most-head-1):])
}

// pythonFrames reaches to the last frame of a Python traceback, or of a chain of them.
const pythonFrames = `(?s)(?:Traceback \(most recent call last\):.*)?File "[^"\n]*", line \d+(?:.*File "[^"\n]*", line \d+)?`

// stackTraces match the frames in a reason. Their group is the text that must stay.
var stackTraces = []*regexp.Regexp{
	regexp.MustCompile(pythonFrames + `.*?\n(\S)`),
	regexp.MustCompile(pythonFrames + `.*? ([\w.]*[A-Z]\w*(?:: |$))`),   // earlier agents join the lines
	regexp.MustCompile(`(?:\n[ \t]+(?:at |from |\.\.\. )[^\n]*)+\n?()`), // JavaScript, Java, C# and Ruby
}

// Brief returns a reason on one line of at most so many characters. It keeps the exception, which is last in
// Python and first in most other languages. If the reason is too long, it loses its stack frames, and then its middle.
func Brief(reason string, most int) string {
	reason = jobtext.Reason(reason)
	for _, frames := range stackTraces {
		if len(reason) > most {
			reason = frames.ReplaceAllString(reason, " … $1")
		}
	}
	return cutMiddle(strings.Join(strings.Fields(reason), " "), most, most*3/5)
}

// Pattern returns a pattern, and shortens it like Brief if it has more than so many characters. It then starts from the
// example, because a pattern has no lines that tell stack frames apart.
func Pattern(r job.Reason, most int) (text string, shortened bool) {
	if utf8.RuneCountInString(r.Pattern) <= most {
		return Cell(r.Pattern, math.MaxInt), false
	}
	example := job.Info{ID: r.ID, State: job.Dead, Reason: Brief(r.Reason, most)}
	return Cell(example.Pattern(), math.MaxInt), true
}

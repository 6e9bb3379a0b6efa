package agent

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/workpull/operator/workpull"
)

// maxReasonBytes is how much of a handler's text is read as the reason of a failure. The producer keeps no more.
const maxReasonBytes = 1 << 10

// oneLine drops invalid UTF-8, and replaces each run of spaces and control characters with one space.
func oneLine(text string) string {
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, ""), func(r rune) bool {
		return unicode.IsSpace(r) || unicode.IsControl(r)
	}), " ")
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

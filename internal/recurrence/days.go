package recurrence

import (
	"fmt"
	"regexp"
	"strconv"
)

// days matches a duration that begins with days, such as 2d or 1d12h.
var days = regexp.MustCompile(`^\s*\+?(\d{1,4}(?:\.\d+)?)d(\d.*|\s*)$`)

// InHours turns the days of a duration into 24 hours each, because time.ParseDuration knows no longer unit.
func InHours(value string) string {
	match := days.FindStringSubmatch(value)
	if match == nil {
		return value
	}
	n, _ := strconv.ParseFloat(match[1], 64) // the pattern admits only numbers
	return fmt.Sprintf("%fh%s", 24*n, match[2])
}

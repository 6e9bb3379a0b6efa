package display

import (
	"fmt"
	"strings"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// ParsePast reads a bound of a search, which is named from or to. Beside the forms of the HTTP API, it takes those of
// Exact in this machine's zone, and an hour of today or yesterday. A day as the upper bound includes that day. An
// empty text gives the zero time.
func ParsePast(name, text string, now time.Time) (time.Time, error) {
	text = strings.TrimSpace(text)
	if at, ok := joboption.ParsePast(text, now); ok || text == "" {
		return at, nil
	}
	local := strings.NewReplacer("today", now.Format(time.DateOnly), "yesterday", now.AddDate(0, 0, -1).Format(time.DateOnly)).Replace(text)
	if len(local) <= len(time.TimeOnly) {
		local = now.Format(time.DateOnly) + " " + local
	}
	if day, err := time.ParseInLocation(time.DateOnly, local, now.Location()); err == nil && name == "to" {
		return day.AddDate(0, 0, 1), nil
	}
	for _, layout := range []string{time.DateOnly, "2006-01-02 15:04", "2006-01-02T15:04", time.DateTime, "2006-01-02T15:04:05", time.DateTime + " MST"} {
		// The parser gives a zone that it does not know the offset 0.
		if at, err := time.ParseInLocation(layout, local, now.Location()); err == nil && (at.Location() == now.Location() || at.Location() == time.UTC) {
			return at, nil
		}
	}
	return time.Time{}, fmt.Errorf("%s is %.64q; wanted a duration ago such as 90m or 2d, a local time such as 14:00, yesterday 14:00 or 2027-03-01 14:00, or an RFC 3339 time", name, text)
}

// Short returns a duration with about three digits, down to milliseconds.
func Short(d time.Duration) string {
	switch d = max(0, d).Round(time.Millisecond); {
	case d < time.Second:
		return fmt.Sprint(d.Milliseconds(), "ms")
	case d < 10*time.Second:
		return d.Round(100 * time.Millisecond).String()
	}
	return Span(d)
}

// Percentiles returns the median and the 95th percentile, or dashes for nil.
func Percentiles(p *job.Percentiles) []string {
	if p == nil {
		return []string{"-", "-"}
	}
	return []string{Short(time.Duration(p.P50 * float64(time.Second))), Short(time.Duration(p.P95 * float64(time.Second)))}
}

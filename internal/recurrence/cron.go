// Package recurrence computes the times of cron expressions and intervals, in any time zone.
package recurrence

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	cron "github.com/netresearch/go-cron"
)

// Cron is an expression of five fields. Its methods take and return the results of WallTime.
type Cron struct {
	fields *cron.SpecSchedule
	// Fault is set if the expression has times, but cannot mean what it says. A new one must be refused for that, and a
	// stored one keeps those times.
	Fault error
	// Warning says why the times are probably not those that the author meant. It is empty if there is no such doubt.
	Warning string
}

// searchYears is the longest gap between two times: that of a fifth Monday in February, across the year 2100.
const searchYears = 40

// farthest is how far back a time is looked for.
const farthest = searchYears * 366 * 24 * time.Hour

// syntax has the rules of crontab(5), by which either day field may match, and the days L, W and #.
const syntax = cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Extended | cron.RobfigCompat

var (
	parser = cron.MustNewParser(syntax).WithMaxSearchYears(searchYears)
	// stepParser refuses a step that is too long for its range.
	stepParser = cron.MustNewParser(syntax &^ cron.LenientSteps)
)

// macros are the names that crontab(5) and CronJobs have for expressions.
var macros = map[string]string{
	"@hourly": "0 * * * *", "@daily": "0 0 * * *", "@midnight": "0 0 * * *", "@weekly": "0 0 * * 0",
	"@monthly": "0 0 1 * *", "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *",
}

// field is one of the five parts of an expression.
type field struct {
	name, wanted string
	// cycle is the time after which the values begin again, and length their number. That is 0 if it varies.
	cycle  string
	length int
}

var fields = [...]field{
	{"minute", "0 to 59", "hour", 60},
	{"hour", "0 to 23", "day", 24},
	{"day of the month", "1 to 31, or L for the last", "month", 0},
	{"month", "1 to 12, or JAN to DEC", "year", 12},
	{"day of the week", "0 to 7, SUN to SAT, or MON#1 for a month's first Monday", "week", 7},
}

// These match spellings that other schedulers take, and the library does not: Monday, January, and 5L for 5#L.
var (
	fullName = regexp.MustCompile(`\b((sun|mon|tues|wednes|thurs|fri|satur)day|(jan|febr)uary|march|april|june|july|august|(septem|octo|novem|decem)ber)\b`)
	lastDay  = regexp.MustCompile(`\b([0-7]|sun|mon|tue|wed|thu|fri|sat)l\b`)
)

// ParseCron parses an expression of five fields, or a name such as @daily. The result may have a Fault.
func ParseCron(expression string) (c Cron, _ error) {
	if strings.Contains(expression, "TZ=") {
		return c, fmt.Errorf("%.100q sets a time zone; use timeZone", expression)
	}
	typed := strings.Fields(cmp.Or(macros[strings.ToLower(strings.TrimSpace(expression))], expression))
	if len(typed) != len(fields) {
		return c, fmt.Errorf("%.100q is not a five-field cron expression of minute, hour, day of the month, month and day of the week, "+
			"nor a name such as @daily", expression)
	}
	var spelled [len(fields)]string
	for i, text := range typed {
		text = fullName.ReplaceAllStringFunc(strings.ToLower(text), func(name string) string { return name[:3] })
		if spelled[i] = lastDay.ReplaceAllString(text, "$1#l"); !fits(parser, i, spelled[i]) {
			return Cron{}, fmt.Errorf("%.100q has %.40q as its %s, which takes %s, with *, lists, ranges and steps", expression, typed[i], fields[i].name, fields[i].wanted)
		}
		c.judgeSteps(expression, i, spelled[i])
	}
	parsed, _ := parser.Parse(strings.Join(spelled[:], " ")) // each field fits
	c.fields = parsed.(*cron.SpecSchedule)
	if c.Next(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)).IsZero() {
		return Cron{}, fmt.Errorf("%.100q never occurs", expression)
	}
	const wildcard = 1 << 63 // the library's mark of a field with *
	if (c.fields.Dom|c.fields.Dow)&wildcard == 0 {
		c.Warning = fmt.Sprintf("%.100q restricts both the day of the month and the day of the week, so it is due on each day that matches either; "+
			"for a day such as a month's first Monday, write * and MON#1", expression)
	}
	return c, nil
}

// fits reports whether a parser takes a text as the field with an index.
func fits(p cron.Parser, index int, text string) bool {
	alone := []string{"*", "*", "*", "*", "*"}
	alone[index] = text
	_, err := p.Parse(strings.Join(alone, " "))
	return err == nil && strings.Trim(text, ",") != ""
}

// judgeSteps looks for steps that are taken for intervals. A step only selects values of its field, so */90 in the
// minutes is due each hour.
func (c *Cron) judgeSteps(expression string, index int, text string) {
	f := fields[index]
	for item := range strings.SplitSeq(text, ",") {
		values, digits, _ := strings.Cut(item, "/")
		switch step, _ := strconv.Atoi(digits); { // 0 without a step
		case step <= 1 || step == f.length:
		case !fits(stepParser, index, item):
			c.Fault = fmt.Errorf("%.100q has a step of %d, which its %s cannot hold, because a step begins again with each %s", expression, step, f.name, f.cycle)
		case values == "*" && (f.length == 0 || f.length%step != 0):
			c.Warning = fmt.Sprintf("%.100q has a step of %d in its %s, which begins again with each %s, so its times are not evenly spaced", expression, step, f.name, f.cycle)
		}
	}
}

// Next returns the first time after t, or zero if there is none.
func (c Cron) Next(t time.Time) time.Time { return c.fields.Next(t) }

// Last returns the last time up to now, or zero.
func (c Cron) Last(now time.Time) time.Time { return last(c.Next, now) }

// hourly reports whether the expression matches every hour.
func (c Cron) hourly() bool {
	const allHours = 1<<24 - 1
	return c.fields.Hour&allHours == allHours
}

// last returns the last time of a series up to now, or zero. Two of its times must be at least a minute apart.
func last(next func(time.Time) time.Time, now time.Time) time.Time {
	before := func(t time.Time) bool { // there is a time after t, up to now
		at := next(t)
		return !at.IsZero() && !at.After(now)
	}
	back := time.Minute
	for !before(now.Add(-back)) {
		if back == farthest {
			return time.Time{}
		}
		back = min(4*back, farthest)
	}
	// There is a time after from, and none after to.
	from, to := now.Add(-back), now
	for to.Sub(from) > time.Minute {
		if middle := from.Add(to.Sub(from) / 2); before(middle) {
			from = middle
		} else {
			to = middle
		}
	}
	return next(from)
}

// Package recurrence computes the times of cron expressions and intervals, in any time zone.
package recurrence

import (
	"fmt"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // zone data, so that an image without any knows the zones too

	"github.com/robfig/cron/v3"
)

// zones has the time zones that were loaded, by name.
var zones sync.Map

// Zone returns a zone of the IANA database. An empty name means UTC.
func Zone(name string) (*time.Location, error) {
	if zone, loaded := zones.Load(name); loaded {
		return zone.(*time.Location), nil
	}
	zone, err := time.LoadLocation(name)
	if err != nil || name == "Local" {
		return nil, fmt.Errorf("timeZone %.64q is not in the IANA time zone database", name)
	}
	zones.Store(name, zone)
	return zone, nil
}

// Cron is an expression of five fields. Its methods take and return the results of WallTime.
type Cron struct{ fields *cron.SpecSchedule }

// ParseCron parses an expression of five fields.
func ParseCron(expression string) (Cron, error) {
	if strings.Contains(expression, "TZ=") {
		return Cron{}, fmt.Errorf("%.100q sets a time zone; use timeZone", expression)
	}
	parsed, err := cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow).Parse(expression)
	if err != nil {
		return Cron{}, fmt.Errorf("%.100q is not a five-field cron expression, in which Sunday is 0 or SUN: %.200s", expression, err.Error())
	}
	c := Cron{parsed.(*cron.SpecSchedule)}
	if c.Next(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)).IsZero() {
		return Cron{}, fmt.Errorf("%.100q never occurs", expression)
	}
	return c, nil
}

// Next returns the first time after t, or zero if there is none within five years.
func (c Cron) Next(t time.Time) time.Time { return c.fields.Next(t) }

// Last returns the last time up to now, or zero.
func (c Cron) Last(now time.Time) time.Time { return last(c.Next, now) }

// hourly reports whether the expression matches every hour.
func (c Cron) hourly() bool {
	const allHours = 1<<24 - 1
	return c.fields.Hour&allHours == allHours
}

// WallTime returns a local time as if it were UTC, where no hour is skipped. It stands still while an hour
// comes again.
func WallTime(t time.Time) time.Time {
	now := asUTC(t)
	if changed, _ := t.ZoneBounds(); !changed.IsZero() {
		if before := asUTC(changed.Add(-time.Nanosecond)); before.After(now) {
			return before
		}
	}
	return now
}

func asUTC(t time.Time) time.Time {
	_, offset := t.Zone()
	return t.Add(time.Duration(offset) * time.Second).UTC()
}

// farthest is how far back a time is looked for. Cron.Next looks as far ahead.
const farthest = 5 * 366 * 24 * time.Hour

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

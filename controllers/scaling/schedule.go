package scaling

import (
	"fmt"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // zone data, so that an image without any knows the zones too

	"github.com/robfig/cron/v3"
)

// Schedule replaces the bounds of a pool, from each start to the next end.
//
// Start and end are cron expressions of five fields, in the local time of the time zone.
//
// When daylight saving time begins, one hour of local time is skipped. A start at 02:30 then takes
// effect at 03:00, when the clock has passed it. When daylight saving time ends, one hour comes twice,
// and a start or an end in that hour counts the first time.
type Schedule struct {
	name       string
	zone       *time.Location
	start, end cron.Schedule
	// MinReplicas and MaxReplicas replace the bounds of the pool. Nil leaves a bound as it is.
	MinReplicas, MaxReplicas *int
}

// ParseSchedule parses a schedule. An empty zone means UTC.
func ParseSchedule(name, zone, start, end string) (Schedule, error) {
	s := Schedule{name: name}
	var err error
	if s.zone, err = loadZone(zone); err != nil || zone == "Local" {
		return s, fmt.Errorf("schedule %s: timeZone %q is not in the IANA time zone database", name, zone)
	}
	if s.start, err = parseCron(start); err != nil {
		return s, fmt.Errorf("schedule %s: start: %w", name, err)
	}
	if s.end, err = parseCron(end); err != nil {
		return s, fmt.Errorf("schedule %s: end: %w", name, err)
	}
	return s, nil
}

// zones has the time zones that were loaded, by name. A pool is read at each of its events.
var zones sync.Map

func loadZone(name string) (*time.Location, error) {
	if zone, loaded := zones.Load(name); loaded {
		return zone.(*time.Location), nil
	}
	zone, err := time.LoadLocation(name)
	if err == nil {
		zones.Store(name, zone)
	}
	return zone, err
}

func parseCron(expression string) (cron.Schedule, error) {
	if strings.Contains(expression, "TZ=") {
		return nil, fmt.Errorf("%q sets a time zone; use timeZone", expression)
	}
	parser := cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)
	parsed, err := parser.Parse(expression)
	if err != nil {
		return nil, fmt.Errorf("%q is not a five-field cron expression: %w", expression, err)
	}
	if parsed.Next(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)).IsZero() {
		return nil, fmt.Errorf("%q never occurs", expression)
	}
	return parsed, nil
}

// active reports whether the schedule applies now: it has started, and has not ended since.
func (s Schedule) active(now time.Time) bool {
	wall := wallTime(now.In(s.zone))
	began := last(s.start, wall)
	return !began.IsZero() && s.end.Next(began).After(wall)
}

// wallTime returns a local time as if it were UTC, where no hour is skipped. It stands still while an hour
// comes again.
func wallTime(t time.Time) time.Time {
	wall := func(t time.Time) time.Time {
		return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), time.UTC)
	}
	now := wall(t)
	if changed, _ := t.ZoneBounds(); !changed.IsZero() {
		if before := wall(changed.Add(-time.Nanosecond)); before.After(now) {
			return before
		}
	}
	return now
}

// farthest is how far back a start is looked for. cron.Schedule looks as far ahead.
const farthest = 5 * 366 * 24 * time.Hour

// last is the last time of a cron expression up to now, or zero.
func last(expression cron.Schedule, now time.Time) time.Time {
	before := func(t time.Time) bool { // there is a time after t, up to now
		next := expression.Next(t)
		return !next.IsZero() && !next.After(now)
	}
	back := time.Minute
	for !before(now.Add(-back)) {
		if back == farthest {
			return time.Time{}
		}
		back = min(4*back, farthest)
	}
	// There is a time after from, and none after to. Two times are at least a minute apart.
	from, to := now.Add(-back), now
	for to.Sub(from) > time.Minute {
		if middle := from.Add(to.Sub(from) / 2); before(middle) {
			from = middle
		} else {
			to = middle
		}
	}
	return expression.Next(from)
}

// bounds are the least and the greatest number of pods.
type bounds struct {
	min, max bound
}

// bound is a number of pods, the limit that set it, and the name of the schedule if that did.
type bound struct {
	pods     int
	by       Limit
	schedule string
}

// boundsAt applies the active schedules. The largest minimum and the largest maximum among them replace
// those of the pool. If the minimum is above the maximum, the maximum applies.
func (a *Autoscaling) boundsAt(now time.Time) bounds {
	b := bounds{bound{pods: a.MinReplicas, by: MinReplicas}, bound{pods: a.MaxReplicas, by: MaxReplicas}}
	for _, s := range a.Schedules {
		if !s.active(now) {
			continue
		}
		if s.MinReplicas != nil && (b.min.by != ScheduleMin || *s.MinReplicas > b.min.pods) {
			b.min = bound{*s.MinReplicas, ScheduleMin, s.name}
		}
		if s.MaxReplicas != nil && (b.max.by != ScheduleMax || *s.MaxReplicas > b.max.pods) {
			b.max = bound{*s.MaxReplicas, ScheduleMax, s.name}
		}
	}
	b.max.pods = max(b.max.pods, 0)
	if b.min.pods > b.max.pods {
		b.min = b.max
	}
	return b
}

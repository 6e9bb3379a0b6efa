package scaling

import (
	"fmt"
	"time"

	"github.com/workpull/operator/internal/recurrence"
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
	start, end recurrence.Cron
	// MinReplicas and MaxReplicas replace the bounds of the pool. Nil leaves a bound as it is.
	MinReplicas, MaxReplicas *int
}

// ParseSchedule parses a schedule. An empty zone means UTC.
func ParseSchedule(name, zone, start, end string) (Schedule, error) {
	s := Schedule{name: name}
	var err error
	if s.zone, err = recurrence.Zone(zone); err != nil {
		return s, fmt.Errorf("schedule %s: %w", name, err)
	}
	if s.start, err = recurrence.ParseCron(start); err != nil {
		return s, fmt.Errorf("schedule %s: start: %w", name, err)
	}
	if s.end, err = recurrence.ParseCron(end); err != nil {
		return s, fmt.Errorf("schedule %s: end: %w", name, err)
	}
	return s, nil
}

// active reports whether the schedule applies now: it has started, and has not ended since.
func (s Schedule) active(now time.Time) bool {
	wall := recurrence.WallTime(now.In(s.zone))
	began := s.start.Last(wall)
	return !began.IsZero() && s.end.Next(began).After(wall)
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

package recurrence

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/job"
)

// Series has the due times of a periodic entry.
//
// A cron expression names local times. One that daylight saving skips is due right after the gap, and one that comes
// twice is due the first time. An expression that matches every hour follows real time instead, as an interval does.
type Series struct {
	every time.Duration
	cron  Cron
	zone  *time.Location
}

// Wanted describes the schedules that Parse accepts.
const Wanted = `either cron, such as "0 2 * * *", with an optional timeZone such as Europe/Berlin, or every, such as 15s, 6h or 7d`

// Parse returns the series of a new schedule.
func Parse(s job.Schedule) (Series, error) {
	series, err := ParseStored(s)
	return series, cmp.Or(err, series.Fault())
}

// ParseStored is like Parse, but also returns a series that has a Fault.
func ParseStored(s job.Schedule) (series Series, err error) {
	switch every := time.Duration(s.Every); {
	case s.Cron == "" && every == 0:
		return series, errors.New("there is neither cron nor every")
	case s.Cron != "" && every != 0:
		return series, errors.New("there are both cron and every")
	case every != 0 && s.TimeZone != "":
		return series, errors.New("timeZone is only for cron, because every follows real time")
	case every != 0 && (every < job.MinEvery || every > job.MaxAhead):
		return series, fmt.Errorf("every is %s, which is not from 1s to 366 days", s.Every)
	case every != 0:
		return Series{every: every}, nil
	case len(s.Cron) > job.MaxCronBytes:
		return series, fmt.Errorf("cron has %d bytes, which is more than %d", len(s.Cron), job.MaxCronBytes)
	}
	if series.zone, err = Zone(s.TimeZone); err != nil {
		return series, err
	}
	if series.cron, err = ParseCron(s.Cron); err != nil {
		return series, fmt.Errorf("cron: %w", err)
	}
	return series, nil
}

// Fault returns the error for which Parse refuses a series that ParseStored takes, or nil.
func (s Series) Fault() error {
	if s.cron.Fault == nil {
		return nil
	}
	return fmt.Errorf("cron: %w; for an interval, use every", s.cron.Fault)
}

// Warning says why the times are probably not those that the author meant, or returns "".
func (s Series) Warning() string { return s.cron.Warning }

// Next returns the due time that follows another, or the time at which the entry was made. It returns zero if there
// is none, as in the zero Series.
func (s Series) Next(after time.Time) time.Time {
	switch {
	case s.every != 0:
		return after.Add(s.every)
	case s.cron.fields == nil:
		return time.Time{}
	}
	local := after.In(s.zone)
	if s.cron.hourly() {
		return s.nextInRealTime(local)
	}
	wall := s.cron.Next(WallTime(local))
	if wall.IsZero() {
		return wall
	}
	for { // through the zone's periods, until the clock shows that time or has passed it
		end := offsetEnd(local)
		if at := local.Add(max(0, wall.Sub(asUTC(local)))); end.IsZero() || at.Before(end) {
			return at.UTC()
		}
		local = end
	}
}

// nextInRealTime returns the first moment after a time at which the local clock matches the expression.
func (s Series) nextInRealTime(local time.Time) time.Time {
	for from := asUTC(local); ; from = asUTC(local).Add(-time.Nanosecond) {
		wall := s.cron.Next(from)
		if wall.IsZero() {
			return wall
		}
		end := offsetEnd(local)
		if at := local.Add(wall.Sub(asUTC(local))); end.IsZero() || at.Before(end) {
			return at.UTC()
		}
		local = end
	}
}

// Latest returns the last due time up to now, given an earlier one.
func (s Series) Latest(due, now time.Time) time.Time {
	if s.every != 0 {
		return due.Add(max(0, now.Sub(due)) / s.every * s.every)
	}
	if next := s.Next(due); next.IsZero() || next.After(now) {
		return due
	}
	return last(s.Next, now)
}

// Patience returns how far the clock may be set back before the series begins again from the new time. Until then, it
// waits for the time after its last one.
func (s Series) Patience() time.Duration {
	if s.every != 0 {
		return time.Minute
	}
	return 3 * time.Hour
}

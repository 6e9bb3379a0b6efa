package site

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer"
)

// Holds describes the limits, the pauses, the missing pools, and the tags and keys that hold jobs back now. The status may be nil.
func Holds(s *producer.Status) []string {
	return append(slices.DeleteFunc([]string{Unserved(s), Paused(s), dependent(s)}, func(text string) bool { return text == "" }), Limits(s)...)
}

// Limits describes each limit that holds jobs back now. The status may be nil.
func Limits(s *producer.Status) (texts []string) {
	if s == nil {
		return nil
	}
	if lanes, _ := holding(s, func(l *job.LaneStatus) (int, bool) { return 0, l.Full }); lanes != "" || len(s.Lanes) == 1 && s.Lanes[0].Full {
		texts = append(texts, fmt.Sprintf("The backlog%s is full, so new jobs are refused (spec.intake.maxPending).", display.Optional(" of %s", lanes)))
	}
	if ready := s.Waiting - s.Blocked; len(Lanes(s)) == 0 && ready > 0 && s.RateLimit.WaitSeconds > 0 {
		texts = append(texts, fmt.Sprintf("The rate limit holds back %s. %s", display.Counted(ready, "job"), RateLimit(s, nil)))
	}
	if lanes, jobs := holding(s, func(l *job.LaneStatus) (int, bool) {
		return l.Waiting - l.Blocked, !l.Paused && !l.NoPool && l.Waiting > l.Blocked && l.RateLimit.WaitSeconds > 0
	}); lanes != "" {
		texts = append(texts, fmt.Sprintf("The rate limit holds back %s of %s.", display.Counted(jobs, "job"), lanes))
	}
	if lanes, jobs := holding(s, func(l *job.LaneStatus) (int, bool) { return limited(l), !l.Paused && !l.NoPool && full(l) }); lanes != "" {
		texts = append(texts, fmt.Sprintf("The concurrency limit holds back %s of %s.", display.Counted(jobs, "job"), lanes))
	}
	if lanes, jobs := holding(s, func(l *job.LaneStatus) (int, bool) { return l.Waiting - l.Dependent, l.Resting }); lanes != "" {
		texts = append(texts, fmt.Sprintf("Jobs keep crashing or pausing workers that other lanes need. That holds back %s of %s.", display.Counted(jobs, "job"), lanes))
	}
	if _, ofLanes := holding(s, func(l *job.LaneStatus) (int, bool) { return limited(l), l.Resting || full(l) }); s.Blocked-s.Dependent > ofLanes {
		texts = append(texts, fmt.Sprintf("The group limit holds back %s of %s. %s",
			display.Counted(s.Blocked-s.Dependent-ofLanes, "job"), display.Counted(s.FullGroups, "group"), Limit(s, &job.Info{Detail: job.GroupFull})))
	}
	return texts
}

// Limit returns the field and the numbers of the limit that a job's detail names, or "". The status may be nil.
func Limit(s *producer.Status, j *job.Info) string {
	switch lane := Lane(s, j.Lane); {
	case j.Detail == job.NoPool:
		return noPool(lane, j.Lane)
	case j.Detail == job.LanePaused:
		return strings.TrimSpace(PausedBy(lane) + " kubectl workpull resume --lane ends the pause.")
	case j.Detail == job.LaneResting:
		return "The lane runs one job at a time, with pauses, until one succeeds. To postpone only a job, a handler should snooze it."
	case j.Detail == job.SlotsKept:
		return fmt.Sprintf("The lane %s holds them, because it has lately had jobs. They are at most a tenth of all slots.", j.KeptFor)
	case s == nil:
	case j.Detail == job.NoRoom, j.Detail == job.QueueStalled:
		return strings.Join(display.LacksRoom(&s.Room), " ")
	case j.Detail == job.LaneFull && lane != nil:
		return fmt.Sprintf("The lane may run %s at a time. To run more, raise its concurrency in spec.lanes.", display.Counted(lane.Concurrency, "job"))
	case j.Detail == job.CircuitOpen && lane != nil:
		return strings.Join(display.Failing(&job.Status{
			FailingJobs: lane.FailingJobs, FailingSeconds: lane.FailingSeconds, FailingReason: lane.FailingReason, BreakerOpen: lane.BreakerOpen,
		}), " ")
	case j.Detail == job.CircuitOpen:
		return strings.Join(display.Failing(s), " ")
	case j.Detail == job.GroupFull && s.GroupConcurrency > 0:
		return fmt.Sprintf("Each group may run %s at a time (spec.delivery.groupConcurrency).", display.Counted(s.GroupConcurrency, "job"))
	case j.Detail == job.RateLimited:
		return RateLimit(s, lane)
	}
	return ""
}

// RateLimit describes the rate limit of a lane, or for nil that of the producer. It is empty if there is none.
func RateLimit(s *producer.Status, lane *job.LaneStatus) string {
	limit, field := s.RateLimit, "spec.delivery.rateLimit"
	if lane != nil {
		if limit = lane.RateLimit; limit.Jobs != s.RateLimit.Jobs || limit.Interval != s.RateLimit.Interval {
			field = "the lane's rateLimit in spec.lanes"
		}
	}
	if limit.Jobs == 0 {
		return ""
	}
	text := fmt.Sprintf("At most %s may start in %s (%s)", display.Counted(limit.Jobs, "job"), limit.Interval, field)
	if wait := limit.WaitSeconds; wait > 1 {
		text += ", and the next in " + display.Span(time.Duration(math.Ceil(wait))*time.Second)
	}
	return text + "."
}

package site

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer"
)

// Limits describes each limit that holds jobs back now. The status may be nil.
func Limits(s *producer.Status) (texts []string) {
	if s == nil {
		return nil
	}
	if ready := s.Waiting - s.Blocked; ready > 0 && s.RateLimit.WaitSeconds > 0 {
		texts = append(texts, fmt.Sprintf("The rate limit holds back %s. %s", display.Counted(ready, "job"), Limit(s, job.RateLimited)))
	}
	if s.Blocked > 0 {
		texts = append(texts, fmt.Sprintf("The group limit holds back %s of %s. %s",
			display.Counted(s.Blocked, "job"), display.Counted(s.FullGroups, "group"), Limit(s, job.GroupFull)))
	}
	return texts
}

// Limit returns the field and the numbers of the limit that a job's detail names, or "". The status may be nil.
func Limit(s *producer.Status, detail job.Detail) string {
	switch {
	case s == nil:
	case detail == job.CircuitOpen:
		return strings.Join(display.Failing(s), " ")
	case detail == job.GroupFull && s.GroupConcurrency > 0:
		return fmt.Sprintf("Each group may run %s at a time (spec.delivery.groupConcurrency).", display.Counted(s.GroupConcurrency, "job"))
	case detail == job.RateLimited && s.RateLimit.Jobs > 0:
		text := fmt.Sprintf("At most %s may start in %s (spec.delivery.rateLimit)", display.Counted(s.RateLimit.Jobs, "job"), s.RateLimit.Interval)
		if wait := s.RateLimit.WaitSeconds; wait > 1 {
			text += ", and the next in " + display.Span(time.Duration(math.Ceil(wait))*time.Second)
		}
		return text + "."
	}
	return ""
}

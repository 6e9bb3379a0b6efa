package display

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
)

// WentBack is a part of the message about a template that fails jobs.
const WentBack = "the pool has gone back to it"

// TopCommand returns the command that shows why a Producer's jobs fail. Conditions and Events name it, and quote no reason.
func TopCommand(namespace, producer string) string {
	return fmt.Sprintf("kubectl workpull top %s -n %s", producer, namespace)
}

// Failing returns sentences about a producer whose jobs or queue fail, or none. The status may be nil.
func Failing(s *job.Status) (texts []string) {
	if s == nil {
		return nil
	}
	if texts = LacksRoom(&s.Room); s.Unstored > 0 && s.Room.DeferredResults == 0 {
		texts = append(texts, fmt.Sprintf("The queue has not stored the outcomes of %s, so no job starts. "+
			"If its volume or database is full, enlarge it or delete other data there. "+
			"Keep the workers running meanwhile, because they remember the outcomes.", Counted(s.Unstored, "job")))
	}
	if s.FailingJobs > 0 {
		texts = append(texts, fmt.Sprintf("%s%s failed in the last %s, and none succeeded.",
			Counted(s.FailingJobs, "job"), Optional(" of the lane %s", failingLane(s)), Span(time.Duration(s.FailingSeconds*float64(time.Second)))))
	}
	switch {
	case s.BreakerOpen:
		texts = append(texts, "The circuit breaker is open: jobs that keep failing wait longer.")
	case s.BreakerTripped && s.FailingJobs > 0:
		texts = append(texts, "The circuit breaker has tripped.")
	}
	if s.ShortOfMemory {
		texts = append(texts, "Failed jobs have used up the producer's memory, so few new jobs start.")
	}
	if reason := Optional("The commonest reason is: %s", jobtext.Reason(s.FailingReason)); reason != "" {
		texts = append(texts, reason) // last, because a reason can look like one of our sentences
	}
	return texts
}

// failingLane returns the lane that has failed longest, whose failures a status describes. It is empty without lanes.
func failingLane(s *job.Status) string {
	if len(s.Lanes) < 2 {
		return ""
	}
	return slices.MaxFunc(s.Lanes, func(a, b job.LaneStatus) int { return cmp.Compare(a.FailingSeconds, b.FailingSeconds) }).Name
}

package core

import "fmt"

// checkOptions recounts the timetable and the sums that depend on jobs' options.
func (p *Producer) checkOptions() error {
	recount, scheduled := Producer{cfg: p.cfg}, 0
	for j := range p.jobs.All() {
		recount.book(j, 1)
		if j.cohort != 0 {
			recount.ages.byPriority[j.priority()]++
		}
		if j.state != jobScheduled {
			continue
		}
		if scheduled++; *p.scheduled.link(j) != j || dueBefore(j, p.scheduled.first) {
			return fmt.Errorf("scheduled job %s is not in its place", j.ID)
		}
	}
	switch {
	case scheduled != p.scheduled.length:
		return fmt.Errorf("%d jobs are scheduled, counted %d", p.scheduled.length, scheduled)
	case recount.withRunAt != p.withRunAt:
		return fmt.Errorf("jobs with a run-at time: %+v, counted %+v", p.withRunAt, recount.withRunAt)
	case recount.ages.byPriority != p.ages.byPriority:
		return fmt.Errorf("unstarted jobs by priority: %v, counted %v", p.ages.byPriority, recount.ages.byPriority)
	}
	return nil
}

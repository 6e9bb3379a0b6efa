package workerpool

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/controllers/internal/apply"
	"github.com/workpull/operator/internal/display"
)

// ageStep is the precision of a job's age in the status. Each step costs a write.
const ageStep = time.Minute

// remarks returns what the message of a Ready pool has to add. None of it is a fault of the pool.
func (s *state) remarks(out outcome) string {
	text := s.awaitedJob()
	if s.undone != "" {
		text += "; spec.template was undone, so until it changes, workers get revision " + s.specRevision
	}
	if out.unmarked != "" {
		text += "; failed to update the eviction annotations of a worker pod: " + out.unmarked
	}
	if out.unscaled != nil {
		text += "; failed to " + apply.RefusalMessage([]error{out.unscaled})
	}
	return text
}

// longestJob returns the longest running job of the retired workers. The pod's name is "" without one.
func (s *state) longestJob() (pod string, job elastic.RunningJob) {
	for _, w := range s.workers {
		if own, runs := s.report.Running[w.pod.UID]; runs && s.retiring(w) && (pod == "" || own.Age > job.Age) {
			pod, job = w.pod.Name, own
		}
	}
	return pod, job
}

// awaitedJob names the longestJob, as the end of a message. It returns "" without one.
func (s *state) awaitedJob() string {
	pod, job := s.longestJob()
	if slices.ContainsFunc(s.workers, s.retiring) && !s.report.Silent {
		s.lookAgain(ageStep + time.Second - job.Age%ageStep)
	}
	if pod == "" || s.report.Silent {
		return ""
	}
	age := "less than a minute"
	if job.Age >= ageStep {
		age = strings.Replace(display.Span(job.Age.Truncate(ageStep)), "60s", "1m", 1)
	}
	return fmt.Sprintf("; waiting for job %q on pod %s, which has run for %s", job.ID, pod, age)
}

// retiring reports whether a worker stays only until its jobs end.
func (s *state) retiring(w worker) bool { return w.present() && s.retired(w) }

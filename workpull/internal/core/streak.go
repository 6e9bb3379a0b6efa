package core

import "time"

// streak is the failures since a success. A pod, a kind, a lane's breaker and a lane's rest each keep one, and differ in
// what they count and in what they do about it.
type streak struct {
	failures      int
	fresh, known  int           // different jobs that had not failed before the streak, and those that had
	began, failed time.Duration // the first and the latest failure
	longest       time.Duration // of the failed runs
}

// extend adds a run that has failed after some time.
func (s *streak) extend(now, took time.Duration) {
	if s.failures++; s.failures == 1 {
		s.began = now
	}
	s.failed, s.longest = now, max(s.longest, took)
}

// meet counts a job at its first failure in the streak.
func (s *streak) meet(fresh bool) {
	if fresh {
		s.fresh++
	} else {
		s.known++
	}
}

func (s *streak) jobs() int { return s.fresh + s.known }

// promisingAge returns the age above which a run has outlasted the failed ones by far, so that it is likely to succeed.
func (s *streak) promisingAge() time.Duration { return promisingAfter + s.longest + s.longest/2 }

package core

import "slices"

// setRoom has what a set needs to stay within its room. producer_room.go has the rule.
type setRoom struct {
	withoutRoom jobList // the members that wait for room for their results
	crowded     bool    // it is among the crowded sets
	started     int     // the members that are dispatched, or whose ends are being stored
	latestSize  int     // the size of the latest result of this session
}

func (s jobState) started() bool { return s == jobDispatched || s == jobEnding || s == jobConfirming }

// followRoom is called before a member changes to the state to.
func (s *set) followRoom(j *Job, to jobState) {
	if s.awaitsRoom(j) {
		s.withoutRoom.remove(j)
	}
	if j.state.started() != to.started() {
		s.started += sign(to.started())
	}
}

// noteResult is called when a worker has confirmed a job with a result.
func (ts *tags) noteResult(j *Job, r *Result) {
	if j.tag() != "" {
		ts.setOf(j).latestSize, ts.latestSize = r.Size(), r.Size()
	}
}

// untried reports whether no member has ended, so that nothing is known of the set's results.
func (s *set) untried() bool { return s.summary.Outcomes == 0 && s.latestSize == 0 && !s.summary.Lost }

// expectedResult returns the size of a member's result, or 0 if there is none or it is not known.
func (s *set) expectedResult() int {
	switch n := &s.summary; {
	case n.Lost:
		return 0
	case n.ResultBytes > 0:
		return n.ResultBytes / n.Outcomes
	}
	return s.latestSize
}

// awaitRoom lets a blocked member wait for room. It must not be a join.
func (ts *tags) awaitRoom(s *set, j *Job) {
	if s.withoutRoom.pushBack(j); !s.crowded {
		s.crowded, ts.crowded = true, append(ts.crowded, s)
	}
}

// awaitsRoom reports whether a job is blocked because its set has no room.
func (ts *tags) awaitsRoom(j *Job) bool { return j.tag() != "" && ts.setOf(j).awaitsRoom(j) }

// awaitsRoom needs no flag, because no other blocked job is in a list unless it is a join.
func (s *set) awaitsRoom(j *Job) bool {
	return j.state == jobBlocked && j.after() == "" && (j.prev != nil || s.withoutRoom.head == j)
}

// takeWithoutRoom ends the wait of the first member that waits for room, and returns it.
func (s *set) takeWithoutRoom() *Job {
	j := s.withoutRoom.head
	s.withoutRoom.remove(j)
	return j
}

// forgetUncrowded leaves only those sets among the crowded ones whose members wait for room.
func (ts *tags) forgetUncrowded() {
	ts.crowded = slices.DeleteFunc(ts.crowded, func(s *set) bool {
		s.crowded = s.withoutRoom.length > 0
		return !s.crowded
	})
}

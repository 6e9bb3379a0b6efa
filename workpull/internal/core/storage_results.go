package core

// maxCommitted is the size in bytes after which a commit takes no more results.
const maxCommitted = 4 << 20

// The producer dispatches no job while the results that wait for the queue exceed their budget. Workers still
// finish the jobs that they have. Beyond these multiples of the budget, it leaves further results with their
// workers, and then ignores late confirmations, which workers do not repeat.
const refusedResults, refusedLateResults = 2, 4

// pendingResults are the results of the jobs that are confirmed and not finished. They are not in the Job,
// which stays small that way.
type pendingResults struct {
	of       map[*Job]*Result
	bytes    int
	refusals refusals
}

// set replaces a job's result. Nil removes it.
func (all *pendingResults) set(j *Job, r *Result) {
	all.bytes += r.size() - all.of[j].size()
	if r == nil {
		delete(all.of, j)
		return
	}
	all.of[j] = r
}

// full reports whether the results that wait for the queue, and those that are expected, exceed their budget.
func (all *pendingResults) full(budget int) bool { return all.bytes+all.refusals.invited > budget }

// fitting returns how many of the first jobs go into one commit, at most n.
func (all *pendingResults) fitting(jobs []*Job, n int) int {
	bytes := 0
	for i := 0; all.bytes > maxCommitted && i < min(n, len(jobs)); i++ {
		if bytes += all.of[jobs[i]].size(); bytes > maxCommitted {
			return i + 1
		}
	}
	return n
}

// byID returns the results of some jobs, or nil if they have none.
func (all *pendingResults) byID(jobs []*Job) (results map[string]*Result) {
	for _, j := range jobs {
		if r := all.of[j]; r != nil {
			if results == nil {
				results = make(map[string]*Result, len(jobs))
			}
			results[j.ID] = r
		}
	}
	return results
}

// refusals has the workers whose results were refused for lack of memory. A worker repeats its results when its
// registration is answered. So the producer withholds that answer until there is room, and invites the workers in turn.
// Otherwise all would send their results at every tick, and leave no processor time to store any.
type refusals struct {
	of      map[*binding]*refusal
	waiting []*binding // for an invitation, the first at the head
	invited int        // bytes that are expected
}

type refusal struct {
	bytes    int
	withheld bool // the worker has registered, and has got no answer
	invited  bool // its results have room now
}

// refuses reports whether a control message has results for which there is no room. Otherwise they are no longer expected.
func (all *pendingResults) refuses(b *binding, m *Control, budget int) bool {
	if len(m.Results) == 0 {
		return false
	}
	s := &all.refusals
	r := s.of[b]
	if r != nil && r.invited {
		s.invited -= r.bytes
		delete(s.of, b)
		r = nil
	}
	if m.Kind == Stop || all.bytes <= refusedResults*budget {
		return false
	}
	if r == nil {
		r = &refusal{}
		for _, result := range m.Results {
			r.bytes += result.size()
		}
		if s.of == nil {
			s.of = map[*binding]*refusal{}
		}
		s.of[b], s.waiting = r, append(s.waiting, b)
	}
	return true
}

// withholds reports whether the answer to a registration has to wait, and notes it then.
func (s *refusals) withholds(b *binding) bool {
	r := s.of[b]
	if r != nil {
		r.withheld = !r.invited
	}
	return r != nil && r.withheld
}

// inviteNext reserves room for the results of the next worker. It returns that worker, or nil if none waits or there is no
// room. Withheld is set if the worker waits for the answer to a registration.
func (all *pendingResults) inviteNext(budget int) (b *binding, withheld bool) {
	s := &all.refusals
	if len(s.waiting) == 0 || all.full(budget) {
		return nil, false
	}
	b, s.waiting = s.waiting[0], s.waiting[1:]
	r := s.of[b]
	r.invited, s.invited = true, s.invited+r.bytes
	return b, r.withheld
}

// expire frees the room of all invitations, so that a slow or silent worker holds up no other.
func (s *refusals) expire() {
	for b, r := range s.of {
		if r.invited {
			delete(s.of, b)
		}
	}
	s.invited = 0
}

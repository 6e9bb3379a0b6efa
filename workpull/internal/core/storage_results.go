package core

// maxCommitted is the size in bytes after which a commit takes no more results.
const maxCommitted = 4 << 20

// The producer dispatches no job while the results that wait for the queue exceed their budget. Workers still finish
// the jobs that they hold. Above refusedResults times the budget, the producer refuses further results, which stay with
// their workers. Above refusedLateResults times the budget, it also ignores late confirmations with results. That limit
// is higher because workers do not repeat those.
const refusedResults, refusedLateResults = 2, 4

// pendingResults has the results of the jobs that are confirmed but not finished. The results are kept outside the Job,
// so that a Job stays small.
type pendingResults struct {
	of       map[*Job]*Result
	bytes    int
	refusals refusals
	deferred map[*Job]bool // the jobs whose confirmations have been deferred for lack of room
	few      bool          // the queue has few results
}

// set replaces a job's result. Nil removes it.
func (all *pendingResults) set(j *Job, r *Result) {
	all.bytes += r.Size() - all.of[j].Size()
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
		if bytes += all.of[jobs[i]].Size(); bytes > maxCommitted {
			return i + 1
		}
	}
	return n
}

// refusals has the workers whose results were refused for lack of memory. A worker repeats its results when its
// registration is answered. So the producer withholds that answer until there is room, and invites the workers in turn.
// Otherwise all would send their results at every tick, and leave no processor time to store any.
type refusals struct {
	of      map[*binding]*refusal
	waiting []*binding // the workers that wait for an invitation, in order
	invited int        // the bytes of the results that the invited workers are expected to send
}

type refusal struct {
	bytes    int
	withheld bool // the worker has registered, and has got no answer
	invited  bool // its results have room now
}

// refuses reports whether a control message carries results for which there is no room. The worker then waits for an
// invitation. If the worker had been invited, the room reserved for it is released first.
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
			r.bytes += result.Size()
		}
		if s.of == nil {
			s.of = map[*binding]*refusal{}
		}
		s.of[b], s.waiting = r, append(s.waiting, b)
	}
	return true
}

// withholds reports whether the answer to a worker's registration must wait until the worker is invited. If so, it
// records that the answer is owed.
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

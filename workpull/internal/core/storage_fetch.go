package core

// The size of a payload is unknown until it is fetched. So a fetch names its jobs and a number of bytes,
// and the queue may answer with only the first payloads.

// defaultPageBytes is about how much is fetched at once.
const defaultPageBytes = 4 << 20

// fetch is the fetch under way. Its number is 0 if there is none.
type fetch struct {
	number      uint64
	jobs        []*Job
	of          *readAhead // the read-ahead state of the jobs' line; nil if the payloads are for resends or the sweep
	sweeps      bool
	holdsWrites bool // no write may begin until it has ended
}

// beginFetch asks the queue for the payloads of some jobs, if there are any. No fetch may be under way.
func (s *storage) beginFetch(jobs []*Job, of *readAhead, sweeps bool, pageBytes int) {
	if len(jobs) == 0 {
		return
	}
	o := s.newOperation()
	s.fetch = fetch{number: o.Number, jobs: jobs, of: of, sweeps: sweeps}
	o.Fetches, o.FetchBytes = make([]string, len(jobs)), pageBytes
	for i, j := range jobs {
		o.Fetches[i], j.fetching = j.ID, true
	}
	s.out.add(Effect{Kind: Fetch, Session: s.session, Operation: o})
}

// endFetch notes that the fetch under way has succeeded. Jobs that have ended meanwhile are confirmed now.
func (s *storage) endFetch() {
	for _, j := range s.fetch.jobs {
		if j.fetching = false; j.state == jobConfirming && !s.keepsPlace(j) {
			s.confirm(j)
		}
	}
	s.fetch = fetch{}
}

package core

import (
	"sort"
	"time"
)

const (
	// ProbeInterval is the time between two probes, once a streak is a minute old. Before that it is shorter in proportion.
	ProbeInterval = time.Second
	// slowProbeInterval bounds that time if probes take longer to fail.
	slowProbeInterval = 5 * time.Second
	// SweepsFor is the age of a streak at which its sweep ends, because it has become slower than the other probes.
	SweepsFor = 10 * time.Minute
)

// sweep adds probes to a young streak. They take the untried jobs in the order of their arrival, and so find a few good
// jobs among many bad ones.
type sweep struct {
	nextAt time.Duration
	upTo   uint64 // the store sequence that it has reached
}

// nextProbeAt returns when an open breaker lets the next job run.
func (br *breaker) nextProbeAt() time.Duration { return min(br.probes.nextAt, br.sweep.nextAt) }

// advance returns the next job that is wanted, or nil. It examines a bounded number of the jobs, which are in the order of their arrival.
func (s *sweep) advance(jobs []*Job, wanted func(*Job) bool) *Job {
	rest := jobs[len(before(jobs, s.upTo+1)):]
	for _, j := range rest[:min(len(rest), MaxExamined)] {
		if s.upTo = j.StoreSequence; wanted(j) {
			return j
		}
	}
	return nil
}

// before returns those of the jobs that are older than a store sequence. They must be in the order of their arrival.
func before(jobs []*Job, sequence uint64) []*Job {
	return jobs[:sort.Search(len(jobs), func(i int) bool { return jobs[i].StoreSequence >= sequence })]
}

// probes paces the jobs that are dispatched out of turn, and remembers where to look for them.
type probes struct {
	nextAt time.Duration
	took   time.Duration // the latest that failed
	turn   uint64
	chosen *Job   // it waits for its payload, another pod or the rate limit
	token  uint64 // of the latest

	// Each success earns two more probes, which take the jobs before it. Good jobs tend to arrive together.
	earned int
	near   uint64 // the store sequence of that success

	newest   [61]string // the id of the latest job of each kind, by the kind's hash
	nextKind int
}

func (pr *probes) noteKind(id string, kind uint64) { pr.newest[kind%uint64(len(pr.newest))] = id }

// takeNewest returns the id of the next kind's latest job, or "". It returns each id once.
func (pr *probes) takeNewest() (id string) {
	for i := 0; id == "" && i < len(pr.newest); i++ {
		pr.nextKind = (pr.nextKind + 1) % len(pr.newest)
		id, pr.newest[pr.nextKind] = pr.newest[pr.nextKind], ""
	}
	return id
}

func (pr *probes) succeed(j *Job) { pr.earned, pr.near = pr.earned+2, j.StoreSequence }

func (pr *probes) fail(took time.Duration) { pr.earned, pr.took = 0, took }

// probeDue reports whether a probe may be dispatched. While the breaker is closed, at most every second job is one.
func (br *breaker) probeDue(now time.Duration, lastToken uint64) bool {
	pr := &br.probes
	if br.open {
		return now >= br.nextProbeAt()
	}
	return pr.chosen != nil || lastToken > pr.token && (pr.earned > 0 || now >= pr.nextAt)
}

// choose notes the next probe.
func (pr *probes) choose(j *Job) { pr.chosen = j }

// endProbeTurn notes that a probe was dispatched, or that there was none if j is nil. The workers have this many slots.
func (br *breaker) endProbeTurn(now time.Duration, j *Job, slots int) {
	pr := &br.probes
	if pr.chosen = nil; j == nil {
		pr.earned = 0
	} else {
		pr.token, pr.earned, j.editRuns().outage.probe = j.token, max(0, pr.earned-1), true
	}
	if now >= pr.nextAt {
		interval := ProbeInterval
		if br.open {
			interval = min((now-br.began)/60, ProbeInterval)
		}
		pr.nextAt = now + max(interval, min(pr.took, slowProbeInterval))
		pr.turn++
	}
	if !br.open {
		return
	}
	br.sweep.nextAt = now + time.Duration(float64(max(pr.took, ProbeInterval))*float64(now-br.began)/float64(SweepsFor))
	if j != nil { // probes that hang must not fill all slots at once, or none could start until they time out
		spaced := now + pr.took/time.Duration(max(1, slots))
		pr.nextAt, br.sweep.nextAt = max(pr.nextAt, spaced), max(br.sweep.nextAt, spaced)
	}
}

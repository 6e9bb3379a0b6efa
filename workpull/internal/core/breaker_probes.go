package core

import "time"

const (
	// ProbeInterval is the time between two probes, once a streak is a minute old. Before that it is shorter in proportion.
	ProbeInterval = time.Second
	// slowProbeInterval bounds that time if probes take longer to fail.
	slowProbeInterval = 10 * time.Second
)

// probes paces the jobs that are dispatched out of turn, and remembers where to look for them.
type probes struct {
	nextAt time.Duration
	took   time.Duration // the latest that failed
	turn   uint64
	chosen *Job   // it waits for its payload or the rate limit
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
		return now >= pr.nextAt
	}
	return lastToken > pr.token && (pr.earned > 0 || now >= pr.nextAt)
}

// choose notes the next probe.
func (pr *probes) choose(j *Job) { pr.chosen = j }

// endProbeTurn notes that a probe was dispatched, or that there was none if j is nil.
func (br *breaker) endProbeTurn(now time.Duration, j *Job) {
	pr := &br.probes
	if pr.chosen = nil; j == nil {
		pr.earned = 0
	} else {
		pr.token, pr.earned, j.editRuns().outage.probe = j.token, max(0, pr.earned-1), true
	}
	if now < pr.nextAt {
		return
	}
	interval := ProbeInterval
	if br.open {
		interval = max(min((now-br.began)/60, ProbeInterval), min(pr.took, slowProbeInterval))
	}
	pr.nextAt = now + interval
	pr.turn++
}

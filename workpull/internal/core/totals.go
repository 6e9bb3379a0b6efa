package core

import "time"

// totals counts what has happened to jobs of one kind in one session. Its counters only rise.
type totals struct {
	counts [counters]uint64

	timed  uint64        // confirmed jobs whose time at their worker is known
	worked time.Duration // the sum of these times

}

// counter names one of the totals. Snapshot describes them.
type counter uint8

const (
	jobsAccepted counter = iota
	jobsArrived
	jobsArrivedBlocked
	jobsAdopted
	jobsRecalled
	jobsRequeued
	jobsRejected
	jobsSnoozed
	jobsConfirmed
	jobsCanceled
	jobsExpired
	resultsDiscarded
	counters
)

func (t *totals) count(c counter) { t.counts[c]++ }

// countArrival counts a job that was accepted or has become due. It is blocked if its group or its lane is full.
func (t *totals) countArrival(blocked bool) {
	t.count(jobsArrived)
	if blocked {
		t.count(jobsArrivedBlocked)
	}
}

// countWork counts a confirmed job, and its time at its worker.
func (t *totals) countWork(took time.Duration) {
	t.timed++
	t.worked += took
}

func (t *totals) add(other *totals) {
	for c, n := range other.counts {
		t.counts[c] += n
	}
	t.timed, t.worked = t.timed+other.timed, t.worked+other.worked
}

// countFinished counts a job that is no longer held. A dead job that was dropped counts as canceled, so each end has a counter.
func (t *totals) countFinished(j *Job, expired bool) {
	switch {
	case expired:
		t.count(jobsExpired)
	case j.canceled || j.dropped:
		t.count(jobsCanceled)
	}
	if !j.dropped {
		t.count(jobsConfirmed)
	}
}

func (t *totals) report(session uint64) Totals {
	n := &t.counts
	return Totals{
		Session: session, Accepted: n[jobsAccepted], Confirmed: n[jobsConfirmed], Requeued: n[jobsRequeued], Rejected: n[jobsRejected],
		Recalled: n[jobsRecalled], Adopted: n[jobsAdopted], Timed: t.timed, Worked: t.worked, Arrived: n[jobsArrived], ArrivedBlocked: n[jobsArrivedBlocked],
	}
}

// describe fills in the totals of a snapshot.
func (t *totals) describe(s *Snapshot) {
	n := &t.counts
	s.Accepted, s.Arrived, s.ArrivedBlocked, s.Adopted = n[jobsAccepted], n[jobsArrived], n[jobsArrivedBlocked], n[jobsAdopted]
	s.Recalled, s.Requeued, s.Rejected, s.Snoozed = n[jobsRecalled], n[jobsRequeued], n[jobsRejected], n[jobsSnoozed]
	s.Confirmed, s.Canceled, s.Expired = n[jobsConfirmed], n[jobsCanceled], n[jobsExpired]
	s.Timed, s.Worked, s.DiscardedResults = t.timed, t.worked, n[resultsDiscarded]
}

package control

import (
	"strings"
	"time"

	"github.com/workpull/operator/internal/meter"
	"github.com/workpull/operator/internal/report"
)

// meters measure the Rates of a producer, or of one Set.
type meters struct {
	arrivals, blocked, services meter.Rate
	jobTime                     meter.JobTime
}

// observe takes the totals at a time, and returns the rates.
func (m *meters) observe(now time.Duration, c *report.Totals) Rates {
	m.arrivals.Observe(now, c.Session, c.Arrived)
	m.blocked.Observe(now, c.Session, c.ArrivedBlocked)
	m.services.Observe(now, c.Session, c.Confirmed)
	m.jobTime.Observe(now, c.Session, c.Timed, c.Worked)
	return Rates{
		ArrivalRate: measured(m.arrivals.PerSecond()), ServiceRate: measured(m.services.PerSecond()),
		BlockedRate: measured(m.blocked.PerSecond()), JobTime: measured(m.jobTime.Mean()),
	}
}

// measured is a value that a meter knows, or nil.
func measured[T any](value T, known bool) *T {
	if !known {
		return nil
	}
	return &value
}

func totalsOf(p *report.Producer) *report.Totals {
	return &report.Totals{Session: p.Session, Arrived: p.Arrived, ArrivedBlocked: p.ArrivedBlocked, Confirmed: p.Confirmed, Timed: p.Timed, Worked: p.Worked}
}

// SetMeters measures the rates of each Set. The zero value knows none.
type SetMeters struct{ byKey map[string]*meters }

// Sets returns the sets of a producer's state at a time. A set whose lanes have changed begins without rates.
func (all *SetMeters) Sets(now time.Duration, s *Snapshot) (sets []Set) {
	before := all.byKey
	all.byKey = map[string]*meters{}
	for _, d := range s.Demands() {
		set := Set{Pools: d.Pools, LaneNames: d.Lanes, Failing: d.Failing, Snapshot: Snapshot{Producer: d.Producer}}
		m := before[set.Key()]
		if m == nil {
			m = &meters{}
		}
		all.byKey[set.Key()], set.Rates = m, m.observe(now, totalsOf(&d.Producer))
		if s.Waiting > 0 { // the sources do not say in which lanes their messages will wait
			set.InSources = s.InSources * d.Waiting / s.Waiting
		}
		sets = append(sets, set)
	}
	return sets
}

// Key identifies a set for as long as it has the same lanes.
func (s *Set) Key() string { return strings.Join(s.LaneNames, ",") }

package elastic

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/runtime/control"
)

// knowledge is what a link knows of its producer.
type knowledge struct {
	client   Control           // nil without an active pod
	snapshot *control.Snapshot // nil before the first answer
	pods     map[types.UID]*holding
	heard    time.Time // when that came
	// since is when the producer began to answer without a pause, and arrival when it last took
	// a job. Both are zero when that is not known.
	since, arrival time.Time
	rejections     *float64 // attempts per second, nil when not known
}

// stale reports whether the last answer is too old to go by.
func (n *knowledge) stale(now time.Time) bool {
	return n.snapshot == nil || now.Sub(n.heard) >= control.StaleAfter
}

// complete reports whether every worker that can register has done so.
func (n *knowledge) complete(now time.Time) bool {
	return !n.stale(now) && !n.since.IsZero() && now.Sub(n.since) >= control.StaleAfter
}

// jobs is what the producer says of its jobs, with times by the operator's clock.
func (n *knowledge) jobs() *scaling.Snapshot {
	s := n.snapshot
	if s == nil {
		return nil
	}
	out := &scaling.Snapshot{
		At: n.heard, Waiting: count(s.Waiting), Buffered: count(s.Buffered), Running: count(s.Running), Delayed: count(s.Delayed),
		ArrivalRate: pointer(s.ArrivalRate), ServiceRate: pointer(s.ServiceRate), JobTime: pointer(s.JobTime), RejectionRate: n.rejections,
		Blocked: number(s.Blocked), FullGroups: s.FullGroups, DeclinedInARow: number(s.DeclinedInARow), DeadlineSlots: number(s.DeadlineSlots), AvoidedSlots: number(s.AvoidedSlots),
		Urgent: number(s.Urgent), Alone: number(s.Alone), InSources: number(s.InSources),
	}
	out.UrgentLifetime, _ = s.UrgentLifetime.Get()
	out.BreakerTripped, out.QueueStalled = s.BreakerTripped.Is(true), number(s.Unstored) > 0
	out.FailingFor, _ = s.FailingFor.Get()
	if confirmed, known := s.Confirmed.Get(); known {
		rejected, _ := s.Rejected.Get()
		out.Ended = new(confirmed + rejected)
	}
	// OldestAge leaves out buffered jobs, and UnstartedAge includes blocked ones.
	out.Waited, _ = s.OldestAge.Get()
	if age, known := s.UnstartedAge.Get(); known && out.Blocked == 0 {
		out.Waited = age
	}
	if !n.arrival.IsZero() {
		out.LastArrival = &n.arrival
	}
	if wait, known := s.NextDue.Get(); known {
		out.NextDue = new(n.heard.Add(wait))
	}
	if wait, known := s.RateWait.Get(); known {
		out.NextStart = new(n.heard.Add(wait))
	}
	out.RateLimit, _ = s.RateLimit.Get()
	out.BlockedRate, _ = s.BlockedRate.Get()
	if at, timed := s.At.Get(); timed {
		for i := range s.Workers {
			if since, runs := s.Workers[i].RunningSince.Get(); runs {
				out.RunningFor = append(out.RunningFor, at.Sub(since))
			}
		}
	}
	return out
}

// number returns 0 if the number is not known.
func number(n control.Known[int]) int64 {
	v, _ := n.Get()
	return int64(v)
}

func count(n control.Known[int]) *int64 {
	v, known := n.Get()
	if !known {
		return nil
	}
	wide := int64(v)
	return &wide
}

func pointer[T comparable](n control.Known[T]) *T {
	v, known := n.Get()
	if !known {
		return nil
	}
	return &v
}

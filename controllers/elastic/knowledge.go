package elastic

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/runtime/control"
)

// knowledge is what a link knows of its producer.
type knowledge struct {
	client   Control           // nil without an active pod
	snapshot *control.Snapshot // nil before the first answer
	pods     map[types.UID]*holding
	heard    time.Time // when that came
	since    time.Time // when the producer began to answer without a pause, or zero
	demands  demands
}

// stale reports whether the last answer is too old to go by.
func (n *knowledge) stale(now time.Time) bool {
	return n.snapshot == nil || now.Sub(n.heard) >= control.StaleAfter
}

// complete reports whether every worker that can register has done so.
func (n *knowledge) complete(now time.Time) bool {
	return !n.stale(now) && !n.since.IsZero() && now.Sub(n.since) >= control.StaleAfter
}

// jobs is what the producer says of a set's jobs, with times by the operator's clock.
func (d *demand) jobs(heard time.Time) *scaling.Snapshot {
	s := d.snapshot
	if s == nil {
		return nil
	}
	out := &scaling.Snapshot{
		Producer: s.Producer, InSources: s.InSources, Ended: new(s.Confirmed + s.Rejected), Waited: s.OldestAge,
		ArrivalRate: s.ArrivalRate, ServiceRate: s.ServiceRate, BlockedRate: ptr.Deref(s.BlockedRate, 0), JobTime: s.JobTime,
	}
	out.At, out.Workers = heard, nil
	if rate, known := d.rejections.PerSecond(); known {
		out.RejectionRate = &rate
	}
	if s.Blocked == 0 { // OldestAge leaves out buffered jobs, and UnstartedAge includes blocked ones
		out.Waited = s.UnstartedAge
	}
	if !d.arrival.IsZero() {
		out.LastArrival = &d.arrival
	}
	for i := range s.Workers {
		if w := &s.Workers[i]; w.Running {
			out.RunningFor = append(out.RunningFor, s.At.Sub(w.RunningSince))
		}
	}
	return out
}

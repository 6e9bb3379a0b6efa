package workerbudget

import (
	"slices"
	"time"
)

// flow keeps the need of a pool steady while its jobs keep arriving. The number of jobs changes all the time, and each place
// that goes to another pool and comes back costs two pod starts. A batch does not count, because its jobs arrive at once.
type flow struct {
	first, last time.Time // when the first and the last job of the flow arrived
	peaks       []peak    // recent needs, in falling order
}

type peak struct {
	need int
	at   time.Time
}

// need returns the need of a demand. During a flow, it includes the existing pods that were needed a moment ago.
//
// A need is remembered for as long as the flow has lasted so far, but at most for a default turn. The flow ends when no job
// arrives for a default turn.
func (f *flow) need(d *Demand, now time.Time) int {
	longest := defaultTurn(d.StartTime)
	if d.LastArrival.Sub(f.last) >= longest {
		f.first = d.LastArrival
	}
	if d.LastArrival.After(f.last) {
		f.last = d.LastArrival
	}
	memory := min(f.last.Sub(f.first), longest)
	f.peaks = slices.DeleteFunc(f.peaks, func(p peak) bool { return p.need <= d.Need || now.Sub(p.at) >= memory })
	f.peaks = append(f.peaks, peak{d.Need, now})
	if now.Sub(f.last) >= memory {
		return d.Need
	}
	recent := max(f.peaks[0].need, 1) // short jobs come and go between two decisions
	return max(d.Need, min(recent, d.Has, d.Want))
}

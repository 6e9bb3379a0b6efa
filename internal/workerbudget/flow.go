package workerbudget

import (
	"slices"
	"time"
)

// shortestPause is the least time without a new job that ends a flow.
const shortestPause = 20 * time.Second

// flow keeps the need of a pool steady while its jobs keep arriving. A worker that is idle between two jobs would
// otherwise lose its place, and each such change costs two pod starts. A batch is no flow, so its workers give way as
// soon as it is done.
type flow struct {
	first, last time.Time // the arrivals that began the flow, and that came last
	peaks       []peak    // recent needs, in falling order
}

type peak struct {
	need int
	at   time.Time
}

// need returns the need of a demand. During a flow, it includes the existing pods that were needed a moment ago.
func (f *flow) need(d *Demand, now time.Time) int {
	pause := max(2*d.StartTime, shortestPause)
	if d.LastArrival.Sub(f.last) >= pause {
		f.first = d.LastArrival
	}
	if d.LastArrival.After(f.last) {
		f.last = d.LastArrival
	}
	f.peaks = slices.DeleteFunc(f.peaks, func(p peak) bool { return p.need <= d.Need || now.Sub(p.at) >= pause })
	f.peaks = append(f.peaks, peak{d.Need, now})
	if now.Sub(f.last) >= pause || f.last.Sub(f.first) < pause {
		return d.Need
	}
	recent := max(f.peaks[0].need, 1) // short jobs come and go between two decisions
	return max(d.Need, min(recent, d.Has, d.Want))
}

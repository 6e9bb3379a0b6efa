package workerbudget

import (
	"slices"
	"time"
)

// shortestRise is the least time for which a flow has to need more places before it takes them from other pools.
const shortestRise = 15 * time.Second

// flow keeps the need of a pool steady while its jobs keep arriving. Their number changes all the time, and each place that
// goes to another pool and comes back costs two pod starts. A batch is no flow, because its jobs arrive at once.
type flow struct {
	first, last time.Time // the arrivals that began the flow, and that came last
	peaks       []peak    // recent needs, in falling order
	fitted      time.Time // when the need was last within the share
}

type peak struct {
	need int
	at   time.Time
}

// need returns the need of a demand, and the part of it that may take places which other pools need.
//
// A flow remembers its need for as long as it has lasted, and at most for a default turn. A longer pause ends it.
func (f *flow) need(d *Demand, share int, now time.Time) (need, lasting int) {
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
	if d.Need <= share {
		f.fitted = now
	}
	if now.Sub(f.last) >= memory {
		return d.Need, d.Need
	}
	recent := max(f.peaks[0].need, 1) // short jobs come and go between two decisions
	need = max(d.Need, min(recent, d.Has, d.Want))
	if now.Sub(f.fitted) < min(max(d.StartTime, shortestRise), memory) { // a new pod would come too late for a shorter peak
		return need, min(need, share)
	}
	return need, need
}

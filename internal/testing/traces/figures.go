package traces

import (
	"slices"
	"time"
)

// Pod is the life of one pod, in the time of its trace.
type Pod struct {
	Created, Ended time.Duration
	// Worked is true if it has run a job.
	Worked bool
}

// Figures say what a scaler made of a trace, within the time that is measured.
type Figures struct {
	// Cost is the time for which slots existed, for each second of work. It is 1 if no slot was ever without a job.
	Cost float64 `json:"cost"`
	// Mean and P95 are of the seconds from a job's arrival to its start.
	Mean float64 `json:"mean"`
	P95  float64 `json:"p95"`
	// Created counts the pods that were created, and Unused those of them that never ran a job.
	Created int `json:"created"`
	Unused  int `json:"unused"`
}

// Measure takes the start of each job, and the pods, each with so many slots.
func (t *Trace) Measure(starts []time.Duration, pods []Pod, slots int) Figures {
	until := t.Until
	for i := 0; t.Until == 0 && i < len(starts); i++ {
		until = max(until, starts[i]+t.Jobs[i].Duration+AfterLastJob)
	}
	within := func(from, to time.Duration) float64 { return max(0, min(to, until)-max(from, t.From)).Seconds() }
	var f Figures
	var idle, work float64
	for _, p := range pods {
		if idle += float64(slots) * within(p.Created, p.Ended); p.Created >= t.From && p.Created <= until {
			if f.Created++; !p.Worked {
				f.Unused++
			}
		}
	}
	var waits []float64
	for i, j := range t.Jobs {
		idle -= within(starts[i], starts[i]+j.Duration)
		work += within(j.Arrival, j.Arrival+j.Duration) // the same for all scalers
		if j.Arrival >= t.From {
			waits = append(waits, (starts[i] - j.Arrival).Seconds())
		}
	}
	for _, wait := range waits {
		f.Mean += wait / float64(len(waits))
	}
	slices.Sort(waits)
	f.Cost, f.P95 = 1+idle/work, waits[(len(waits)-1)*95/100]
	return f
}

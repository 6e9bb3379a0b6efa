package page

import (
	"slices"
	"time"

	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

// maxSamples bounds a history. It is about the width of a plot in pixels, divided by two.
const maxSamples = 400

// sample has the highest counts of a time that begins with at.
type sample struct {
	at time.Time
	// answered is set if a reading had an answer, and silent if one had none.
	answered, silent bool
	waiting, running int // jobs
	// registered, busy and wanted count pods.
	registered, busy, wanted int
}

// sampleOf takes nil for a producer that does not answer.
func sampleOf(now time.Time, s *producer.Status, pools []site.Pool) sample {
	next := sample{at: now.Round(0), answered: s != nil, silent: s == nil} // the wall clock goes on while a laptop sleeps
	for _, p := range pools {
		next.wanted += p.Desired
	}
	if s == nil {
		return next
	}
	next.waiting, next.running = site.Waiting(s), s.Running
	for _, slots := range slotsByPod(s) {
		if next.registered++; slices.ContainsFunc(slots, hasJob) {
			next.busy++
		}
	}
	return next
}

func (s sample) merged(later sample) sample {
	return sample{
		at: s.at, answered: s.answered || later.answered, silent: s.silent || later.silent,
		waiting: max(s.waiting, later.waiting), running: max(s.running, later.running),
		registered: max(s.registered, later.registered), busy: max(s.busy, later.busy), wanted: max(s.wanted, later.wanted),
	}
}

// history has all samples since a watch began. Older and newer ones are merged alike, so peaks stay.
type history struct {
	samples []sample
	// step is the least time between two samples. It doubles when there are too many.
	step time.Duration
}

// with returns a history with one more sample. It does not change h, which a request may be reading.
func (h history) with(next sample) history {
	for all := append(slices.Clone(h.samples), next); ; h.step = max(2*h.step, readInterval) {
		h.samples = nil
		for _, s := range all {
			if last := len(h.samples) - 1; last >= 0 && s.at.Sub(h.samples[last].at) < h.step {
				h.samples[last] = h.samples[last].merged(s)
			} else {
				h.samples = append(h.samples, s)
			}
		}
		if len(h.samples) <= maxSamples {
			return h
		}
	}
}

package scaling

import (
	"math"
	"time"

	"github.com/workpull/operator/internal/meter"
)

const (
	// measuredOver is the time over which a producer measures its rates.
	measuredOver = meter.Window
	// growth is the least factor between two numbers of slots whose throughput is compared.
	growth = 1.2
	// least is the part of the proportional gain in throughput that more slots must bring.
	// With less they count as useless.
	least = 0.1
	// recovered is the factor by which throughput has to rise on the same slots to show that
	// the bottleneck is gone.
	recovered = 1.2
	// firstRetry and lastRetry are the shortest and the longest time until a few more slots are
	// tried.
	firstRetry, lastRetry = 5 * time.Minute, time.Hour
)

// Progress is the effect of added workers on the throughput. It is measured only while all workers are
// busy and more jobs wait: otherwise the number of jobs limits the throughput.
type Progress struct {
	// Slots is the number of slots now, within a tenth, and Since when it became that.
	Slots int
	Since time.Time
	// Settled is the number of slots that was measured last, and Rate the confirmed jobs per
	// second with it.
	Settled int
	Rate    float64
	// Bound is the greatest number of slots while more do not raise the throughput. Zero means
	// no bound.
	Bound int
	// Retry is when a quarter more slots are tried, and Wait the time between two tries.
	Retry time.Time
	Wait  time.Duration
}

// advance adds a snapshot of a producer with the given number of ready slots.
func (p Progress) advance(s *Snapshot, slots int, now time.Time) Progress {
	if s == nil || s.ServiceRate == nil {
		return p
	}
	queued := s.Waiting + s.Buffered - s.Blocked
	if queued <= 0 || s.RateWait > 0 || float64(s.Running) < 0.9*float64(slots) || slots == 0 {
		return Progress{} // the number of jobs that may start limits the throughput, not the slots
	}
	attempts := *s.ServiceRate + orZero(s.RejectionRate)
	if attempts == 0 {
		return p // no job has ended yet
	}
	if p.Slots == 0 || math.Abs(float64(slots-p.Slots)) > 0.1*float64(p.Slots) {
		p.Slots, p.Since = slots, now
	}
	if p.Bound > 0 && *s.ServiceRate > recovered*p.Rate {
		return Progress{Slots: p.Slots, Since: p.Since}
	}
	// Wait until most jobs that began with fewer slots have ended, which is twice the mean time of
	// an attempt, and then for the time over which rates are measured.
	settling := measuredOver + secondsOf(2*float64(s.Running)/attempts)
	if now.Sub(p.Since) >= settling {
		p = p.measure(*s.ServiceRate, now)
	}
	if p.Bound > 0 && !now.Before(p.Retry) {
		p.Bound += (p.Bound + 3) / 4
		p.Wait = min(2*p.Wait, lastRetry)
		p.Retry = now.Add(p.Wait)
	}
	return p
}

// measure compares the throughput with that of fewer slots.
func (p Progress) measure(rate float64, now time.Time) Progress {
	switch {
	case p.Settled == 0 || p.Slots < p.Settled:
		p.Settled, p.Rate = p.Slots, rate
	case float64(p.Slots) < growth*float64(p.Settled):
		if p.Bound == 0 {
			p.Rate = rate // about as many slots as before: the latest rate counts
		}
	case rate > p.Rate*(1+least*(float64(p.Slots)/float64(p.Settled)-1)):
		p.Settled, p.Rate = p.Slots, rate
		p.Bound, p.Retry, p.Wait = 0, time.Time{}, 0
	case p.Bound == 0:
		// The jobs may have become longer, so a trial is compared with the present rate.
		p.Settled, p.Rate, p.Bound, p.Wait = p.Slots, rate, p.Slots, firstRetry
		p.Retry = now.Add(p.Wait)
	}
	return p
}

// most is the greatest number of slots.
func (p Progress) most() float64 {
	if p.Bound == 0 {
		return math.Inf(1)
	}
	return float64(p.Bound)
}

package core

import "time"

// resend sends the jobs that the worker lacks, in order and within its demand. It sends
// a skip for a sequence without a job. received is in ascending order.
func (p *Producer) resend(now time.Duration, b *binding, received []Range) {
	last := min(b.dispatched, b.requested)
	for s := b.confirmed + 1; s <= last; s++ {
		for len(received) > 0 && received[0].Last < s {
			received = received[1:]
		}
		if len(received) > 0 && received[0].First <= s {
			continue
		}
		switch j := b.job(s); {
		case j == nil:
			e := p.workers.send(Dispatch, b)
			e.Sequence, e.Delivery = s, &Delivery{Sequence: s, Skip: true}
		case j.canceled: // the worker would start it
			p.workers.sendCancel(b, s)
		case p.clock.pastDeadline(now, j): // it is about to be canceled
		case j.readRuns().awaitsResend, b.transit.mayArrive(s):
		case p.canSend(j):
			p.send(b, j)
		default:
			p.workers.postponeResend(j)
		}
	}
}

func (p *Producer) canSend(j *Job) bool {
	return !j.binding.process.congested && !p.held.payloads.lacks(j) && p.workers.admitsSend(j)
}

// sendResends sends the jobs that resend had to postpone. They come before new dispatches.
func (p *Producer) sendResends(now time.Duration) {
	p.workers.retryResends(func(j *Job) bool {
		switch {
		case j.canceled || p.clock.pastDeadline(now, j) || j.sequence > j.binding.requested || j.binding.reach.suspended:
		case p.canSend(j):
			p.send(j.binding, j)
		default:
			return false
		}
		return true
	})
}

// Sent reports that the oldest sends to the binding id at a host have ended or were discarded. The argument bytes is
// the sum of their SendingBytes.
func (p *Producer) Sent(now time.Duration, host string, id uint64, bytes int) {
	p.workers.endSend(host, id, bytes)
	if !p.stopped {
		p.sendResends(now)
		p.pump(now)
	}
}

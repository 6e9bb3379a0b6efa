package core

import (
	"slices"
	"time"
)

// A payload takes memory until its send has ended, and a network can be slower than the queue. So the
// controller counts the large payloads that are on their way, and the caller reports the end of each send.

const (
	// largePayload is the size from which a payload is counted. The depth of the bindings bounds smaller ones.
	largePayload = 4 << 10
	// tinyPayload is the size below which a needless copy costs no more than the message around it.
	tinyPayload = 512
	// These divide the budget. A worker process gets payloads while it has less than its share. That is the
	// smaller one while all have the busy share, so that slow processes leave room for the others.
	hostShares, smallHostShares, busyShares = 12, 96, 3
)

// sending counts the bytes on their way to other processes. Their sends outlast a session, and so does the count.
type sending struct {
	bytes  int
	byHost map[string]int
}

// SendingBytes returns what a payload counts while it is on its way to another process.
func (p *Payload) SendingBytes() int {
	if len(p.Value) < largePayload {
		return 0
	}
	return len(p.Value)
}

// admits reports whether a job's payload, which is in memory, may be sent now.
func (s *sending) admits(j *Job, limit int) bool {
	return s.bytes < limit || j.payload.SendingBytes() == 0
}

func (s *sending) add(host string, bytes int) {
	if s.byHost == nil {
		s.byHost = map[string]int{}
	}
	s.bytes += bytes
	if s.byHost[host] += bytes; s.byHost[host] == 0 {
		delete(s.byHost, host)
	}
}

// congested reports whether a worker process has to wait for the end of one of its sends.
func (s *sending) congested(host string, limit int) bool {
	if s.bytes >= limit/busyShares {
		return s.byHost[host] >= limit/smallHostShares
	}
	return s.byHost[host] >= limit/hostShares
}

// beginSend notes that a job's payload is on its way to another process.
func (p *Producer) beginSend(b *binding, j *Job) {
	if b.reg.Host == "" || len(j.Body().Value) < tinyPayload {
		return
	}
	bytes := j.payload.SendingBytes()
	b.transit.begin(j.sequence, bytes, b.confirmed)
	if bytes > 0 {
		p.countSending(b.reg.Host, bytes)
	}
}

// countSending adds bytes to those on their way to a host, or subtracts them.
func (p *Producer) countSending(host string, bytes int) {
	p.sending.add(host, bytes)
	if h := p.processes[host]; h != nil && h.congested != p.sending.congested(host, p.Budget.Sending) {
		h.congested = !h.congested
		p.indexAll(h)
	}
}

// Sent reports that the oldest sends to a binding at a host have ended or were discarded. Bytes is the sum of their SendingBytes.
func (p *Producer) Sent(now time.Duration, host string, id uint64, bytes int) {
	if b := p.bindings[id]; b != nil {
		b.transit.ended += uint64(bytes)
	}
	p.countSending(host, -bytes)
	if !p.stopped {
		p.sendResends(now)
		p.pump(now)
	}
}

// sendAgain sends a job that its worker lacks, now or as soon as that is possible.
func (p *Producer) sendAgain(j *Job) {
	switch {
	case j.readRuns().awaitsResend, j.binding.transit.mayArrive(j.sequence):
	case p.canSend(j):
		p.send(j.binding, j)
	default:
		j.editRuns().awaitsResend = true
		p.resends = append(p.resends, j)
	}
}

func (p *Producer) canSend(j *Job) bool {
	return !j.binding.process.congested && !p.payloads.lacks(j) && p.sending.admits(j, p.Budget.Sending)
}

// sendResends sends the jobs that sendAgain had to keep. They come before new dispatches.
func (p *Producer) sendResends(now time.Duration) {
	p.resends = slices.DeleteFunc(p.resends, func(j *Job) bool {
		switch {
		case !j.readRuns().awaitsResend:
			return true
		case j.canceled || p.pastDeadline(now, j) || j.sequence > j.binding.requested || j.binding.suspended:
		case p.canSend(j):
			p.send(j.binding, j)
		default:
			return false
		}
		j.runs.awaitsResend = false
		return true
	})
}

// resendsWithoutPayload returns the first jobs that wait only for their payloads to be sent again.
func (p *Producer) resendsWithoutPayload() (jobs []*Job) {
	for _, j := range p.resends {
		if len(jobs) == firstPage || p.sending.bytes >= p.Budget.Sending {
			break
		}
		if j.readRuns().awaitsResend && j.payload == nil && !j.binding.process.congested && !slices.Contains(jobs, j) {
			jobs = append(jobs, j)
		}
	}
	return jobs
}

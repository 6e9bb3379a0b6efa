package core

import (
	"maps"
	"slices"
)

// A payload takes memory until its send has ended, and a network can be slower than the queue. So the
// controller counts the large payloads that are on their way, and the caller reports the end of each send.

const (
	// largePayload is the size in bytes from which a payload is counted. Smaller payloads are bounded by the number of
	// jobs at each worker.
	largePayload = 4 << 10
	// tinyPayload is the size in bytes below which sends are not tracked. Sending such a payload twice costs no more
	// than the message around it.
	tinyPayload = 512
	// These are divisors of the budget for sends. A worker process gets more payloads while less than 1/hostShares of
	// the budget is on its way to it. Once 1/busyShares is on its way to all processes together, that limit falls to
	// 1/smallHostShares. Slow processes thus leave room for the others.
	hostShares, smallHostShares, busyShares = 12, 96, 3
)

// sending counts the bytes on their way to other processes. Their sends outlast a session, and so does the count.
type sending struct {
	bytes  int
	byHost map[string]int
}

// SendingBytes returns how many bytes the payload counts against the budget for sends while it is on its way to another
// process. A small payload counts as 0.
func (p *Payload) SendingBytes() int {
	if len(p.Value) < largePayload {
		return 0
	}
	return len(p.Value)
}

// admitsSend reports whether a job's payload, which is in memory, may be sent now.
func (w *workers) admitsSend(j *Job) bool { return !w.sendingFull() || j.payload.SendingBytes() == 0 }

// sendingFull reports whether the payloads on their way have used up their budget.
func (w *workers) sendingFull() bool { return w.sending.bytes >= w.limits.sendingBytes }

// limitSending changes the budget for sends.
func (w *workers) limitSending(bytes int) {
	if bytes == w.limits.sendingBytes {
		return
	}
	w.limits.sendingBytes = bytes
	for _, host := range slices.Sorted(maps.Keys(w.sending.byHost)) {
		w.countSending(host, 0)
	}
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
func (w *workers) beginSend(b *binding, j *Job) {
	if b.reg.Host == "" || len(j.Body().Value) < tinyPayload {
		return
	}
	bytes := j.payload.SendingBytes()
	b.transit.begin(j.sequence, bytes, b.confirmed)
	if bytes > 0 {
		w.countSending(b.reg.Host, bytes)
	}
}

// countSending adds bytes to those on their way to a host, or subtracts them.
func (w *workers) countSending(host string, bytes int) {
	w.sending.add(host, bytes)
	if h := w.processes[host]; h != nil && h.congested != w.sending.congested(host, w.limits.sendingBytes) {
		h.congested = !h.congested
		w.indexAll(h)
	}
}

// endSend notes that the oldest sends to a binding at a host have ended. The binding may be gone.
func (w *workers) endSend(host string, id uint64, bytes int) {
	if b := w.bindings[id]; b != nil {
		b.transit.ended += uint64(bytes)
	}
	w.countSending(host, -bytes)
}

// postponeResend keeps a job that its worker lacks, until it can be sent.
func (w *workers) postponeResend(j *Job) {
	j.editRuns().awaitsResend = true
	w.resends = append(w.resends, j)
}

// retryResends calls try for each postponed job that is still dispatched. Those for which it returns false stay postponed.
func (w *workers) retryResends(try func(*Job) bool) {
	w.resends = slices.DeleteFunc(w.resends, func(j *Job) bool {
		if j.readRuns().awaitsResend && try(j) {
			j.runs.awaitsResend = false
		}
		return !j.readRuns().awaitsResend
	})
}

// resendsWithoutPayload returns the first postponed jobs that wait only for their payloads.
func (w *workers) resendsWithoutPayload() (jobs []*Job) {
	for _, j := range w.resends {
		if len(jobs) == firstPage || w.sendingFull() {
			break
		}
		if j.readRuns().awaitsResend && j.payload == nil && !j.binding.process.congested && !slices.Contains(jobs, j) {
			jobs = append(jobs, j)
		}
	}
	return jobs
}

// transit tracks the payloads that were sent on a binding and may not have arrived yet.
//
// After each registration, the worker asks for the jobs that it lacks. On a slow network these include jobs that are
// still on their way. A payload is therefore sent again only if its send had ended before the registration arrived.
// Sends end in the order in which they began.
//
// A payload below largePayload counts as 0 bytes. It goes through the same outbox as the answer to the registration,
// and so arrives before that answer.
type transit struct {
	list         []transfer
	begun, ended uint64 // the total bytes of the sends that have begun, and of those that have ended
}

type transfer struct {
	sequence uint64
	end      uint64 // the value of ended after this send
}

// begin records a send. It also forgets the sends at the front of the list whose sequences are confirmed.
func (t *transit) begin(sequence uint64, bytes int, confirmed uint64) {
	for len(t.list) > 0 && t.list[0].sequence <= confirmed {
		t.list = t.list[1:]
	}
	t.begun += uint64(bytes)
	t.list = append(t.list, transfer{sequence, t.begun})
}

// registered forgets the sends that have ended. The answer to the registration arrives after them.
func (t *transit) registered() {
	t.list = slices.DeleteFunc(t.list, func(x transfer) bool { return x.end <= t.ended })
}

// mayArrive reports whether the payload of a sequence may have been on its way when the worker asked for it again.
func (t *transit) mayArrive(sequence uint64) bool {
	return slices.ContainsFunc(t.list, func(x transfer) bool { return x.sequence == sequence })
}

func (t *transit) underWay(sequence uint64) bool {
	return slices.ContainsFunc(t.list, func(x transfer) bool { return x.sequence == sequence && x.end > t.ended })
}

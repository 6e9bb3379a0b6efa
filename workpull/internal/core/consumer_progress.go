package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// The progress that a handler reports travels in control messages, and is about the sequence that such a
// message names as started. No queue stores it, and the producer does not acknowledge it. The worker repeats
// it in the message that follows each answer to a registration. That makes up for a lost message, and
// informs a producer that has adopted the job. A checkpoint travels in the same way.

// ProgressInterval is the least time between two control messages of a binding that carry progress. It is also
// how long a job must have run before its progress is sent.
const ProgressInterval = time.Second

// Report is what a handler says while its job runs.
type Report struct {
	Progress   *job.Progress // or nil; messages share it, so it is never changed
	Checkpoint string        // or ""
}

// progressSender holds the progress of a worker's running job. It lets at most one control message of a
// binding carry that in each ProgressInterval. It is a part of the running job, so the next job has none.
type progressSender struct {
	latest   Report
	unsent   bool
	binding  uint64 // to which it was sent last
	sentAt   time.Duration
	outgoing Report // for the next control message
}

// set takes those parts of a report that are there and differ.
func (s *progressSender) set(r Report) {
	if p := s.latest.Progress; r.Progress != nil && (p == nil || *p != *r.Progress) {
		s.latest.Progress, s.unsent = r.Progress, true
	}
	if r.Checkpoint != "" && r.Checkpoint != s.latest.Checkpoint {
		s.latest.Checkpoint, s.unsent = r.Checkpoint, true
	}
}

// wait returns the time until progress may be sent to a binding again.
func (s *progressSender) wait(now time.Duration, binding uint64) time.Duration {
	if binding != s.binding {
		return 0
	}
	return max(0, s.sentAt+ProgressInterval-now)
}

// send lets the next control message carry the latest value.
func (s *progressSender) send(now time.Duration, binding uint64) {
	s.outgoing, s.unsent, s.binding, s.sentAt = s.latest, false, binding, now
}

// addTo adds the value to a control message, if that is the first one since send.
func (s *progressSender) addTo(m *Control) {
	m.Progress, m.Checkpoint, s.outgoing = s.outgoing.Progress, s.outgoing.Checkpoint, Report{}
}

// Progress sends the progress of the delivery that the worker actor has, and ignores that of any other. If it is
// too early to send, Progress returns the time after which the caller must call again with the latest value.
func (c *Consumer) Progress(now time.Duration, session, binding, sequence uint64, p Report) (wait time.Duration) {
	r := c.running
	if r == nil || r.announced != 0 || r.session != session || r.binding != binding || r.delivery.Sequence != sequence {
		return 0
	}
	if r.progress.set(p); !r.progress.unsent || r.stale { // that of a stale job is sent if a producer adopts it
		return 0
	}
	if wait = c.progressWait(now); wait == 0 {
		r.progress.send(now, c.binding)
		c.ack()
	}
	return wait
}

// repeatProgress lets the next control message carry the running job's progress again, unless it is too early.
// The caller sends that message at once.
func (c *Consumer) repeatProgress(now time.Duration) {
	if c.holds() && c.running.progress.latest != (Report{}) && c.progressWait(now) == 0 {
		c.running.progress.send(now, c.binding)
	}
}

// progressWait returns the time until the progress of the running job may be sent.
func (c *Consumer) progressWait(now time.Duration) time.Duration {
	if c.results.inTransit() { // control messages are postponed
		return ProgressInterval
	}
	return max(c.running.progress.wait(now, c.binding), c.running.began+ProgressInterval-now)
}

package core

import (
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// A time-out is counted at the worker, from the moment that the worker actor gets the job. So it needs
// no producer, and it goes on across restarts and lost bindings. The worker actor is given the deadline
// and stops the job itself. Its slot stays taken until it answers.

// Deadline returns when the job that the worker actor has times out, if it has a time-out.
func (c *Consumer) Deadline() (at time.Duration, ok bool) {
	r := c.running
	if r == nil || r.delivery.Timeout == 0 {
		return 0, false
	}
	return r.began + r.delivery.Timeout, true
}

func (r *running) timedOut(now time.Duration) bool {
	return r.delivery.Timeout > 0 && now-r.began >= r.delivery.Timeout
}

const timeoutReason = "timed out after "

func (x *Exception) timedOut() bool { return strings.HasPrefix(x.Reason, timeoutReason) }

// explainTimeout replaces the reason of a rejection with "timed out after …" if the attempt has exceeded its time-out.
// Any other outcome was the handler's choice, and is unchanged. If the reason begins with "timed out; ", the text after
// that prefix is kept.
func (r *running) explainTimeout(now time.Duration, x *Exception) {
	if x != nil && x.Kind == Rejected && r.timedOut(now) {
		remark, remarked := strings.CutPrefix(x.Reason, "timed out; ")
		x.Reason, x.Unanswered = timeoutReason+job.Duration(r.delivery.Timeout).String(), x.Broken
		if remarked {
			x.Reason += "; " + remark
		}
	}
}

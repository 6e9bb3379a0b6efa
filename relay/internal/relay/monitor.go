package relay

import (
	"log/slog"
	"time"

	"github.com/workpull/operator/internal/httpapi"
)

// reminder is the time after which a lasting condition is logged again.
const reminder = time.Minute

// monitor logs what happens to a relay, without repeating itself.
type monitor struct {
	logger *slog.Logger

	healthy bool   // the source has worked since the last failure
	logged  string // the last failure that was logged
	failure string // the last failure

	failureLog, fullLog, warningLog throttle
}

// throttle allows one line in the log for each reminder.
type throttle struct{ last time.Time }

func (t *throttle) allow() bool {
	if time.Since(t.last) < reminder {
		return false
	}
	t.last = time.Now()
	return true
}

func (m *monitor) working() {
	if !m.healthy {
		m.logger.Info("the relay is working")
	}
	m.healthy, m.failureLog = true, throttle{}
}

// failed logs the first failure at once, and another one when it comes twice in a row. Some errors have a new port or
// request id each time.
func (m *monitor) failed(err error) {
	if text := err.Error(); m.failureLog.allow() || text == m.failure && text != m.logged {
		m.logger.Error("cannot relay messages; they stay in their source, and the relay keeps trying", "error", err)
		m.logged = text
	}
	m.healthy, m.failure = false, err.Error()
}

func (m *monitor) full(reason string) {
	if m.fullLog.allow() {
		m.logger.Info("messages wait in their source until the producer has room", "reason", reason)
	}
}

func (m *monitor) accepted(answer *httpapi.Outcome) {
	switch {
	case answer.Changed():
		m.logger.Warn("a message creates no job, because its id belongs to a job with another body", "id", answer.ID)
	case len(answer.Warnings) > 0 && m.warningLog.allow():
		m.logger.Warn("the producer has warnings about a message", "id", answer.ID, "warnings", answer.Warnings)
	}
}

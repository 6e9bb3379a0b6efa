package relay

import (
	"log/slog"
	"sync"
	"time"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/mask"
	"github.com/workpull/operator/internal/relaystatus"
)

const (
	// reminder is the time after which a lasting condition is logged again.
	reminder = time.Minute
	// patience is how long a relay waits for an answer before it reports a failure. It keeps waiting after that.
	patience = 15 * time.Second
)

// monitor logs what happens to a relay, without repeating itself, and makes its report. It is safe for concurrent use.
type monitor struct {
	logger  *slog.Logger
	backlog backlog

	mu        sync.Mutex
	condition condition
	counts    Counts
	totals    relaystatus.Totals
	late      error       // the failure if the answer for which the relay waits is late; nil if it waits for none
	overdue   *time.Timer // reports late

	failureLog, fullLog, warningLog, countLog, repeatLog, messageLog throttle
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

func (m *monitor) report() relaystatus.Report {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := relaystatus.Report{Waiting: capped(m.counts.Waiting), SetAside: capped(m.counts.SetAside), Relayed: m.totals.Created + m.totals.Repeated, Totals: new(m.totals)}
	r.State, r.Message = m.condition.state()
	return r
}

func capped(count *int64) *int64 {
	if count == nil {
		return nil
	}
	return new(min(*count, relaystatus.MaxCount))
}

func (m *monitor) healthy() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.condition.healthy()
}

// interrupt replaces the present wait with one whose failure is late, until resume is called.
func (m *monitor) interrupt(late error) (resume func()) {
	m.mu.Lock()
	previous := m.late
	m.mu.Unlock()
	m.await(late)
	return func() { m.await(previous) }
}

// await begins a wait for an answer, and ends the previous wait. If it lasts too long, late is reported as a failure.
// With nil, the relay waits for nothing.
func (m *monitor) await(late error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.overdue != nil {
		m.overdue.Stop()
	}
	m.late, m.overdue = late, nil
	if late == nil {
		return
	}
	var timer *time.Timer
	timer = time.AfterFunc(patience, func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if m.overdue == timer && !m.condition.failing { // a failure that has ended an attempt says more
			m.fail(late)
		}
	})
	m.overdue = timer
}

func (m *monitor) working() {
	m.await(nil)
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.condition.healthy() {
		m.logger.Info("the relay is working")
	}
	m.condition.working()
	m.failureLog = throttle{}
}

func (m *monitor) failed(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fail(err)
}

// fail logs a failure if it changes the report, and otherwise as a reminder.
func (m *monitor) fail(err error) {
	before := m.condition.cause
	m.condition.failed(mask.Text(err.Error())) // a broker's error can quote the request
	if m.failureLog.allow() || m.condition.cause != before {
		m.logger.Error("cannot relay messages; they stay in their source, and the relay keeps trying", "error", m.condition.last)
	}
}

func (m *monitor) full(reason string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.condition.full(reason)
	if m.fullLog.allow() {
		m.logger.Info("messages wait in their source until the producer has room", "reason", reason)
	}
}

func (m *monitor) created() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.totals.Created++
}

func (m *monitor) refused() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.totals.Refused++
}

func (m *monitor) repeated(id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.totals.Repeated++; m.repeatLog.allow() {
		m.logger.Info("a message repeats an earlier job, and is removed", "id", id, "repeated", m.totals.Repeated)
	}
}

func (m *monitor) warned(answer *httpapi.Outcome) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(answer.Warnings) > 0 && m.warningLog.allow() {
		m.logger.Warn("the producer has warnings about a message", "id", answer.ID, "warnings", answer.Warnings)
	}
}

// warn logs the relay's own warnings about a message.
func (m *monitor) warn(about *Message) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(about.Warnings) > 0 && m.messageLog.allow() {
		m.logger.Warn("the relay has warnings about a message", "id", about.ID, "warnings", about.Warnings)
	}
}

// counted logs an error only while the relay works. Otherwise the log has the cause already.
func (m *monitor) counted(counts Counts, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.counts = counts; err != nil && m.condition.healthy() && m.countLog.allow() {
		m.logger.Warn("cannot count the messages in the source", "error", err)
	}
}

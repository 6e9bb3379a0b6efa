package workpull

import (
	"context"
	"sync"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// SetProgress reports how far the job has come. While this attempt runs, [Lookup] and [List] show the latest report,
// as [job.Progress.Clean] returns it, and [Inspect] shows its start. It reaches the producer after about a second, and no queue stores it.
//
// Any goroutine may call SetProgress, as often as it likes: the call only replaces a value in memory. It has no effect
// after the Delivery was answered. The error is that of [job.Progress.Validate], and the report is then ignored.
func (m *Delivery) SetProgress(p job.Progress) error {
	err := p.Validate()
	if err == nil && m.progress != nil {
		m.progress.put(m.outcome, p)
	}
	return err
}

// snapshotText is how many characters of a report's text a Snapshot has. A snapshot describes all workers at once,
// and the programs that read it as a producer's status limit its size.
const snapshotText = 64

// shortened returns the progress as a Snapshot has it.
func shortened(p *job.Progress) *job.Progress {
	if p == nil {
		return nil
	}
	characters := 0
	for i := range p.Text {
		if characters++; characters > snapshotText {
			return &job.Progress{Fraction: p.Fraction, Text: p.Text[:i] + "…"}
		}
	}
	return p
}

// progressDue tells a consumer controller to empty its progressBuffer.
type progressDue struct{ internal }

// progressBuffer passes progress from a handler's goroutines to the consumer controller. It holds at most one
// report, which is the latest of the current delivery. Its timer runs only while it holds one.
type progressBuffer struct {
	mu       sync.Mutex
	delivery outcome // the current one
	latest   job.Progress
	full     bool
	timer    *time.Timer
}

// start sets the function that is called when the buffer should be emptied.
func (b *progressBuffer) start(due func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.clear()
	b.delivery, b.timer = outcome{}, time.AfterFunc(time.Hour, due)
	b.timer.Stop()
}

// expect empties the buffer, and admits the reports of one delivery. The zero value admits none.
func (b *progressBuffer) expect(delivery outcome) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if delivery != b.delivery { // a restarted worker actor gets the same one again
		b.clear()
		b.delivery = delivery
	}
}

func (b *progressBuffer) put(delivery outcome, p job.Progress) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if delivery != b.delivery {
		return
	}
	if b.latest = p; !b.full {
		b.full = true
		b.timer.Reset(core.ProgressInterval)
	}
}

// emptyInto gives the report to a controller's core. It keeps the report if the core cannot send it yet.
func (b *progressBuffer) emptyInto(c *core.Consumer, now time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.full {
		return
	}
	if wait := c.Progress(now, b.delivery.session, b.delivery.binding, b.delivery.sequence, b.latest.Clean()); wait > 0 {
		b.timer.Reset(wait)
		return
	}
	b.clear()
}

// clear discards the report. The caller holds mu.
func (b *progressBuffer) clear() {
	if b.full {
		b.latest, b.full = job.Progress{}, false
		b.timer.Stop()
	}
}

func (c *consumerController) startProgress() {
	self := c.self
	c.progress.start(func() { _ = self.Tell(context.Background(), self, &progressDue{}) })
}

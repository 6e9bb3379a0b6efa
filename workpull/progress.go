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

// progressBuffer passes progress and checkpoints from a handler's goroutines to the consumer controller. It holds at most one
// report, which is the latest of the current delivery. Its timer runs only while it holds one.
type progressBuffer struct {
	mu       sync.Mutex
	delivery outcome // the current one
	latest   job.Progress
	reported bool // latest is set
	full     bool // it has something to send
	// checkpoint stays until the next delivery, for the answer. move is the answer to a save.
	checkpoint string
	move       bool
	timer      *time.Timer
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
		b.delivery, b.checkpoint, b.move = delivery, "", false
	}
}

func (b *progressBuffer) put(delivery outcome, p job.Progress) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if delivery != b.delivery {
		return
	}
	b.latest, b.reported = p, true
	b.fill()
}

// save keeps a checkpoint, and reports whether its job should move.
func (b *progressBuffer) save(delivery outcome, checkpoint string) (move bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if delivery != b.delivery {
		return false
	}
	b.checkpoint = checkpoint
	b.fill()
	return b.move
}

// fill starts the timer. The caller holds mu.
func (b *progressBuffer) fill() {
	if !b.full {
		b.full = true
		b.timer.Reset(core.ProgressInterval)
	}
}

func (b *progressBuffer) setMove(move bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.move = move
}

func (b *progressBuffer) checkpointOf(delivery outcome) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if delivery != b.delivery {
		return ""
	}
	return b.checkpoint
}

// emptyInto gives the report to a controller's core. It keeps the report if the core cannot send it yet.
func (b *progressBuffer) emptyInto(c *core.Consumer, now time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.full {
		return
	}
	report := core.Report{Checkpoint: b.checkpoint}
	if b.reported {
		report.Progress = new(b.latest.Clean())
	}
	if wait := c.Progress(now, b.delivery.session, b.delivery.binding, b.delivery.sequence, report); wait > 0 {
		b.timer.Reset(wait)
		return
	}
	b.clear()
}

// clear discards the report. The caller holds mu.
func (b *progressBuffer) clear() {
	if b.full {
		b.latest, b.reported, b.full = job.Progress{}, false, false
		b.timer.Stop()
	}
}

func (c *consumerController) startProgress() {
	self := c.self
	c.progress.start(func() { _ = self.Tell(context.Background(), self, &progressDue{}) })
}

package worker

import (
	"context"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/attempt"
	"github.com/workpull/operator/workpull"
)

// SetProgress reports how far the job of a handler's context has come, as a fraction from 0 to 1 and a text, which
// may be empty. Clients see the latest report while the attempt runs, about a second later. The text is cut to one line
// of 1 KiB: see [job.Progress.Clean]. A report with another fraction, such as 50 or NaN, is ignored and logged as a warning.
//
// SetProgress only replaces a value in memory, so a loop may call it in each round. It is safe for concurrent use.
// A call has no effect after the handler has returned, or with another context.
func SetProgress(ctx context.Context, fraction float64, text string) {
	if c, ok := attempt.Of(ctx); ok {
		c.SetProgress(job.Progress{Fraction: fraction, Text: text})
	}
}

// progressReporter passes a handler's progress to its delivery, and logs an invalid report.
type progressReporter struct {
	process  *process
	delivery *workpull.Delivery
}

// Report implements [attempt.Reporter].
func (r *progressReporter) Report(p job.Progress) {
	p.Text = r.process.secrets.Text(p.Text[:min(len(p.Text), 2*job.MaxProgressBytes)])
	if err := r.delivery.SetProgress(p); err != nil && r.process.progressWarned.due(r.process.clock.Now()) {
		r.process.logger.Warn(attempt.InvalidProgress, "id", r.delivery.MessageID(), "error", err)
	}
}

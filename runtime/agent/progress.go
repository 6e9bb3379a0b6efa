package agent

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode"

	"golang.org/x/time/rate"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
)

// Every kind of handler writes a report of progress in the same way: a fraction, and after a space an optional text.

const (
	// progressHeader names a report in an informational response. With a colon, it begins one in a command's stderr.
	progressHeader = "Workpull-Progress"
	// checkpointHeader gives a job its checkpoint. With a colon, it begins a line of stderr that saves one.
	checkpointHeader = "Workpull-Checkpoint"
	// maxReportBytes is how much of a report is read. It is well above what is kept.
	maxReportBytes = 2 * job.MaxCheckpointBytes
	wantedReport   = "a fraction from 0 to 1, such as 0.4, 2/5 or 40%, and after a space an optional text"
)

// parseProgress takes quotients and percentages too, because a shell computes only with whole numbers.
func parseProgress(report string) (job.Progress, error) {
	fraction, text := strings.TrimSpace(report), ""
	if end := strings.IndexFunc(fraction, unicode.IsSpace); end >= 0 {
		fraction, text = fraction[:end], strings.TrimSpace(fraction[end:])
	}
	done, total, isQuotient := strings.Cut(fraction, "/")
	if percent, ok := strings.CutSuffix(fraction, "%"); ok {
		done, total = percent, "100"
	} else if !isQuotient {
		total = "1"
	}
	numerator, badDone := strconv.ParseFloat(done, 64)
	denominator, badTotal := strconv.ParseFloat(total, 64)
	p := job.Progress{Fraction: numerator / denominator, Text: text}
	if badDone != nil || badTotal != nil || p.Validate() != nil {
		return job.Progress{}, fmt.Errorf("the report begins with %.40q", fraction)
	}
	return p, nil
}

// readProgress returns the report in the body of a request.
func readProgress(r *http.Request) (job.Progress, *problem) {
	if _, p := queryOf(r); p != nil {
		return job.Progress{}, p
	}
	report, err := readStart(r.Body, maxReportBytes)
	if err != nil {
		return job.Progress{}, brokenBody(err)
	}
	progress, err := parseProgress(string(report))
	if err != nil {
		return job.Progress{}, &problem{http.StatusBadRequest, err.Error(), wantedReport}
	}
	return progress, nil
}

// report gives something to the job of a context. Its error is worker.ErrMoved or nil.
type report func(context.Context) error

// readReport reads the progress, the lines of a log or the checkpoint in a request.
func readReport(r *http.Request, kind string) (report, *problem) {
	switch kind {
	case "log":
		lines, p := readLog(r)
		return func(ctx context.Context) error { _, err := io.WriteString(worker.Log(ctx), lines); return err }, p // the log takes everything
	case "checkpoint":
		value, p := readCheckpoint(r)
		return func(ctx context.Context) error { return worker.Save(ctx, value) }, p
	}
	progress, p := readProgress(r)
	return func(ctx context.Context) error { worker.SetProgress(ctx, progress.Fraction, progress.Text); return nil }, p
}

func readCheckpoint(r *http.Request) (json.RawMessage, *problem) {
	if _, p := queryOf(r); p != nil {
		return nil, p
	}
	value, err := readStart(r.Body, job.MaxCheckpointBytes+1)
	if err != nil {
		return nil, brokenBody(err)
	}
	if _, err := job.CompactCheckpoint(value); err != nil {
		wrong, wanted, _ := strings.Cut(err.Error(), "; wanted ")
		return nil, &problem{http.StatusBadRequest, wrong, wanted}
	}
	return value, nil
}

// readStart returns the first bytes of a request's body. It reads the whole body, because a client may not
// read the response before it has sent all.
func readStart(body io.Reader, limit int64) ([]byte, error) {
	start, err := io.ReadAll(io.LimitReader(body, limit))
	if err == nil {
		_, err = io.Copy(io.Discard, body)
	}
	return start, err
}

// oneWayReports takes the reports to which the agent cannot answer. It logs an invalid one, at most once a minute.
type oneWayReports struct {
	logger   *slog.Logger
	warnings rate.Sometimes
}

func newOneWayReports(logger *slog.Logger) *oneWayReports {
	return &oneWayReports{logger: logger, warnings: rate.Sometimes{Interval: time.Minute}}
}

// take sets the progress of the job whose context is ctx.
func (r *oneWayReports) take(ctx context.Context, id, report string) {
	p, err := parseProgress(report)
	if err != nil {
		r.warnings.Do(func() {
			r.logger.Warn("the handler's report of progress is ignored", "id", id, "error", err.Error()+"; wanted "+wantedReport)
		})
		return
	}
	worker.SetProgress(ctx, p.Fraction, p.Text)
}

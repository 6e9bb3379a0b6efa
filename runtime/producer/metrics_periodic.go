package producer

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// labeledEntries bounds the periodic entries that have series of their own.
const labeledEntries = 200

// periodicMetrics are the metrics of the periodic entries. docs/reference/metrics.md is generated from the names and
// help texts.
type periodicMetrics struct{ entries, failing, failingFor, retrying, lastSuccess, next, skipped scraped }

func newPeriodicMetrics() *periodicMetrics {
	return &periodicMetrics{
		entries: gauge("workpull_periodic_entries", "Periodic entries. At most 200 have series with the label `name`: first those that fail, then those of the manifest."),
		failing: gauge("workpull_periodic_entries_failing", "Periodic entries whose runs have failed, expired or been skipped since their last success."),
		failingFor: gauge("workpull_periodic_failing_seconds",
			"Time since a run of the entry first failed, expired or was skipped after its last success. 0 if none has.", "name", "lane"),
		retrying:    gauge("workpull_periodic_retrying", "1 while only one run of the entry has failed since its last success, and is still being retried, and otherwise 0.", "name", "lane"),
		lastSuccess: gauge("workpull_periodic_last_success_timestamp_seconds", "When a run of the entry was last confirmed, in seconds since 1970. Absent before the first.", "name", "lane"),
		next:        gauge("workpull_periodic_next_timestamp_seconds", "When the entry is next due, in seconds since 1970.", "name", "lane"),
		skipped:     counter("workpull_periodic_skipped_total", "Runs of the entry that the next one replaced before they started.", "name", "lane"),
	}
}

func (m *periodicMetrics) describe(to chan<- *prometheus.Desc) {
	for _, s := range []scraped{m.entries, m.failing, m.failingFor, m.retrying, m.lastSuccess, m.next, m.skipped} {
		to <- s.desc
	}
}

func (m *periodicMetrics) collect(ctx context.Context, to chan<- prometheus.Metric, endpoint *jobs.Endpoint, s *workpull.Snapshot) {
	to <- m.entries.sample(float64(s.Periodic))
	to <- m.failing.sample(float64(s.FailingPeriodic))
	if s.Periodic == 0 {
		return
	}
	for _, e := range notableEntries(ctx, endpoint) {
		failingFor := 0.0
		if !e.FailingSince.IsZero() {
			failingFor = time.Since(e.FailingSince).Seconds()
		}
		to <- m.failingFor.sample(failingFor, e.Name, e.Lane)
		to <- m.skipped.sample(float64(e.Skipped), e.Name, e.Lane)
		to <- m.next.sample(float64(e.Next.Unix()), e.Name, e.Lane)
		retrying := 0.0
		if retriesFirstFailure(&e) {
			retrying = 1
		}
		to <- m.retrying.sample(retrying, e.Name, e.Lane)
		if !e.LastSuccess.IsZero() {
			to <- m.lastSuccess.sample(float64(e.LastSuccess.Unix()), e.Name, e.Lane)
		}
	}
}

// retriesFirstFailure reports whether an entry's failures began with its only unfinished run. That run may still succeed,
// however long its backoff and its next attempt take.
func retriesFirstFailure(e *job.Periodic) bool {
	last := e.LastOutcome
	due, err := time.Parse(time.RFC3339Nano, strings.TrimPrefix(last.ID, e.Name+"@"))
	return err == nil && last.Outcome == job.RunFailed && last.ID == e.Running+e.Waiting && !e.FailingSince.Before(due)
}

// notableEntries returns the entries that get series: those that have failed longest, then those of the manifest.
func notableEntries(ctx context.Context, endpoint *jobs.Endpoint) (notable []job.Periodic) {
	now := time.Now()
	rank := func(e *job.Periodic) time.Duration {
		switch {
		case !e.FailingSince.IsZero():
			return min(-1, e.FailingSince.Sub(now))
		case e.Manifest:
			return 0
		}
		return 1
	}
	for filter := (job.Filter{}); ; {
		page, err := endpoint.ListPeriodic(ctx, filter)
		notable = append(notable, page.Entries...)
		slices.SortStableFunc(notable, func(a, b job.Periodic) int { return cmp.Compare(rank(&a), rank(&b)) })
		if notable, filter.After = notable[:min(len(notable), labeledEntries)], page.Next; err != nil || page.Next == "" {
			return notable
		}
	}
}

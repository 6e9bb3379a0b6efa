package producer

import (
	"context"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// labeledKinds bounds the kinds of clients' entries that have series of their own, apart from one more for each lane.
const labeledKinds = 200

// periodicMetrics are the metrics of the periodic entries. docs/reference/metrics.md is generated from the names and
// help texts.
type periodicMetrics struct{ entries, failing, failingFor, retrying, lastSuccess, next, skipped scraped }

func newPeriodicMetrics() *periodicMetrics {
	return &periodicMetrics{
		entries: gauge("workpull_periodic_entries",
			"Periodic entries. The label `name` shows only those of the manifest. The entries of clients share the name `(clients) KIND`, and beyond 200 kinds `(clients)`."),
		failing: gauge("workpull_periodic_entries_failing", "Periodic entries whose runs have failed, expired or been skipped since their last success."),
		failingFor: gauge("workpull_periodic_failing_seconds",
			"Time since a run of the entry first failed, expired or was skipped after its last success. 0 if none has. Of the entries of clients, the worst one counts.", "name", "lane"),
		retrying:    gauge("workpull_periodic_retrying", "1 while only one run of the entry has failed since its last success, and is still being retried, and otherwise 0.", "name", "lane"),
		lastSuccess: gauge("workpull_periodic_last_success_timestamp_seconds", "When a run of the manifest's entry was last confirmed, in seconds since 1970. Absent before the first.", "name", "lane"),
		next:        gauge("workpull_periodic_next_timestamp_seconds", "When the manifest's entry is next due, in seconds since 1970.", "name", "lane"),
		skipped:     counter("workpull_periodic_skipped_total", "Runs of the manifest's entry that the next one replaced before they started.", "name", "lane"),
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
	worst := entryFailures{}
	for filter := (job.Filter{}); ; {
		page, err := endpoint.ListPeriodic(ctx, filter)
		for i := range page.Entries {
			e := &page.Entries[i]
			if !e.Manifest {
				worst.add(e)
				continue
			}
			m.collectFailure(to, entrySeries{e.Name, e.Lane}, failureOf(e))
			to <- m.skipped.sample(float64(e.Skipped), e.Name, e.Lane)
			if !e.Next.IsZero() {
				to <- m.next.sample(float64(e.Next.Unix()), e.Name, e.Lane)
			}
			if !e.LastSuccess.IsZero() {
				to <- m.lastSuccess.sample(float64(e.LastSuccess.Unix()), e.Name, e.Lane)
			}
		}
		if filter.After = page.Next; err != nil || page.Next == "" {
			break
		}
	}
	for series, failure := range worst {
		m.collectFailure(to, series, failure)
	}
}

func (m *periodicMetrics) collectFailure(to chan<- prometheus.Metric, s entrySeries, f entryFailure) {
	failingFor, retrying := 0.0, 0.0
	if !f.since.IsZero() {
		failingFor = time.Since(f.since).Seconds()
	}
	if f.retrying {
		retrying = 1
	}
	to <- m.failingFor.sample(failingFor, s.name, s.lane)
	to <- m.retrying.sample(retrying, s.name, s.lane)
}

type entrySeries struct{ name, lane string }

// entryFailure is zero for an entry that does not fail.
type entryFailure struct {
	since    time.Time
	retrying bool
}

func failureOf(e *job.Periodic) entryFailure {
	return entryFailure{e.FailingSince, retriesFirstFailure(e)}
}

// worseThan puts a run that may still succeed last, because it silences the alert.
func (f entryFailure) worseThan(other entryFailure) bool {
	switch {
	case f.since.IsZero() || other.since.IsZero():
		return other.since.IsZero()
	case f.retrying != other.retrying:
		return other.retrying
	}
	return f.since.Before(other.since)
}

// entryFailures has the worst failure among the clients' entries of each kind and lane. Their names may hold a customer's
// id, and the metrics need no credentials.
type entryFailures map[entrySeries]entryFailure

func (all entryFailures) add(e *job.Periodic) {
	const clients = "(clients)"
	series := entrySeries{strings.TrimSpace(clients + " " + strings.ToValidUTF8(e.Kind, "")), e.Lane}
	if _, known := all[series]; !known && len(all) >= labeledKinds {
		series.name = clients
	}
	if failure := failureOf(e); failure.worseThan(all[series]) {
		all[series] = failure
	}
}

// retriesFirstFailure reports whether an entry's failures began with its only unfinished run. That run may still succeed,
// however long its backoff and its next attempt take.
func retriesFirstFailure(e *job.Periodic) bool {
	last := e.LastOutcome
	due, err := time.Parse(time.RFC3339Nano, strings.TrimPrefix(last.ID, e.Name+"@"))
	return err == nil && last.Outcome == job.RunFailed && last.ID == e.Running+e.Waiting && !e.FailingSince.Before(due)
}

package producer

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/runtime/internal/queueurl"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

// verifyTimeout bounds one verification of the database.
const verifyTimeout = 4 * time.Second

// database has the producer's PostgreSQL state that outlives a reopened queue. Its watermark remembers the acknowledged
// writes, so the producer notices when the database has lost some.
type database struct {
	url, flow string
	login     *postgres.Login // nil unless a file has the URL
	owner     postgres.Owner  // nil outside of Kubernetes
	watermark *postgres.Watermark
	endpoint  *jobs.Endpoint

	verifications atomic.Uint64 // counts the ended verifications, so that tests can wait for one
}

// newDatabase registers the metrics of lost writes. It returns nil unless the queue is in PostgreSQL. The function
// forget is called with the number of lost jobs whenever a load of the queue contradicts the producer's memory.
func newDatabase(s *Settings, endpoint *jobs.Endpoint, forget func(lost int), registry prometheus.Registerer, logger *slog.Logger) *database {
	gaps := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "workpull_queue_gaps_total", Help: "Times that PostgreSQL lacked writes that it had acknowledged, as after a restore or the promotion of an asynchronous standby.",
	})
	lost := prometheus.NewCounter(prometheus.CounterOpts{
		Name: "workpull_queue_lost_jobs_total", Help: "Accepted jobs that were missing in those gaps.",
	})
	registry.MustRegister(gaps, lost)
	if s.Queue != podenv.QueuePostgres {
		return nil
	}
	d := &database{url: s.QueueURL, flow: s.flow(), endpoint: endpoint}
	pgurl.WarnIfUnverified(s.QueueURL, logger)
	d.login = queueurl.Login(s.QueueURL, s.QueueURLFile, logger)
	d.watermark = postgres.NewWatermark(func(gap *postgres.Gap) {
		if gap == nil {
			forget(0)
			return
		}
		forget(int(gap.Jobs))
		gaps.Inc()
		lost.Add(float64(gap.Jobs))
		since := "unknown"
		if !gap.Since.IsZero() {
			since = gap.Since.UTC().Format(time.RFC3339)
		}
		logger.Error("the database went back in time, and the queue was loaded again; repeat the submissions and cancellations since the given time",
			"lostJobs", gap.Jobs, "lostCommits", gap.Commits, "since", since)
	})
	return d
}

// open returns a queue. It connects to nothing yet.
func (d *database) open() *postgres.Queue {
	return postgres.New(d.url, d.flow, postgres.WithWatermark(d.watermark), postgres.WithLogin(d.login), postgres.WithOwner(d.owner),
		postgres.WithLoadBudget(0)) // the controller fetches what it needs
}

// verify reports whether the database has all acknowledged writes. It makes the controller reload if the database
// has lost some, has another writer or has mixed two queues. Other errors are left to the next write.
func (d *database) verify(ctx context.Context) bool {
	defer d.verifications.Add(1)
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	pid := d.endpoint.PID()
	if pid == nil {
		return false
	}
	epoch, err := d.watermark.Verify(ctx)
	if errors.Is(err, postgres.ErrWentBack) || errors.Is(err, postgres.ErrSharedNumber) || errors.Is(err, workpull.ErrQueueFenced) {
		_ = workpull.Reload(ctx, pid, epoch) // after a failure, the next verification tries again
	}
	return err == nil
}

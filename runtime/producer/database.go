package producer

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/internal/queueurl"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

const (
	// verifyInterval is how often the active producer compares its memory with its database, so that it reports
	// a gap without a request. verifyTimeout bounds one comparison.
	verifyInterval = 5 * time.Second
	verifyTimeout  = 4 * time.Second

	// unverified is why a request is not answered from memory, in the words for clients.
	unverified = "the producer cannot confirm that its database has all that it stored there"
)

// database is what a producer knows of PostgreSQL across the queues that it opens. It keeps the producer's memory
// from outliving writes that the database has lost. With another queue it is nil, and only open needs a value.
type database struct {
	url, flow string
	login     *postgres.Login // nil without a file
	watermark *postgres.Watermark
	source    *source

	turn   chan struct{} // holds a token over one comparison
	last   atomic.Pointer[comparison]
	forgot atomic.Pointer[time.Time] // when the memory was last discarded
}

// comparison is a look at whether the database has all writes that it has acknowledged.
type comparison struct {
	began time.Time
	equal bool
}

func newDatabase(s *Settings, i *intake, source *source, registry prometheus.Registerer) *database {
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
	d := &database{url: s.QueueURL, flow: s.flow(), source: source, turn: make(chan struct{}, 1)}
	d.last.Store(&comparison{})
	d.forgot.Store(&time.Time{})
	d.login = queueurl.Login(s.QueueURL, s.QueueURLFile, i.logger)
	d.watermark = postgres.NewWatermark(func(gap *postgres.Gap) {
		i.history.Forget()
		d.forgot.Store(new(time.Now()))
		if gap == nil {
			return
		}
		gaps.Inc()
		lost.Add(float64(gap.Jobs))
		i.lostJobs.Add(uint64(gap.Jobs))
		since := "unknown"
		if !gap.Since.IsZero() {
			since = gap.Since.UTC().Format(time.RFC3339)
		}
		i.logger.Error("the database went back in time, and the queue was loaded again; repeat the submissions and cancellations since the given time",
			"lostJobs", gap.Jobs, "lostCommits", gap.Commits, "since", since)
	})
	return d
}

// open returns a queue. It connects to nothing yet.
func (d *database) open() *postgres.Queue {
	return postgres.New(d.url, d.flow, postgres.WithWatermark(d.watermark), postgres.WithLogin(d.login),
		postgres.WithLoadBudget(0)) // the controller fetches what it needs
}

// verified reports whether the database has all that a request can have read from memory since it began.
func (d *database) verified(ctx context.Context, began time.Time) bool {
	return d == nil || d.compareSince(ctx, began) && !d.reloadedSince(began)
}

// reloadedSince reports whether the producer has discarded its memory of the flow since a time.
func (d *database) reloadedSince(began time.Time) bool {
	return d != nil && !d.forgot.Load().Before(began)
}

// watch compares at each interval until ctx ends.
func (d *database) watch(ctx context.Context) {
	for d != nil && pause(ctx, verifyInterval) == nil {
		d.compareSince(ctx, time.Now())
	}
}

// compareSince returns the result of a comparison that began after a time. One comparison serves all requests and
// lines of a batch that arrived before it.
func (d *database) compareSince(ctx context.Context, since time.Time) bool {
	if last := d.last.Load(); last.began.After(since) {
		return last.equal
	}
	select {
	case d.turn <- struct{}{}:
		defer func() { <-d.turn }()
	case <-ctx.Done():
		return false
	}
	if !d.last.Load().began.After(since) {
		next := &comparison{began: time.Now()}
		next.equal = d.compare(context.WithoutCancel(ctx)) // others wait for it too
		d.last.Store(next)
	}
	return d.last.Load().equal
}

// compare asks the database. It makes the controller reload if the database has lost writes or has another writer.
// Other errors are left to the next write.
func (d *database) compare(ctx context.Context) (equal bool) {
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	pid, _, _ := d.source.parts()
	if pid == nil {
		return false
	}
	epoch, err := d.watermark.Verify(ctx)
	if errors.Is(err, postgres.ErrWentBack) || errors.Is(err, workpull.ErrQueueFenced) {
		_ = workpull.Reload(ctx, pid, epoch) // the next comparison repeats it
	}
	return err == nil
}

package main

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

const (
	// whyInterval is the time before the first explanation of a wait, and between two.
	whyInterval = time.Second
	// staleActivity is how long the progress line describes a job that the command has not read again.
	staleActivity = 5 * time.Second
	// usualStart is how long the start of a worker needs no note.
	usualStart = 10 * time.Second
	// The pause between two readings of the status and the pools doubles up to mostReadPause.
	mostReadPause = 8 * time.Second
	// After mostShown notes, a wait prints one in latePause. It remembers mostCauses of them.
	latePause, mostCauses = time.Minute, 100
	// failureWidth bounds a reason in a note, in characters.
	failureWidth = 300
)

// explainer tells the user why a command waits. Each new failure or obstacle gets a note, and the progress line
// says what a job does. It asks for no job: the command passes it those that it has read anyway. Its own
// requests run beside the command, so they delay nothing.
type explainer struct {
	*connection
	producer site.Producer // it makes one try, and is silent
	wake     chan struct{}
	began    time.Time

	mu   sync.Mutex // also keeps output from following the end of the wait
	seen *job.Info  // the most telling job since the last explanation
	full bool       // the backlog has had no room since then

	status    *producer.Status // nil unless it could be read
	noWorker  note             // empty while a worker takes jobs, or is starting as usual
	readAt    time.Time
	readPause time.Duration

	causes []string // of the latest notes
	noteAt time.Time
}

// note is a text for the user. Notes with the same cause are printed once.
type note struct{ cause, text string }

// explainWaits explains the waits of a command for room in the backlog, and for the jobs that it passes to
// pending. Call it before the Producer is used concurrently.
func (c *connection) explainWaits(ctx context.Context, p *site.Producer) (pending func(job.Info), stop func()) {
	e := &explainer{connection: c, producer: *p, wake: make(chan struct{}, 1), began: time.Now(), readPause: whyInterval}
	e.producer.Patience, e.producer.Waiting = 0, nil
	waiting := p.Waiting
	p.Waiting = func(cause error) {
		if waiting(cause); httpapi.Refused(cause, http.StatusTooManyRequests) {
			e.see(nil)
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	go e.run(ctx)
	return func(j job.Info) { e.see(&j) }, func() {
		e.mu.Lock()
		defer e.mu.Unlock()
		cancel()
		c.activity("", "")
	}
}

// see takes a job that has not ended, or nil for a full backlog.
func (e *explainer) see(j *job.Info) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if j == nil {
		e.full = true
	} else if e.seen == nil || j.ID == e.seen.ID || tellsMore(j, e.seen) {
		e.seen = j
	}
	select {
	case e.wake <- struct{}{}:
	default:
	}
}

// tellsMore prefers the latest failure, then progress, and then a job that is due.
func tellsMore(j, than *job.Info) bool {
	if a, b := j.LastFailure(), than.LastFailure(); !a.Equal(b) {
		return a.After(b)
	}
	return j.Progress != nil && than.Progress == nil || j.State != job.Scheduled && than.State == job.Scheduled
}

func (e *explainer) run(ctx context.Context) {
	for sleep.For(ctx, whyInterval) == nil {
		select {
		case <-ctx.Done():
		case <-e.wake:
			e.explain(ctx)
		case <-time.After(staleActivity):
			e.activity("", "")
		}
	}
}

func (e *explainer) explain(ctx context.Context) {
	e.mu.Lock()
	j, full := e.seen, e.full
	e.seen, e.full = nil, false
	e.mu.Unlock()
	needsWorker := full || j != nil && j.State == job.Waiting && !slices.Contains([]job.Detail{job.Buffered, job.AwaitsTag, job.KeyRunning, job.NoRoom}, j.Detail)
	fresh := (needsWorker || e.readAt.IsZero()) && e.read(ctx, j)

	var notes []note
	if j != nil {
		notes = append(notes, e.failure(j), e.obstacle(j))
	}
	if fresh && needsWorker {
		notes = append(notes, e.noWorker)
	}
	if fresh && full {
		for _, text := range append(display.Troubles(e.status), site.Holds(e.status)...) {
			notes = append(notes, note{withoutNumbers(text), text})
		}
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if ctx.Err() != nil {
		return
	}
	for _, n := range notes {
		e.tell(n)
	}
	if j != nil {
		e.activity(e.describe(j), fmt.Sprint(j.State, j.Detail, j.Attempt, j.Progress))
	}
}

// read reads the status, and the pools if no worker takes jobs of the job's lane. The job may be nil. It reports
// whether that was due and has worked.
func (e *explainer) read(ctx context.Context, j *job.Info) bool {
	if time.Since(e.readAt) < e.readPause {
		return false
	}
	e.readAt, e.readPause = time.Now(), min(2*e.readPause, mostReadPause)
	status, err := e.producer.Status(ctx)
	if err != nil { // the command itself reports a producer that is unavailable
		return false
	}
	e.status, e.noWorker = status, note{}
	var lane *job.LaneStatus
	if j != nil {
		lane = site.Lane(status, j.Lane)
	}
	stopped := lane != nil && (lane.Paused || lane.NoPool) // the job's detail says so
	if workers := workersOf(status, lane); !stopped && !slices.ContainsFunc(workers, takesJobs) {
		e.noWorker = e.whyNoWorker(ctx, lane, len(workers))
	}
	return true
}

func takesJobs(w producer.WorkerStatus) bool {
	return !w.Draining && !w.Suspended && !w.Retired && !w.Paused
}

func (e *explainer) whyNoWorker(ctx context.Context, lane *job.LaneStatus, slots int) note {
	subject := e.producer.Name
	if lane != nil {
		subject += " for the lane " + lane.Name
	}
	text := "No worker is connected to " + subject + "."
	if slots > 0 {
		text = "No worker of " + subject + " takes jobs. They are stopping or failing, or their handler is unavailable."
	}
	pools, err := e.poolsOf(ctx, &e.producer, lane)
	switch {
	case err != nil: // the user has only the URL, or may not list pools
	case len(pools) == 0:
		text += " " + noPools(&e.producer)
	case slots == 0 && time.Since(e.began) < usualStart && slices.ContainsFunc(pools, startsAsUsual):
		return note{}
	}
	for _, pool := range pools[:min(len(pools), mostShown)] {
		text += "\n" + describePool(pool)
	}
	return note{withoutNumbers(text), text}
}

// startsAsUsual reports whether nothing keeps a pool from its first worker. One with autoscaling may not have seen the job yet.
func startsAsUsual(p site.Pool) bool {
	return !p.Suspended && p.Failed == 0 && len(p.Problems) == 0 && (p.Desired > 0 || p.Decision != "" && p.LimitedBy == "")
}

func (e *explainer) failure(j *job.Info) note {
	failure, failed := jobtext.LastFailure(j)
	if !failed {
		return note{}
	}
	like := job.Info{ID: j.ID, State: job.Dead, Reason: failure.Reason}
	return note{like.Pattern(), fmt.Sprintf("Attempt %d of %s failed: %s\nSee its attempts: %s",
		failure.Attempt, display.Cell(j.ID, idWidth), display.Brief(failure.Reason, failureWidth), e.jobCommand("explain", &e.producer, j.ID))}
}

// obstacle names the time or the limit that holds a job back.
func (e *explainer) obstacle(j *job.Info) note {
	if j.State != job.Scheduled && j.Detail != job.Snoozed && jobtext.WhyWaiting(j.Detail) == "" {
		return note{}
	}
	text := fmt.Sprintf("%s %s. %s", display.Cell(j.ID, idWidth), display.Activity(j, site.JobSettings(e.status, j)), site.Limit(e.status, j))
	return note{fmt.Sprint(j.State, " ", j.Detail), strings.TrimSpace(text)}
}

// describe says what a job does, for the progress line.
func (e *explainer) describe(j *job.Info) string {
	if j.Progress != nil {
		return "is at " + display.Progress(j.Progress, reasonWidth)
	}
	return display.Activity(j, site.JobSettings(e.status, j))
}

// tell prints a note, unless its cause is known or the wait has printed many.
func (e *explainer) tell(n note) {
	if n.text == "" || slices.Contains(e.causes, n.cause) || len(e.causes) >= mostShown && time.Since(e.noteAt) < latePause {
		return
	}
	e.causes, e.noteAt = append(e.causes[max(0, len(e.causes)+1-mostCauses):], n.cause), time.Now()
	e.note("%s", n.text)
}

// withoutNumbers returns what stays of a text while its counts and times change.
func withoutNumbers(text string) string {
	return (&job.Info{State: job.Dead, Reason: text}).Pattern()
}

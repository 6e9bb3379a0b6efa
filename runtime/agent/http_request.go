package agent

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/worker"
)

const (
	// crashPause is how long a slot waits after a run without a response. A dying process may close its
	// connections before its port, and the slot's next job would spend an attempt in the listen queue.
	crashPause = 250 * time.Millisecond
	// unavailablePause is the shortest time for which an unavailable server gets no jobs, unless it names a time.
	unavailablePause = time.Second
)

// poster sends jobs to the handler. It does not use http.Transport, which may drop a response that
// arrives before the whole body of the request is written, and cannot close one side of a connection.
type poster struct {
	server   *server
	settings *settings
	clock    clock.WithDelayedExecution
	kept     keptConnections
	offered  atomic.Bool  // the latest response has offered its connection
	pausing  atomic.Int32 // slots in their crashPause
	logger   *slog.Logger
	reports  *oneWayReports
	progress *progressServer // nil if handlers get no URL for progress

	keepingStart, closingStart string // the lines that a job begins with, if its connection may be kept and if not

	probation probation
	bodyDelay time.Duration

	resendWarnings, holdWarning rate.Sometimes
}

func newPoster(to *server, s *settings, c clock.WithDelayedExecution) *poster {
	p := &poster{
		server: to, settings: s, clock: c, kept: keptConnections{clock: c}, logger: slog.New(slog.DiscardHandler),
		bodyDelay: bodyDelay, resendWarnings: rate.Sometimes{Interval: time.Minute}, holdWarning: rate.Sometimes{First: 1},
	}
	p.reports = newOneWayReports(p.logger)
	p.keepingStart, p.closingStart = p.requestStart(http.MethodPost, s.Path, true), p.requestStart(http.MethodPost, s.Path, false)
	return p
}

// requestStart returns the request line, and the headers that do not depend on a job.
func (p *poster) requestStart(method, path string, keepAlive bool) string {
	header := http.Header{"Host": {p.host()}, "User-Agent": {"workpull"}}
	maps.Copy(header, p.settings.Headers)
	if !keepAlive {
		header.Set("Connection", "close")
	}
	start := bytes.NewBufferString(method + " " + path + " HTTP/1.1\r\n")
	_ = header.Write(start) // a buffer takes everything
	return start.String()
}

func (p *poster) host() string {
	return cmp.Or(http.Header(p.settings.Headers).Get("Host"), "localhost:"+strconv.Itoa(p.server.port))
}

// post is a worker.Handler. It returns when the server has answered or closed the connection, even if
// ctx ends before: see send.
func (p *poster) post(ctx context.Context, job *worker.Job) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if p.server.claim.made() && !p.server.isServe() {
		return unavailable(errors.New("the program has imported the package workpull and may use serve, so the server on its PORT gets no jobs"))
	}
	if c := p.kept.take(job.ID); c != nil {
		if answered, err := p.send(ctx, c, job); answered {
			return err
		} else if ctx.Err() != nil || !p.settings.KeepAlive { // a server that has offered the connection does not close it as idle
			return p.unanswered(ctx, err)
		}
		return p.postAgain(ctx, job)
	}
	ahead := p.server.waiting.Load()
	c, err := p.connect(ctx)
	if err != nil {
		return unavailable(err) // also after the job's time-out, because it has not run
	}
	answered, err := p.send(ctx, c, job)
	if answered {
		return err
	}
	if ahead != nil && ahead.serverEnded() {
		return unavailable(errors.New("the handler ended before it accepted the job's connection"))
	}
	return p.unanswered(ctx, err)
}

// connect returns a new connection to a server that is ready.
func (p *poster) connect(ctx context.Context) (*connection, error) {
	socket, err := p.dialReady(ctx)
	if err != nil {
		return nil, err
	}
	return newConnection(socket), nil
}

// unavailable is the outcome of a job that the server has not run.
func unavailable(cause error) error {
	return fmt.Errorf("%w; %w", cause, worker.Unavailable(unavailablePause))
}

// postAgain sends a job that got no answer on a kept connection. The server has either closed that
// connection as idle, or crashed. A new connection shows which.
func (p *poster) postAgain(ctx context.Context, job *worker.Job) error {
	p.resendWarnings.Do(func() {
		p.logger.Warn("a job got no response on a kept connection, and is sent again; if this repeats, turn spec.worker.handler.http.keepAlive off", "id", job.ID)
	})
	answered := false
	c, err := p.connect(ctx)
	if err == nil {
		answered, err = p.send(ctx, c, job)
	}
	if err != nil {
		// A job that crashes the server and is then snoozed would otherwise never spend an attempt.
		p.kept.exclude(job.ID)
	}
	if !answered {
		return p.unanswered(ctx, err)
	}
	if p.pausing.Load() > 0 {
		// This job may have caused the crash that others are about to report. They are charged if they seem to be alone.
		p.pause(ctx, 2*crashPause)
	}
	return err
}

// exchange runs a job on c, and then keeps or closes c. It returns the header of the answer and the outcome, or nil and
// why there was no answer. It outlasts ctx, and calls tell when that ends or the server offers its connection.
func (p *poster) exchange(ctx context.Context, c *connection, job *worker.Job, tell func()) (answer http.Header, err error) {
	keep := p.settings.KeepAlive || p.offered.Load()
	p.writeHeader(ctx, &c.request, job, keep)
	if p.progress != nil {
		defer p.progress.end(p.progress.begin(ctx, &c.request))
	}
	c.request.WriteString("\r\n")
	onProbation, early := p.onProbation(), false
	if onProbation {
		early = p.writeOnProbation(ctx, c, job.Body)
	} else {
		c.write(job.Body)
	}
	stop := context.AfterFunc(ctx, tell)
	reusable := false
	defer func() {
		if stop() && reusable {
			p.kept.put(c)
		} else {
			c.close()
		}
	}()
	informed := func(response *http.Response) {
		if offersConnection(response) {
			p.offered.Store(true)
			tell()
		}
		for _, part := range response.Header[logHeader] { // the handler has printed it
			text, _ := url.PathUnescape(part)
			_, _ = io.WriteString(worker.Log(ctx), text)
		}
		if reports := response.Header[progressHeader]; len(reports) > 0 {
			p.reports.take(ctx, job.ID, reports[len(reports)-1])
		}
	}
	response, err := c.responses.next(informed) //nolint:bodyclose // closing the body would read all of it; the connection is closed instead
	if err != nil {
		return nil, err
	}
	p.server.failedToStart.Store(false) // a later start has worked
	if err := p.checkSender(response); err != nil {
		return response.Header, err
	}
	offered := offersConnection(response)
	p.offered.Store(offered)
	if p.settings.KeepAlive && c.wasKept() && refusesConnection(response) {
		return nil, nil
	}
	if !succeeded(response) {
		response.Body = c.awaitReason(response.Body)
	}
	err = p.outcomeOf(ctx, job, response)
	hasLength := response.ContentLength >= 0 || len(response.TransferEncoding) > 0
	// With ConfirmOnClose the check still runs, so that the next job spends no attempt on a server that is exiting.
	if err == nil && !hasLength && p.server.hasEnded(context.WithoutCancel(ctx)) && !p.settings.ConfirmOnClose {
		err = worker.Unanswered(fmt.Errorf("%d, but the server ended with the response, which may have broken off; if it exits after a "+
			"job on purpose, send Content-Length, or set spec.worker.handler.http.confirmOnClose: true", response.StatusCode))
	}
	if onProbation && err == nil && !p.probation.trusts(early && !offered) {
		return response.Header, p.holdConfirmation(ctx, early && len(job.Body) > 0)
	}
	// Only a body that confirms is read to its end.
	reusable = keep && (p.settings.KeepAlive || offered) && err == nil && !response.Close && !c.writing.Load()
	return response.Header, err
}

// writeHeader begins a request. It leaves out the empty line that ends the header.
func (p *poster) writeHeader(ctx context.Context, to *bytes.Buffer, job *worker.Job, keep bool) {
	to.Reset()
	if keep {
		to.WriteString(p.keepingStart)
	} else {
		to.WriteString(p.closingStart)
	}
	header := headerOf(ctx, job, worker.DeliveryOf(ctx))
	if at, ok := ctx.Deadline(); ok {
		header["Workpull-Timeout-At"] = []string{strconv.FormatInt(at.UnixMilli(), 10)}
	}
	for name := range p.settings.Headers {
		delete(header, name)
	}
	_ = header.Write(to) // a buffer takes everything
	to.WriteString("Content-Length: " + strconv.Itoa(len(job.Body)) + "\r\n")
}

// offersConnection reports whether a server states that it closes an idle connection only when it ends, and that it stops
// a job whose connection closes. serve does so.
// Proxies do not pass this header on, so it is about the server at the other end of the connection.
func offersConnection(response *http.Response) bool {
	return response.Header.Get("Keep-Alive") == "workpull"
}

// refusesConnection reports whether a response may be about the past of a kept connection, and not about
// the job. Servers send 408 when they close an idle one. The others come from a server that has left the
// previous job's body unread, and takes it for the start of this request.
func refusesConnection(response *http.Response) bool {
	switch response.StatusCode {
	case http.StatusRequestTimeout, http.StatusBadRequest, http.StatusRequestURITooLong, http.StatusNotImplemented:
		return response.Close
	}
	return false
}

// unanswered waits for crashPause, and returns the outcome of a job without a response.
func (p *poster) unanswered(ctx context.Context, cause error) error {
	p.pausing.Add(1)
	defer p.pausing.Add(-1)
	p.pause(ctx, crashPause)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case p.server.failedToStart.Load():
		return unavailable(errors.New("the handler opened its port, and ended before it accepted a connection: see its log"))
	}
	// The error may quote a whole line of the response.
	return worker.Unanswered(fmt.Errorf("the handler sent no HTTP response (it may have crashed or run out of memory, have a full listen queue, or expect TLS): %.200s", cause.Error()))
}

func (p *poster) pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-p.clock.After(d):
	}
}

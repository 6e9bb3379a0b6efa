package producer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
)

const (
	// maxBatchLines bounds the lines of a batch that are not blank. It must not exceed maxFinished,
	// or the memory queue would run the first jobs of a repeated batch again.
	maxBatchLines = 10_000
	maxBatchBytes = 64 << 20
	// maxBatches bounds the batches in progress, and so their memory.
	maxBatches = 8
	// A batch may have pipelineLines lines waiting to be stored, and more while the backlog has room. It submits
	// no further line while they have pipelineBytes.
	pipelineLines = 256
	pipelineBytes = 4 << 20
	// batchLookups is how long a batch waits in total for the queue to return bodies, and to
	// look up the ids that find no room. A slow queue must not use up the time for the upload.
	batchLookups = 5 * time.Second
)

// batches is what the batches of an intake share. The time limits are fields, so that tests can set them.
type batches struct {
	slots    chan struct{} // has a token for each batch in progress
	combined chan struct{} // the same for combined batches
	queued   atomic.Int64  // batches that wait for a slot
	sharing  atomic.Int64  // batches in progress that have had a line with a group, or have waited for room
	lines    *prometheus.CounterVec

	// slotWait bounds the wait for a slot.
	slotWait time.Duration
	// upload bounds the time for the whole body, and silence the wait for its next byte.
	upload, silence time.Duration
	// A batch waits for room in a full backlog for at most lineRoom a line, and batchRoom in total.
	lineRoom, batchRoom time.Duration
}

func newBatches(lines *prometheus.CounterVec) *batches {
	return &batches{
		slots: make(chan struct{}, maxBatches), combined: make(chan struct{}, maxCombined), lines: lines, slotWait: 5 * time.Second,
		upload: 5 * time.Minute, silence: readTimeout, lineRoom: 2 * time.Second, batchRoom: 20 * time.Second,
	}
}

// submitBatch takes one job a line. It answers when all lines are decided, because most clients
// do not read while they send, and because the status code depends on every line.
func (i *intake) submitBatch(w http.ResponseWriter, r *http.Request) {
	options, refused := optionsOf(r.Header)
	if refused = cmp.Or(refused, i.checkBatch(r)); refused != nil {
		refused.write(w)
		return
	}
	combined, slots := isCombined(r), i.batches.slots
	if combined {
		slots, refused = i.batches.combined, i.takeCombinedSlot(r)
	} else if !i.takeSlot() {
		refused = cmp.Or(i.checkAccepting(), unavailable(fmt.Sprintf("the producer is at its limit of %d batches at a time", maxBatches), tryLater))
	}
	if refused != nil {
		refused.write(w)
		return
	}
	defer func() { <-slots }()
	connection := http.NewResponseController(w)
	_ = connection.SetWriteDeadline(time.Time{}) // it fails where the client is gone
	// The lines that have arrived are submitted even if the connection breaks.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), i.batches.upload+i.acceptWithin)
	defer cancel()
	b := &batch{
		intake: i, request: r, options: options, answers: newBatchAnswers(i.batches.lines), lookups: batchLookups, held: heldKinds{},
		children: i.fromHandler(r), combined: combined, doneWaiting: combined,
	}
	if parent := r.Header["Traceparent"]; parent != nil {
		b.trace = http.Header{"Traceparent": parent, "Tracestate": r.Header["Tracestate"]}
	}
	defer func() {
		if b.sharing {
			i.batches.sharing.Add(-1)
		}
	}()
	lines := newLineReader(i.batchBody(w, r), r.ContentLength, i.maxBytes.Load(), func(bytes int64) (reservation, error) {
		ctx, cancel := context.WithTimeout(i.connections.accepting, i.batches.upload)
		defer cancel()
		return i.uploads.lines.reserve(ctx, bytes)
	})
	defer lines.room.release()
	began := time.Now()
	refused = b.submitAll(ctx, lines)
	if b.answers.totals.Accepted > 0 && i.database.reloadedSince(began) {
		refused = unavailable("the batch's jobs may not be stored: the database went back in time or had another writer meanwhile", "the whole batch again")
	}
	_ = connection.SetWriteDeadline(time.Now().Add(writeTimeout))
	if refused != nil {
		refused.write(w)
		return
	}
	if combined {
		offerCombining(w)
	}
	b.answers.write(w)
}

// takeSlot reports whether a batch may begin. While groups or a full backlog hold slots, batches wait in the order
// of their arrival, so that a client who sends without a pause cannot keep all slots.
func (i *intake) takeSlot() bool {
	select {
	case i.batches.slots <- struct{}{}:
		return true
	default:
	}
	if i.batches.sharing.Load() == 0 {
		return false
	}
	i.batches.queued.Add(1)
	defer i.batches.queued.Add(-1)
	i.inbox.gate.Wake()
	select {
	case i.batches.slots <- struct{}{}:
		return true
	case <-time.After(i.batches.slotWait):
	case <-i.connections.accepting.Done():
	}
	return false
}

// checkBatch refuses a batch by its headers.
func (i *intake) checkBatch(r *http.Request) *reply {
	for name := range r.Header {
		if name == IDHeader || strings.HasPrefix(name, FieldPrefix) {
			return badInput(fmt.Sprintf("a batch cannot have the header %s", name), `the fields "id" and "header" in each line`)
		}
	}
	switch {
	case r.URL.Query().Has("id"):
		return badInput("a batch cannot have the query parameter id", `the field "id" in each line`)
	case strings.HasPrefix(strings.ToLower(r.Header.Get("Content-Type")), "multipart/"):
		return refusal(http.StatusUnsupportedMediaType, "the batch is a multipart form, as curl -F sends it", "the file itself as the body: curl --data-binary @FILE")
	case r.ContentLength > maxBatchBytes:
		return batchTooLarge()
	case r.ContentLength == 0:
		return emptyBatch()
	}
	if refused := checkEncoding(r.Header); refused != nil {
		return refused
	}
	return i.checkAccepting()
}

func batchTooLarge() *reply {
	return refusal(http.StatusRequestEntityTooLarge, "the batch is too large", fmt.Sprintf("at most %d bytes (64 MiB) in one request: split the file", maxBatchBytes))
}

func emptyBatch() *reply { return badInput("the batch is empty", wantedLine) }

// batch is one request to POST /v1/batch.
type batch struct {
	intake   *intake
	request  *http.Request
	options  job.Options // of the request, for lines without their own
	trace    http.Header // of the request, for all lines; nil if it has none
	answers  *batchAnswers
	children bool // a handler has sent it
	combined bool // see isCombined

	warnedOfNames bool

	pipeline    []*batchLine  // the lines whose answers are not noted yet, in order
	bytes       int           // of their texts
	waited      time.Duration // for room in the backlog
	lookups     time.Duration // what is left of batchLookups
	held        heldKinds
	sharing     bool // it counts in batches.sharing
	doneWaiting bool // it waits for no more room, so the held kinds stay refused
	// halt is the answer for all further new jobs, once a line got 503. So the lines do not
	// wait for a stalled queue one after the other, and no job that is read later overtakes the refused one.
	// Lines that are in the pipeline already may still be accepted.
	halt *reply
}

// batchLine is a line that has either its reply or a ticket.
type batchLine struct {
	number  int
	arrived time.Time
	id      string // "" if it names no valid id
	body    []byte
	bytes   int        // of its text, if it has a job
	posted  submission // as it is posted, each time
	reply   *reply
	ticket  *ticket
	notes   warnings // of its header names
}

// submitAll submits the lines and notes their answers. It returns a refusal instead if the
// body has no line that could be a job.
func (b *batch) submitAll(ctx context.Context, lines *lineReader) *reply {
	hasObject := false
	for count := 0; ; count++ {
		line, err := lines.next()
		if err == nil && count == 0 {
			if refused := checkFormat(line.text); refused != nil {
				return refused
			}
		}
		if err == nil && count < b.maxLines() {
			hasObject = hasObject || bytes.HasPrefix(line.text, []byte("{"))
			b.add(ctx, line)
			continue
		}
		b.drain(ctx)
		allInvalid := b.answers.invalid == count
		switch ended := errors.Is(err, io.EOF); {
		case ended && count == 0:
			return emptyBatch()
		case count == 0:
			return b.whyUnread(err)
		case !ended:
			b.answers.addUnread(line.number, b.whyUnread(err))
		}
		if allInvalid && (count > clientLines || !hasObject && count > shownLines+1) {
			b.answers.shorten(count)
		}
		return nil
	}
}

func (b *batch) maxLines() int {
	if b.combined {
		return joboption.CombinedLines
	}
	return maxBatchLines
}

// whyUnread explains why the rest of the body is not read. Without an error, it has too many lines.
func (b *batch) whyUnread(err error) *reply {
	var beyond *http.MaxBytesError
	switch limits := b.intake.batches; {
	case err == nil:
		return refusal(http.StatusRequestEntityTooLarge, "the batch has too many lines",
			fmt.Sprintf("at most %d lines in one request: split -l %[1]d FILE", b.maxLines()))
	case errors.As(err, &beyond):
		return batchTooLarge()
	default:
		return b.intake.brokenUpload(err, fmt.Sprintf("a complete request within %s, with no pause of %s", limits.upload, limits.silence))
	}
}

// add submits a line. It waits for earlier lines only while the pipeline is full.
func (b *batch) add(ctx context.Context, text inputLine) {
	line := &batchLine{number: text.number, arrived: text.arrived}
	var posted posting
	if line.id, posted, line.reply = b.read(ctx, text); line.reply == nil {
		line.body, line.bytes = posted.payload.GetBody(), len(text.text)
		line.notes = b.checkHeaders(posted.payload)
		b.post(ctx, line, posted)
	}
	if line.reply != nil {
		b.haltAfter(line.reply)
	}
	b.pipeline = append(b.pipeline, line)
	b.bytes += line.bytes
	for len(b.pipeline) > 0 && (b.pipelineFull() || b.pipeline[0].decided()) {
		b.answerFirst(ctx)
	}
}

// checkHeaders returns warnings for only one line of a batch, because its lines usually have the same names.
// Each line of a combined batch gets those of a single job.
func (b *batch) checkHeaders(payload *jobpb.Job) (notes warnings) {
	if b.warnedOfNames {
		return nil
	}
	for name := range payload.GetHeader() {
		notes.checkHeaderName(name)
	}
	if b.combined {
		notes.checkType([]string{payload.GetContentType()})
	}
	slices.Sort(notes)
	b.warnedOfNames = len(notes) > 0 && !b.combined
	return notes
}

// pipelineFull reports whether the batch has to wait for its oldest line.
func (b *batch) pipelineFull() bool {
	lines := len(b.pipeline)
	return b.bytes >= pipelineBytes || lines >= pipelineLines && lines >= b.longestPipeline()
}

// longestPipeline returns how many lines may wait. Beyond pipelineLines, they only serve to fill the commits.
func (b *batch) longestPipeline() int {
	if b.sharing { // other groups would wait behind them, or they would be posted again for each job that leaves the backlog
		return pipelineLines
	}
	return min(credits, int(b.intake.maxPending.Load())/(2*maxBatches)) // single jobs keep half of maxPending
}

func (l *batchLine) decided() bool { return l.reply != nil || isClosed(l.ticket.settled) }

// read returns the job of a line, or its answer. It checks in the order of POST /v1/jobs.
func (b *batch) read(ctx context.Context, text inputLine) (string, posting, *reply) {
	post, refused := parseLine(text, b.options)
	if refused != nil {
		return post.id, posting{}, refused
	}
	early := b.intake.screen(post.id)
	header := b.trace
	if post.header != nil {
		header = post.header
		maps.Copy(header, b.trace)
	}
	payload, refused := jobOf(post.kind, header)
	if maxBytes := b.intake.maxBytes.Load(); refused == nil && int64(len(post.body)) > maxBytes {
		refused = tooLarge(maxBytes)
	}
	switch {
	case refused != nil:
		return post.id, posting{}, b.intake.ifStored(ctx, text.arrived, cmp.Or(early, refused))
	case early != nil:
		return post.id, posting{}, b.intake.compare(ctx, b.intake.ifStored(ctx, text.arrived, early), post.body, post.options)
	}
	payload.Body = post.body
	return post.id, posting{payload, post.options, b.children}, nil
}

// post gives a line to the inbox, or answers it if the batch has halted.
func (b *batch) post(ctx context.Context, line *batchLine, posted posting) {
	line.posted = b.intake.newSubmission(line.id, posted)
	if posted.options.Group != "" && !b.combined {
		b.share()
	}
	switch late := checkDeadline(posted.options); {
	case b.halt != nil:
		line.reply = b.halt
	case late != nil:
		b.answer(ctx, line, func(ctx context.Context) *reply { return b.intake.unlessKnown(ctx, line.id, late) })
	default:
		line.ticket = b.intake.post(ctx, line.posted, b.held)
	}
}

// share lets other batches wait for this one's slot.
func (b *batch) share() {
	if !b.sharing {
		b.sharing = true
		b.intake.batches.sharing.Add(1)
	}
}

// answer sets a line's reply, and compares its body. Both may wait for the queue, within what is left of batchLookups.
func (b *batch) answer(ctx context.Context, line *batchLine, reply func(context.Context) *reply) {
	lookup, cancel := context.WithTimeout(ctx, b.lookups)
	defer cancel()
	began := time.Now()
	line.reply = b.intake.compare(lookup, reply(lookup), line.body, line.posted.options)
	b.lookups -= time.Since(began)
	line.reply = b.intake.ifStored(ctx, line.arrived, line.reply)
}

// waitForRoom posts the lines that found no room again, each time that workers have made some, until
// the first line has its turn. A batch arrives faster than any worker runs, so it would otherwise be
// refused after maxPending lines. If no room comes in time, the batch waits for no later line either.
func (b *batch) waitForRoom(ctx context.Context, first *batchLine) {
	i, began := b.intake, time.Now()
	defer func() { b.waited += time.Since(began) }()
	b.share()
	patience := min(i.batches.lineRoom, i.batches.batchRoom-b.waited)
	if held, err := i.endpoint.inspect(ctx); err == nil && len(held.Workers) == 0 {
		patience = 0
	}
	for first.ticket.noRoom() {
		b.doneWaiting = !b.roomComes(first.posted.kind(), began.Add(patience))
		if b.halt = i.checkAccepting(); b.halt != nil || b.doneWaiting {
			return
		}
		clear(b.held)
		for _, line := range b.pipeline {
			if line.ticket != nil && line.ticket.noRoom() {
				line.ticket = i.post(ctx, line.posted, b.held)
			}
		}
		i.wait(ctx, first.ticket)
	}
}

// roomComes waits until the backlog has room for a kind of job. It does not wait while
// another batch needs a slot, because that batch's jobs may have room.
func (b *batch) roomComes(kind admission.Kind, deadline time.Time) bool {
	for i := b.intake; ; {
		has, changed := i.inbox.gate.HasRoom(kind, b.children)
		if has || i.batches.queued.Load() > 0 {
			return has
		}
		select {
		case <-changed:
			continue
		case <-time.After(time.Until(deadline)):
		case <-b.request.Context().Done():
		case <-i.connections.accepting.Done():
		}
		return false
	}
}

// haltAfter halts the batch if a line got 503. The lines of a combined batch do not depend on each other.
func (b *batch) haltAfter(r *reply) {
	if r.code == http.StatusServiceUnavailable && !b.combined {
		b.halt = unavailable("the job was not submitted, because an earlier line got 503", tryLater)
	}
}

// answerFirst waits for the oldest line of the pipeline, and notes its answer.
func (b *batch) answerFirst(ctx context.Context) {
	line := b.pipeline[0]
	if line.ticket != nil {
		if b.intake.wait(ctx, line.ticket); line.ticket.noRoom() && b.halt == nil && !b.doneWaiting {
			b.waitForRoom(ctx, line)
		}
	}
	switch {
	case line.ticket == nil:
		b.answers.add(line)
	case line.ticket.created() && b.answers.unremarkable(line):
		b.answers.addCreated(line)
	default:
		b.answer(ctx, line, func(ctx context.Context) *reply {
			if line.ticket.noRoom() && b.halt != nil {
				return b.halt
			}
			if line.ticket.noRoom() && b.combined { // the other lines must not wait for a look-up of its id
				return b.intake.outcome(ctx, "", line.ticket)
			}
			return b.intake.outcome(ctx, line.id, line.ticket)
		})
		b.haltAfter(line.reply)
		b.answers.add(line)
	}
	b.bytes -= line.bytes
	b.pipeline[0], b.pipeline = nil, b.pipeline[1:]
}

func (b *batch) drain(ctx context.Context) {
	for len(b.pipeline) > 0 {
		b.answerFirst(ctx)
	}
}

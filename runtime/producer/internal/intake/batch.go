package intake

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

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

const maxBatchBytes = 64 << 20

// batch serves POST /v1/batch, whose body has one job on each line. It answers only when every line has its outcome.
// Most clients do not read while they send, and the status code depends on every line.
func (h *submitHandler) batch(w http.ResponseWriter, r *http.Request) {
	options, refused := optionsOf(r.Header)
	if refused = cmp.Or(refused, h.checkBatch(r)); refused != nil {
		refused.write(w)
		return
	}
	source := r.Header.Get(joboption.SourceHeader)
	if source != "" && !joboption.ValidSource(source) {
		badInput(fmt.Sprintf("the header %s is %.64q", joboption.SourceHeader, source), joboption.WantedSource).write(w)
		return
	}
	if r.ContentLength == 0 { // the sender only asks whether a durable batch would be taken
		w.Header()[joboption.SourceHeader] = r.Header[joboption.SourceHeader]
		w.WriteHeader(http.StatusNoContent)
		return
	}
	b := &batchRequest{
		options: options, combined: isCombined(r), children: h.views.pods.isFromWorker(r), maxBytes: &h.maxBytes,
		views: h.views, answers: newBatchAnswers(h.lines),
	}
	batch, err := h.jobs.BeginBatch(r.Context(), b.combined)
	if err != nil {
		h.views.refusalOf(err).write(w)
		return
	}
	defer batch.End()
	h.backlogs.note(r.Header, time.Now())
	if prefersNoWait(r) {
		batch.NeverWait()
	}
	if b.batch = batch; source != "" {
		b.batch = batch.From(source)
	}
	if parent := r.Header["Traceparent"]; parent != nil {
		b.trace = http.Header{"Traceparent": parent, "Tracestate": r.Header["Tracestate"]}
	}
	connection := http.NewResponseController(w)
	_ = connection.SetWriteDeadline(time.Time{}) // it fails only if the client is gone
	// The lines that have arrived are submitted even if the connection breaks.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), h.timeouts.Upload+h.jobs.Timeouts.Accept)
	defer cancel()
	body := h.server.TimedBody(http.MaxBytesReader(w, r.Body, maxBatchBytes), connection, h.timeouts.Upload, h.timeouts.Silence)
	lines := newLineReader(body, r.ContentLength, h.maxBytes.Load(), h.reserveLine)
	defer lines.reserved.release()
	refused = b.submitAll(ctx, lines, h.whyUnread)
	refused = cmp.Or(h.views.refusalOf(batch.Verify()), refused)
	_ = connection.SetWriteDeadline(time.Now().Add(httpserver.WriteTimeout))
	if refused != nil {
		refused.write(w)
		return
	}
	if b.combined {
		offerCombining(w)
	}
	b.answers.write(w)
}

// checkBatch refuses a batch before its body is read.
func (h *submitHandler) checkBatch(r *http.Request) *reply {
	switch durable := r.Header.Get(joboption.DurableHeader) == "true"; {
	case strings.HasPrefix(strings.ToLower(r.Header.Get("Content-Type")), "multipart/"):
		return refusal(http.StatusUnsupportedMediaType, "the batch is a multipart form, as curl -F sends it", "the file itself as the body: curl --data-binary @FILE")
	case r.ContentLength > maxBatchBytes:
		return batchTooLarge()
	case r.ContentLength == 0 && !durable:
		return emptyBatch()
	case durable && !h.jobs.Durable():
		return refusal(http.StatusPreconditionFailed, "the batch needs a durable queue, and this producer's queue is in memory", "an embedded or PostgreSQL queue in spec.queue")
	}
	if refused := cmp.Or(checkEncoding(r.Header), h.views.refusalOf(h.jobs.Availability.Check())); refused != nil {
		return refused
	}
	if isCombined(r) && (r.ContentLength < 0 || r.ContentLength > joboption.CombinedBytes) {
		return refusal(http.StatusRequestEntityTooLarge, "the combined batch is too large, or has no Content-Length",
			fmt.Sprintf("at most %d bytes, or a batch without the header %s", joboption.CombinedBytes, joboption.CombineHeader))
	}
	return nil
}

// reserveLine waits for the memory of a long line.
func (h *submitHandler) reserveLine(bytes int64) (reservation, error) {
	ctx, cancel := context.WithTimeout(h.jobs.Availability.Context(), h.timeouts.Upload)
	defer cancel()
	return h.uploads.lines.reserve(ctx, bytes)
}

// whyUnread returns the refusal for an error that has ended the reading of a batch.
func (h *submitHandler) whyUnread(err error) *reply {
	if _, beyond := errors.AsType[*http.MaxBytesError](err); beyond {
		return batchTooLarge()
	}
	return h.brokenUpload(err, fmt.Sprintf("a complete request within %s, with no pause of %s", h.timeouts.Upload, h.timeouts.Silence))
}

func batchTooLarge() *reply {
	return refusal(http.StatusRequestEntityTooLarge, "the batch is too large", fmt.Sprintf("at most %d bytes (64 MiB) in one request: split the file", maxBatchBytes))
}

func emptyBatch() *reply { return badInput("the batch is empty", wantedLine) }

// isCombined reports whether a client has collected the single submissions of unrelated senders into this batch.
func isCombined(r *http.Request) bool { return r.Header.Get(joboption.CombineHeader) != "" }

// prefersNoWait reports whether a request has the preference wait=0 of RFC 7240.
func prefersNoWait(r *http.Request) bool {
	for preference := range strings.SplitSeq(strings.Join(r.Header.Values("Prefer"), ","), ",") {
		if strings.EqualFold(strings.TrimSpace(preference), "wait=0") {
			return true
		}
	}
	return false
}

// offerCombining tells a client that it may combine its submissions into batches. A request with warnings gets no
// offer, because a batch would report such warnings only in its totals, and not to each sender.
func offerCombining(w http.ResponseWriter) {
	if _, hasWarnings := w.(*warningWriter); !hasWarnings {
		w.Header().Set(joboption.CombineHeader, "true")
	}
}

// batchRequest turns the lines of one request into jobs, and their outcomes into answers. The answers have the order of
// the lines.
type batchRequest struct {
	options  job.Options // the request's options, for lines without their own
	trace    http.Header // the request's trace context, for all lines; nil if it has none
	combined bool
	children bool // a handler has sent the batch, so its jobs are child jobs
	maxBytes *atomic.Int64
	views    jobViews

	batch         pipeline
	unanswered    []batchLine // one for each job of the batch whose outcome was not taken yet
	answers       *batchAnswers
	warnedOfNames bool
}

// pipeline is a jobs.Batch or a jobs.SourceBatch.
type pipeline interface {
	Add(ctx context.Context, r jobs.Request, size int, read func() (jobs.Job, error)) bool
	AddRefused(err error, tag string)
	Due() bool
	Next(ctx context.Context) jobs.Outcome
}

// batchLine has what the answer to a line needs in addition to the job's outcome.
type batchLine struct {
	number int
	id     string   // "" if the line names no valid id
	notes  warnings // warnings about the line's header names
}

// submitAll submits the lines and records their answers. If the body has no line that could be a job, it returns a
// refusal of the whole batch instead. The function whyUnread turns an error of the reader into a refusal.
func (b *batchRequest) submitAll(ctx context.Context, lines *lineReader, whyUnread func(error) *reply) *reply {
	hasObject, maxLines := false, jobs.MaxBatchJobs
	if b.combined {
		maxLines = joboption.CombinedLines
	}
	for count := 0; ; count++ {
		line, err := lines.next()
		if err == nil && count == 0 {
			if refused := checkFormat(line.text); refused != nil {
				return refused
			}
		}
		if err == nil && count < maxLines {
			hasObject = hasObject || bytes.HasPrefix(line.text, []byte("{"))
			for b.add(ctx, line); b.batch.Due(); {
				b.answerOldest(ctx)
			}
			continue
		}
		for len(b.unanswered) > 0 {
			b.answerOldest(ctx)
		}
		allInvalid := b.answers.invalid == count
		switch ended := errors.Is(err, io.EOF); {
		case ended && count == 0:
			return emptyBatch()
		case count == 0:
			return whyUnread(err)
		case err == nil:
			b.answers.addUnread(line.number, refusal(http.StatusRequestEntityTooLarge, "the batch has too many lines",
				fmt.Sprintf("at most %d lines in one request: split -l %[1]d FILE", maxLines)))
		case !ended:
			b.answers.addUnread(line.number, whyUnread(err))
		}
		if allInvalid && (count > clientLines || !hasObject && count > shownLines+1) {
			b.answers.shorten(count)
		}
		return nil
	}
}

// add passes a line to the service.
func (b *batchRequest) add(ctx context.Context, text inputLine) {
	parsed, refused := parseLine(text, b.options)
	line := batchLine{number: text.number, id: parsed.id}
	var payload *jobpb.Job
	read := func() (jobs.Job, error) {
		payload, refused = b.payloadOf(&parsed)
		return jobs.Job{Payload: payload, Options: parsed.options, Child: b.children}, refused.asError()
	}
	if refused != nil {
		b.batch.AddRefused(refused.asError(), parsed.options.Tag)
	} else if b.batch.Add(ctx, jobs.Request{ID: parsed.id, Arrived: text.arrived}, len(text.text), read) {
		line.notes = b.checkHeaders(payload)
	}
	b.unanswered = append(b.unanswered, line)
}

// payloadOf checks the headers and the size of a line's job, as POST /v1/jobs does.
func (b *batchRequest) payloadOf(line *parsedLine) (*jobpb.Job, *reply) {
	header := b.trace
	if line.header != nil {
		header = line.header
		maps.Copy(header, b.trace)
	}
	payload, refused := payloadFromHeaders(line.contentType, header, line.options)
	if refused != nil {
		return nil, refused
	}
	if maxBytes := b.maxBytes.Load(); int64(len(line.body)) > maxBytes {
		return nil, tooLarge(maxBytes)
	}
	payload.Body = line.body
	return payload, nil
}

// checkHeaders returns the warnings about a line's headers. Only the first such line of a plain batch gets warnings,
// because the lines usually have the same header names. Each line of a combined batch gets the warnings that a single
// job would get.
func (b *batchRequest) checkHeaders(payload *jobpb.Job) (notes warnings) {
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

// answerOldest waits for the outcome of the oldest line without an answer, and notes the answer.
func (b *batchRequest) answerOldest(ctx context.Context) {
	line, outcome := b.unanswered[0], b.batch.Next(ctx)
	b.unanswered = b.unanswered[1:]
	if outcome.Err == nil && outcome.Receipt.Duplicate == nil && b.answers.isPlain(line) && outcome.Receipt.Unserved == "" && outcome.Receipt.UnknownQueue == "" && outcome.Receipt.JoinWarning == "" {
		b.answers.addCreated(line, outcome.Receipt)
		return
	}
	b.answers.add(line, outcome.GeneratedID, b.views.replyTo(outcome.Receipt, outcome.Err))
}

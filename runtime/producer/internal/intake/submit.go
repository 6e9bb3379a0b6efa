package intake

import (
	"cmp"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// Request headers of POST /v1/jobs.
const (
	// IDHeader sets the job's id. The query parameter "id" is an alternative.
	IDHeader = "Workpull-Id"
	// FieldPrefix marks the headers that are passed to the worker. The worker sees
	// their names without the prefix and in lower case.
	FieldPrefix = "Workpull-Header-"
)

// Limits of one request.
const (
	maxIDLength   = jobs.MaxIDLength
	maxFields     = 64
	maxFieldBytes = 16 << 10
	maxTypeBytes  = 256
)

// submitHandler serves the routes that submit jobs. It bounds the size of each body, and the total memory of all
// bodies.
type submitHandler struct {
	jobs     *jobs.Service
	server   *httpserver.Server
	views    jobViews
	backlogs *SourceBacklogs
	timeouts *Timeouts
	uploads  *uploads
	pacing   *pacing
	lines    *prometheus.CounterVec // counts the lines of batches, by status code
	maxBytes atomic.Int64           // the largest allowed body of a job, in bytes
}

// single serves POST /v1/jobs. It answers 202 once the job is accepted. With the parameter wait, it then waits for the
// job's end before it answers.
func (h *submitHandler) single(w http.ResponseWriter, r *http.Request) {
	id, notes, err := jobID(r)
	wait, answered := waitOf(r.URL)
	if err != nil {
		answered = refusal(http.StatusBadRequest, err.Error(), wantedID(err))
	}
	if answered == nil {
		receipt, err := h.submit(w, r, id)
		if answered = h.views.replyTo(receipt, err); err == nil && wait > 0 {
			answered = h.awaitEnd(w, r, receipt, wait)
		}
	}
	if answered.problem == nil && len(notes) == 0 {
		offerCombining(w)
	}
	answered.Warnings = append(answered.Warnings, notes...)
	answered.write(w)
}

// submit passes the job of a request to the service. The body's memory stays reserved until the service returns.
func (h *submitHandler) submit(w http.ResponseWriter, r *http.Request, id string) (jobs.Receipt, error) {
	var reserved reservation
	defer reserved.release()
	return h.jobs.Submit(r.Context(), jobs.Request{ID: id, Arrived: time.Now()}, func() (jobs.Job, error) {
		options, refused := optionsOf(r.Header)
		if refused != nil {
			return jobs.Job{}, refused.asError()
		}
		payload, refused := h.read(w, r, options, &reserved)
		return jobs.Job{Payload: payload, Options: options, Child: h.views.pods.isFromWorker(r)}, refused.asError()
	})
}

// awaitEnd waits for the end of an accepted job, and returns the answer to its submission.
func (h *submitHandler) awaitEnd(w http.ResponseWriter, r *http.Request, receipt jobs.Receipt, wait time.Duration) *reply {
	allowWait(w, wait)
	j, warning, err := h.jobs.AwaitAccepted(r.Context(), receipt, wait)
	answered := h.views.replyTo(receipt, err)
	if err != nil {
		return answered
	}
	answered.job = &j
	if warning != "" {
		answered.Warnings.add("%s", warning)
	} else if j.State == job.Confirmed {
		h.views.addResultPath(&j)
		answered.code, answered.allFields = http.StatusOK, true
	}
	return answered
}

// read reads the job of a request, or refuses it. Unless the body is small, read reserves memory for it. The caller
// must release reserved, even after a refusal.
func (h *submitHandler) read(w http.ResponseWriter, r *http.Request, options job.Options, reserved *reservation) (*jobpb.Job, *reply) {
	if refused := checkEncoding(r.Header); refused != nil {
		return nil, refused
	}
	payload, refused := payloadFromHeaders(r.Header.Get("Content-Type"), r.Header, options)
	if refused != nil {
		return nil, refused
	}
	maxBytes := h.maxBytes.Load()
	if r.ContentLength > maxBytes {
		// A client that waits for "100 Continue" is refused before it sends the body.
		return nil, tooLarge(maxBytes)
	}
	var err error
	payload.Body, err = h.uploads.read(w, r, maxBytes, func(from *memoryQuota, bytes int64) (err error) {
		ctx, release := h.jobs.WithTimeout(r.Context())
		defer release()
		earlier := *reserved
		defer earlier.release()
		*reserved, err = from.reserve(ctx, bytes)
		return err
	})
	var beyond *http.MaxBytesError
	switch {
	case errors.As(err, &beyond):
		return nil, tooLarge(maxBytes)
	case errors.Is(err, os.ErrDeadlineExceeded) && h.server.Context().Err() == nil:
		// The time includes the producer's own waits for memory and for a processor, so the job may be valid.
		return nil, unavailable(fmt.Sprintf("the request was not read within %s, because the client, the network or the producer is slow", httpserver.ReadTimeout))
	case err != nil:
		if errors.Is(err, errBusy) {
			h.pacing.setRetryAfter(w, r, time.Now())
		}
		return nil, h.brokenUpload(err, fmt.Sprintf("a complete request within %s", httpserver.ReadTimeout))
	}
	return payload, nil
}

func checkEncoding(header http.Header) *reply {
	if encoding := header.Get("Content-Encoding"); encoding != "" && !strings.EqualFold(encoding, "identity") {
		return refusal(http.StatusUnsupportedMediaType, fmt.Sprintf("Content-Encoding %q is not supported", encoding), "a body without Content-Encoding")
	}
	return nil
}

// payloadFromHeaders returns a payload with the content type, the worker's headers and the trace context, or refuses
// them. The caller adds the body.
func payloadFromHeaders(contentType string, header http.Header, options job.Options) (*jobpb.Job, *reply) {
	if err := checkMediaType(contentType); err != nil {
		return nil, badInput(fmt.Sprintf("the Content-Type header is invalid: %.100q %s", contentType, err),
			fmt.Sprintf(`a media type of at most %d bytes in UTF-8, such as text/plain or multipart/mixed; boundary="--=_1", or none`, maxTypeBytes))
	}
	fields, err := fieldsOf(header)
	if err != nil {
		return nil, refusal(http.StatusBadRequest, err.Error(), fmt.Sprintf("at most %d %s* headers, each with a unique name and a UTF-8 value, and at most %d bytes in total", maxFields, FieldPrefix, maxFieldBytes))
	}
	if refused := checkFields(fields, options); refused != nil {
		return nil, refused
	}
	parent, state := traceOf(header)
	return &jobpb.Job{ContentType: contentType, Header: fields, TraceParent: parent, TraceState: state, After: options.After, Tag: options.Tag}, nil
}

// checkMediaType returns an error whose text can follow the quoted value in a message.
func checkMediaType(contentType string) error {
	if contentType == "" || contentType == jsonType || contentType == textType {
		return nil
	}
	switch _, _, err := mime.ParseMediaType(contentType); {
	case len(contentType) > maxTypeBytes:
		return fmt.Errorf("has %d bytes", len(contentType))
	case !utf8.ValidString(contentType):
		return errors.New(notUTF8)
	case errors.Is(err, mime.ErrInvalidMediaParameter):
		return errors.New("has a malformed parameter: write name=value, with quotes around a value that has a character such as =, / or a space")
	case err != nil:
		return fmt.Errorf("cannot be parsed: %w", err)
	}
	return nil
}

func tooLarge(maxBytes int64) *reply {
	return refusal(http.StatusRequestEntityTooLarge, "the body is too large", fmt.Sprintf("at most %d bytes, or a higher spec.intake.maxJobBytes in the Producer", maxBytes))
}

// brokenUpload refuses a body that could not be read to its end.
func (h *submitHandler) brokenUpload(err error, wanted string) *reply {
	if errors.Is(err, errBusy) || errors.Is(err, errStalled) {
		return cmp.Or(h.views.refusalOf(h.jobs.Availability.Check()), unavailable(err.Error()))
	}
	if h.server.Context().Err() != nil {
		return unavailable("the upload was interrupted: " + h.jobs.Availability.ReasonOr(jobs.ErrStopping.Error()))
	}
	return refusal(http.StatusBadRequest, "failed to read the request body", wanted)
}

// fieldsOf returns the headers that are passed to the worker.
func fieldsOf(header http.Header) (map[string]string, error) {
	var fields map[string]string
	size := 0
	for name, values := range header {
		field, ok := strings.CutPrefix(name, FieldPrefix)
		if !ok {
			continue
		}
		if field == "" {
			return nil, fmt.Errorf("header %s has no name after the prefix", name)
		}
		if len(values) > 1 {
			return nil, fmt.Errorf("header %s appears %d times", name, len(values))
		}
		if !utf8.ValidString(values[0]) {
			return nil, fmt.Errorf("header %s %s: pass value.encode() in Python, or Buffer.from(value).toString('latin1') in Node.js", name, notUTF8)
		}
		if fields == nil {
			fields = map[string]string{}
		}
		fields[strings.ToLower(field)] = values[0]
		size += len(field) + len(values[0])
	}
	if len(fields) > maxFields || size > maxFieldBytes {
		return nil, fmt.Errorf("the request has %d %s* headers with %d bytes in total", len(fields), FieldPrefix, size)
	}
	return fields, nil
}

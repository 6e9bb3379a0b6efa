package producer

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"mime"
	"net/http"
	"strings"
	"sync/atomic"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/workpull/operator/runtime/internal/jobpb"
	"github.com/workpull/operator/workpull"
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
	maxIDLength   = 256 // in characters, which are Unicode code points
	maxFields     = 64
	maxFieldBytes = 16 << 10
	maxTypeBytes  = 256
)

const (
	// acceptTimeout bounds the wait for the endpoint to store a job.
	acceptTimeout = 10 * time.Second
	// retryAfter is advised to clients whose job was not taken.
	retryAfter = 2 * time.Second
)

// intake serves HTTP.
type intake struct {
	ledger   *ledger
	endpoint endpoint
	maxBytes atomic.Int64
	settings atomic.Pointer[map[string]string] // for clients to see
	producer string
	queue    string // its kind
	window   time.Duration
	watch    *queueWatch
	started  time.Time
	logger   *slog.Logger

	connections *connections
	closed      atomic.Pointer[string]          // why it takes no jobs; nil when it does
	lost        atomic.Pointer[<-chan struct{}] // closed when another pod has the Lease; nil without a Lease
}

// endpoint is the producer endpoint, as far as the intake uses it.
type endpoint interface {
	// wake tells it that a job waits.
	wake(ctx context.Context) error
	// inspect asks its controller, or returns an answer that is at most
	// inspectAge old.
	inspect(ctx context.Context) (workpull.Snapshot, error)
	// explain asks its controller about a job: workpull.ErrUnknownJob where it
	// does not hold it.
	explain(ctx context.Context, id string) (workpull.JobState, error)
	// completed asks its queue about a job that is done.
	completed(ctx context.Context, id string) (workpull.CompletedMessage, bool, error)
	// redrive and drop change a dead job, and return when the queue has stored that. The
	// error is workpull.ErrNoDeadLetter when the job is not dead.
	redrive(ctx context.Context, id string) error
	drop(ctx context.Context, id string) error
	// cancel is workpull.Cancel.
	cancel(ctx context.Context, id string) (running bool, err error)
	// pods maps worker processes to the names of their pods.
	pods() map[string]string
}

// close makes the intake answer 503 to new jobs, with a reason.
func (i *intake) close(reason string) { i.closed.Store(&reason) }

func (i *intake) open() { i.closed.Store(nil) }

func (i *intake) accepting() string {
	if reason := i.closed.Load(); reason != nil {
		return *reason
	}
	if err := i.watch.refuses(); errors.Is(err, workpull.ErrQueueFull) {
		return queueFull
	} else if err != nil { // what it is, is for the log and the probe
		return queueFails
	}
	return accepting
}

const (
	// accepting is what accepting returns when jobs are taken.
	accepting = "yes"
	// queueFails and queueFull are why they are not, in the words for clients.
	queueFails = "the queue is unavailable"
	queueFull  = "the queue is full"
)

// handler routes requests.
func (i *intake) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /v1/jobs", i.submit)
	mux.HandleFunc("/v1/jobs", only("POST"))
	mux.HandleFunc("GET /v1/jobs/{id}", i.job)
	mux.HandleFunc("/v1/jobs/{id}", only("GET"))
	mux.HandleFunc("POST /v1/jobs/{id}/redrive", i.redrive)
	mux.HandleFunc("/v1/jobs/{id}/redrive", only("POST"))
	mux.HandleFunc("POST /v1/jobs/{id}/drop", i.drop)
	mux.HandleFunc("/v1/jobs/{id}/drop", only("POST"))
	mux.HandleFunc("POST /v1/jobs/{id}/cancel", i.cancel)
	mux.HandleFunc("/v1/jobs/{id}/cancel", only("POST"))
	mux.HandleFunc("GET /v1/status", i.status)
	mux.HandleFunc("/v1/status", only("GET"))
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		deny(w, http.StatusNotFound, fmt.Sprintf("path %q not found", r.URL.Path),
			"/v1/jobs, /v1/jobs/{id}, /v1/jobs/{id}/cancel, /v1/jobs/{id}/redrive, /v1/jobs/{id}/drop or /v1/status")
	})
	return mux
}

func only(method string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Allow", method)
		deny(w, http.StatusMethodNotAllowed, "method "+r.Method+" is not allowed", method)
	}
}

// submit takes a job and answers 202 once it is accepted.
func (i *intake) submit(w http.ResponseWriter, r *http.Request) {
	id, err := jobID(r)
	if err != nil {
		deny(w, http.StatusBadRequest, err.Error(), fmt.Sprintf("one id of at most %d printable characters, in the %s header or the id query parameter", maxIDLength, IDHeader))
		return
	}
	switch known, _ := i.ledger.find(id); known.phase {
	case confirmed:
		answer(w, http.StatusOK, Submitted{ID: id, State: Done})
		return
	case dropped:
		i.answerKnown(w, r, id)
		return
	}
	if reason := i.accepting(); reason != accepting {
		denyFor(w, http.StatusServiceUnavailable, retryAfter, "not accepting jobs: "+reason, tryLater)
		return
	}
	job, ok := i.read(w, r)
	if !ok {
		return
	}
	if id == "" {
		id = rand.Text()
	}
	i.hand(w, r, id, job)
}

// hand gives a job to the endpoint and waits for it to be accepted.
func (i *intake) hand(w http.ResponseWriter, r *http.Request, id string, job *jobpb.Job) {
	ctx, cancel := context.WithTimeout(r.Context(), acceptTimeout)
	defer cancel()
	if i.ledger.full() {
		// What is known of the jobs at workers may be old.
		if _, err := i.endpoint.inspect(ctx); err != nil {
			i.logger.Warn("failed to read the dispatch state", "error", err)
		}
	}
	full := i.watch.isFull()
	entry, known, err := i.ledger.submit(id, job)
	if err != nil {
		denyFor(w, http.StatusTooManyRequests, retryAfter, err.Error(), tryLater)
		return
	}
	before := false // the job was accepted before this request came
	if known {
		select {
		case <-entry.settled:
			before = true
		default:
		}
	} else if err := i.endpoint.wake(ctx); err != nil {
		i.logger.Error("failed to notify the dispatcher of a new job", "error", err)
	}
	select {
	case <-entry.settled:
	case <-full:
	case <-ctx.Done():
	case <-i.connections.accepting.Done():
	}
	switch now := i.ledger.leave(entry); {
	case now.phase == dropped, now.phase == accepted && (before || now.resubmitted):
		i.answerKnown(w, r, id)
	case now.phase == accepted:
		answer(w, http.StatusAccepted, Submitted{ID: id, State: Waiting})
	case now.phase == confirmed && (known || now.resubmitted):
		answer(w, http.StatusOK, Submitted{ID: id, State: Done})
	case now.phase == confirmed:
		answer(w, http.StatusAccepted, Submitted{ID: id, State: Done})
	case errors.Is(now.err, workpull.ErrPayloadTooLarge):
		deny(w, http.StatusRequestEntityTooLarge, "the job is too large, including its headers", fmt.Sprintf("at most %d bytes", workpull.MaxPayloadBytes))
	case now.phase == refused && entryRefused(now):
		deny(w, http.StatusBadRequest, now.err.Error(), "a job that can be encoded")
	case i.accepting() == queueFull:
		denyFor(w, http.StatusServiceUnavailable, retryAfter,
			fmt.Sprintf("job %q was not accepted: %s", id, queueFull), postAgain(id))
	case errors.Is(now.err, errAbandoned):
		denyFor(w, http.StatusServiceUnavailable, retryAfter, now.err.Error(), postAgain(id))
	case i.connections.accepting.Err() != nil:
		denyFor(w, http.StatusServiceUnavailable, retryAfter,
			fmt.Sprintf("job %q was not accepted: %s", id, i.accepting()), postAgain(id))
	default:
		denyFor(w, http.StatusServiceUnavailable, retryAfter,
			fmt.Sprintf("job %q was not accepted within %s", id, acceptTimeout), postAgain(id))
	}
}

// tryLater is the advice for a request that failed for a temporary reason.
const tryLater = "a retry later"

// postAgain tells a client what to do about a job that may or may not be accepted later.
func postAgain(id string) string {
	return fmt.Sprintf("a retry later with the header %s: %s, so that the job is not duplicated", IDHeader, id)
}

func entryRefused(v view) bool {
	var invalid *workpull.MessageError
	return errors.As(v.err, &invalid)
}

// read takes the job out of a request; where it cannot it has answered.
func (i *intake) read(w http.ResponseWriter, r *http.Request) (*jobpb.Job, bool) {
	if encoding := r.Header.Get("Content-Encoding"); encoding != "" && !strings.EqualFold(encoding, "identity") {
		deny(w, http.StatusUnsupportedMediaType, fmt.Sprintf("Content-Encoding %q is not supported", encoding), "a body without Content-Encoding")
		return nil, false
	}
	kind := r.Header.Get("Content-Type")
	if _, _, err := mime.ParseMediaType(kind); kind != "" && (err != nil || len(kind) > maxTypeBytes) {
		deny(w, http.StatusBadRequest, "the Content-Type header is invalid", fmt.Sprintf("a media type of at most %d bytes, or none", maxTypeBytes))
		return nil, false
	}
	fields, err := fieldsOf(r.Header)
	if err != nil {
		deny(w, http.StatusBadRequest, err.Error(), fmt.Sprintf("at most %d %s* headers, each with a unique name and a UTF-8 value, and at most %d bytes in total", maxFields, FieldPrefix, maxFieldBytes))
		return nil, false
	}
	var body []byte
	maxBytes := i.maxBytes.Load()
	tooLarge := r.ContentLength > maxBytes
	if !tooLarge { // else a client that waits for "100 Continue" need not send it
		body, err = io.ReadAll(http.MaxBytesReader(w, r.Body, maxBytes))
		var beyond *http.MaxBytesError
		tooLarge = errors.As(err, &beyond)
	}
	switch {
	case tooLarge:
		deny(w, http.StatusRequestEntityTooLarge, "the body is too large", fmt.Sprintf("at most %d bytes", maxBytes))
		return nil, false
	case err != nil && i.connections.receiving.Err() != nil:
		denyFor(w, http.StatusServiceUnavailable, retryAfter, "the upload was interrupted: "+i.accepting(), tryLater)
		return nil, false
	case err != nil:
		deny(w, http.StatusBadRequest, "failed to read the request body", fmt.Sprintf("a complete request within %s", readTimeout))
		return nil, false
	}
	parent, state := traceOf(r.Header)
	return &jobpb.Job{Body: body, ContentType: kind, Header: fields, TraceParent: parent, TraceState: state}, true
}

// jobID is the id that a request names; "" means none.
func jobID(r *http.Request) (string, error) {
	id, ok := "", false
	for _, named := range [][]string{r.Header.Values(IDHeader), r.URL.Query()["id"]} {
		for _, value := range named {
			if ok && value != id {
				return "", errors.New("the request has two different ids")
			}
			id, ok = value, true
		}
	}
	if !ok {
		return "", nil
	}
	return id, checkID(id)
}

func checkID(id string) error {
	switch {
	case strings.TrimSpace(id) == "":
		return errors.New("the id is blank")
	case utf8.RuneCountInString(id) > maxIDLength:
		return fmt.Errorf("the id is too long: %d characters", utf8.RuneCountInString(id))
	case !utf8.ValidString(id) || strings.ContainsFunc(id, func(r rune) bool { return !unicode.IsPrint(r) }):
		return errors.New("the id contains unprintable characters")
	case strings.HasPrefix(id, workpull.ReservedIDPrefix):
		return fmt.Errorf("ids that begin with %q are reserved", workpull.ReservedIDPrefix)
	}
	return nil
}

// fieldsOf are the header fields for the worker.
func fieldsOf(header http.Header) (map[string]string, error) {
	fields := map[string]string{}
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
			return nil, fmt.Errorf("header %s is not UTF-8", name)
		}
		fields[strings.ToLower(field)] = values[0]
		size += len(field) + len(values[0])
	}
	if len(fields) > maxFields || size > maxFieldBytes {
		return nil, fmt.Errorf("the request has %d %s* headers with %d bytes in total", len(fields), FieldPrefix, size)
	}
	return fields, nil
}

package intake

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

const (
	// shownLines is how many lines keep their own answers if every line of a batch is invalid.
	shownLines = 10
	// clientLines is the size up to which a batch of objects keeps all its answers, even if every line is invalid.
	// Workpull's clients send such batches, and need an answer for each job.
	clientLines = 1000
)

// LineAnswer is the answer to one line of a batch.
type LineAnswer struct {
	Line   int `json:"line"`
	Status int `json:"status"`
	// ID shadows Info.ID, so that a refused line, which may have no Info, can show its id too.
	ID string `json:"id,omitempty"`
	// DuplicateOf is the earlier line that was accepted with the same id.
	DuplicateOf int `json:"duplicateOf,omitempty"`
	*job.Info
	*job.Problem
	Remarks
}

// createdAnswer encodes to the same JSON as the LineAnswer of a new job, but is much cheaper to encode.
type createdAnswer struct {
	Line     int       `json:"line"`
	Status   int       `json:"status"`
	ID       string    `json:"id"`
	State    job.State `json:"state"`
	Replaced string    `json:"replaced,omitempty"`
	Kept     string    `json:"kept,omitempty"`
}

// BatchTotals is the last line of the answer to a batch.
type BatchTotals struct {
	Accepted int `json:"accepted"`
	Refused  int `json:"refused"`
	// Duplicates counts the accepted lines that have DuplicateOf.
	Duplicates int `json:"duplicates,omitempty"`
	// UnreadFrom is the first line without an answer of its own.
	UnreadFrom int `json:"unreadFrom,omitempty"`
	// Warnings are those of the request as a whole.
	Warnings warnings `json:"warnings,omitempty"`
}

// batchAnswers collects the response to a batch. It encodes each answer when it is added, and keeps the totals in step
// with the answers.
type batchAnswers struct {
	text    bytes.Buffer
	encoder *json.Encoder
	counted *prometheus.CounterVec

	totals         BatchTotals
	firstLine      map[string]int // the first accepted line of each id
	retryCode      int            // 503 if a line got it, else 429 if a line got that, else 0
	hasGeneratedID bool           // a line without an id may have become a job

	invalid            int // lines that got 400
	cutLine, cutOffset int // the number of the first invalid line beyond shownLines, and the offset of its answer in text
}

func newBatchAnswers(counted *prometheus.CounterVec) *batchAnswers {
	a := &batchAnswers{counted: counted, firstLine: map[string]int{}}
	a.encoder = json.NewEncoder(&a.text)
	a.encoder.SetEscapeHTML(false)
	return a
}

// isPlain reports whether a line gets no warning, and its id is on no earlier line.
func (a *batchAnswers) isPlain(line batchLine) bool {
	var notes warnings
	notes.checkID(line.id)
	return len(notes)+len(line.notes) == 0 && a.firstLine[line.id] == 0
}

// addCreated is a faster add, for a line that passes isPlain and has become a new job.
func (a *batchAnswers) addCreated(line batchLine, receipt jobs.Receipt) {
	if line.id == "" {
		a.hasGeneratedID = true
	} else {
		a.firstLine[receipt.ID] = line.number
	}
	a.totals.Accepted++
	a.counted.WithLabelValues("202").Inc()
	_ = a.encoder.Encode(createdAnswer{line.number, http.StatusAccepted, receipt.ID, receipt.State, receipt.Replaced, receipt.Kept})
}

// add records the answer to a line. The argument generatedID is the GeneratedID of the line's outcome.
func (a *batchAnswers) add(line batchLine, generatedID string, r *reply) {
	entry := LineAnswer{Line: line.number, Status: r.code, ID: line.id, Info: r.job, Problem: r.problem, Remarks: r.Remarks}
	entry.Warnings.checkID(line.id)
	entry.Warnings = slices.Concat(entry.Warnings, line.notes).bounded()
	if r.wantedOfLine != "" {
		entry.Problem = &job.Problem{Error: r.problem.Error, Wanted: r.wantedOfLine}
	}
	if r.job != nil && line.id != "" {
		entry.ID = r.job.ID // the job of a source's line can have a scoped id
	}
	if generatedID != "" {
		entry.ID, a.hasGeneratedID = generatedID, true
	}
	if temporary(r.code) {
		a.retryCode = max(a.retryCode, r.code)
	}
	if r.code == http.StatusBadRequest {
		if a.invalid++; a.invalid == shownLines+1 {
			a.cutLine, a.cutOffset = line.number, a.text.Len()
		}
	}
	if r.problem != nil {
		a.totals.Refused++
	} else {
		a.totals.Accepted++
		if entry.DuplicateOf = a.firstLine[entry.ID]; entry.DuplicateOf > 0 {
			a.totals.Duplicates++
		} else {
			a.firstLine[entry.ID] = line.number
		}
	}
	a.counted.WithLabelValues(strconv.Itoa(r.code)).Inc()
	_ = a.encoder.Encode(entry) // every answer can be encoded
}

const notSubmitted = "; this line and all later lines were not submitted"

// addUnread records one refusal that stands for a line and all later lines.
func (a *batchAnswers) addUnread(number int, why *reply) {
	a.totals.UnreadFrom = number
	a.add(batchLine{number: number}, "", refusal(why.code, why.problem.Error+notSubmitted, why.problem.Wanted))
}

// shorten replaces the answers after shownLines with one refusal. All lines that were read must be invalid.
func (a *batchAnswers) shorten(read int) {
	a.text.Truncate(a.cutOffset)
	a.totals, a.retryCode = BatchTotals{Refused: shownLines + 1, UnreadFrom: a.cutLine}, 0
	_ = a.encoder.Encode(LineAnswer{Line: a.cutLine, Status: http.StatusBadRequest, Problem: &job.Problem{
		Error:  fmt.Sprintf("all %d lines that were read are invalid", read) + notSubmitted,
		Wanted: "the whole file again, corrected as the earlier answers say",
	}})
}

// code returns the status code of the whole batch. It is 200 only if every line is accepted, so that a client that
// reads only the code loses no job. It is never 429 or 503 if a line without an id may have become a job. Clients and
// proxies repeat a request after these codes, which would run that job twice.
func (a *batchAnswers) code() int {
	switch {
	case a.totals.Refused == 0:
		return http.StatusOK
	case a.retryCode != 0 && !a.hasGeneratedID:
		return a.retryCode
	default:
		return http.StatusUnprocessableEntity
	}
}

func (a *batchAnswers) write(w http.ResponseWriter) {
	a.totals.Warnings = warningsOf(w, nil)
	_ = a.encoder.Encode(a.totals)
	adviseRetry(w, a.code())
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.Header().Set("Content-Length", strconv.Itoa(a.text.Len()))
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(a.code())
	_, _ = w.Write(a.text.Bytes()) // it fails only if the client is gone
}

package intake

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/workpull/operator/internal/joboption"
)

// maxWarnings bounds the warnings of one answer. Each quotes at most 64 characters of a name or value.
const maxWarnings = 10

// warnings name the parts of a request that are ignored or doubtful, but are no reason to refuse it.
type warnings []string

func (w *warnings) add(format string, values ...any) {
	if len(*w) > maxWarnings { // one extra warning is kept, so that bounded sees that there were too many
		return
	}
	if text := fmt.Sprintf(format, values...); !slices.Contains(*w, text) {
		*w = append(*w, text)
	}
}

func (w warnings) bounded() warnings {
	if len(w) <= maxWarnings {
		return w
	}
	return append(slices.Clip(w[:maxWarnings-1]), "further warnings are left out")
}

func (w *warnings) checkID(id string) {
	if looksUnset(id) {
		w.add("the id %.64q looks like a missing value; of all jobs with this id, only the first runs", id)
	}
}

// checkHeaderName warns of a header name that may not reach an HTTP handler, such as one with an underscore. The agent
// cannot send a second copy with hyphens instead, because some servers would join the two values.
func (w *warnings) checkHeaderName(name string) {
	if strings.ContainsFunc(name, func(r rune) bool { return r != '-' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		w.add("the header %.64q may not reach an HTTP handler, because some servers drop such names; wanted only letters, digits and hyphens, and no underscore", strings.ToLower(name))
	}
}

// warningWriter is the ResponseWriter of a request that has warnings. answerWith adds them to whatever answer the
// request gets.
type warningWriter struct {
	http.ResponseWriter
	warnings warnings
}

// Unwrap is for http.ResponseController.
func (w *warningWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// warningsOf returns the warnings of an answer: its own, and then those of its request.
func warningsOf(w http.ResponseWriter, own warnings) warnings {
	if request, ok := w.(*warningWriter); ok {
		own = slices.Concat(own, request.warnings)
	}
	return own.bounded()
}

// input says which parts of a request a route reads, in addition to the path.
type input uint8

const (
	noInput        input = iota
	waitInput            // the parameter wait
	jobInput             // the body, the parameters id and wait, and the headers of a job
	batchInput           // the body, the options and the trace context
	runAtInput           // the header of the run-at time
	entryInput           // the body
	startInput           // the parameters token and unless
	selectionInput       // the parameters of a selection; it refuses all others
)

// submits reports whether the route takes jobs.
func (in input) submits() bool { return in == jobInput || in == batchInput }

func (in input) readsParameter(name string) bool {
	return in == jobInput && name == "id" || (in == jobInput || in == waitInput) && name == waitParameter ||
		in == startInput && (name == "token" || name == "unless")
}

// ignored returns a warning for each part of a request that its route does not read. It refuses a query that cannot be
// parsed, and a submission with a misspelled name.
func (in input) ignored(r *http.Request) (notes warnings, refused *reply) {
	if in == selectionInput {
		return nil, nil
	}
	if refused := checkQuery(r.URL.RawQuery); refused != nil {
		return nil, refused
	}
	for name, value := range parameters(r.URL) {
		if in.readsParameter(name) {
			continue
		}
		if meant := in.meantParameter(name, value); meant != "" && in.submits() {
			return nil, badInput(fmt.Sprintf("this route has no query parameter %.64q", name), meant)
		}
		notes.add("the query parameter %.64q was ignored; wanted %s", name, in.wantedParameter())
	}
	for name, values := range r.Header {
		switch {
		case in == jobInput && (name == IDHeader || name == keyHeader):
		case in == jobInput && strings.HasPrefix(name, FieldPrefix):
			notes.checkHeaderName(name[len(FieldPrefix):])
		case in == batchInput && (name == joboption.CombineHeader || name == joboption.DurableHeader || name == joboption.SourceHeader):
		case in.submits() && isOptionHeader(name), in == runAtInput && name == runAtHeader:
		case in == batchInput && name == joboption.BacklogHeader:
			if _, valid := backlogOf(r.Header); !valid {
				notes.add("the header %q was ignored; wanted a number of messages", name)
			}
		case in.submits() && in.meantHeader(name) != "":
			return nil, badInput(fmt.Sprintf("this route has no header %.64q", name), in.meantHeader(name))
		case meantForWorkpull(name):
			notes.add("the header %.64q was ignored; wanted %s", name, in.wantedHeader())
		case in == jobInput && name == "Content-Type":
			notes.checkType(values)
		case in.submits() && (name == "Traceparent" || name == "Tracestate") && values[0] != "":
			if parent, state := traceOf(r.Header); parent == "" || name == "Tracestate" && state == "" {
				notes.add("the header %q was ignored; wanted one traceparent, and at most %d bytes of printable ASCII in each trace header", name, maxTraceBytes)
			}
		}
	}
	if !in.submits() && in != entryInput && r.ContentLength != 0 {
		notes.add("the body was ignored; wanted none on this route")
	}
	slices.Sort(notes) // headers have no order
	return notes, nil
}

func (w *warnings) checkType(values []string) {
	if len(values) > 1 {
		w.add("each Content-Type header but the first was ignored; wanted one")
	}
	contentType, _, _ := strings.Cut(values[0], ";")
	if contentType = strings.ToLower(contentType); strings.Contains(contentType, "ndjson") || strings.Contains(contentType, "jsonl") {
		w.add("the whole body of type %.64q is one job; wanted POST /v1/batch for one job a line", contentType)
	}
}

func (in input) wantedParameter() string {
	switch in {
	case jobInput:
		return "only id and wait, with %26 for an & in the id"
	case waitInput:
		return "only wait, and %3F for a ? in an id"
	case batchInput:
		return `none, and the field "id" in each line`
	}
	return "none on this route, and %3F for a ? in an id"
}

func (in input) wantedHeader() string {
	switch in {
	case batchInput:
		return wantedInLines
	case entryInput:
		return "all that the entry has in its JSON"
	case runAtInput:
		return "only " + runAtHeader
	}
	return "no such header on this route"
}

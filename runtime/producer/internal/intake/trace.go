package intake

import (
	"net/http"
	"strings"
)

// maxTraceBytes bounds each header of a trace context. The W3C asks to pass on this much of tracestate.
const maxTraceBytes = 512

// traceOf returns the W3C trace context of a request. An unusable header is dropped and does not
// refuse the job, because proxies and libraries add these headers without the client's knowledge.
func traceOf(header http.Header) (parent, state string) {
	if len(header) == 0 {
		return "", ""
	}
	prefix := ""
	if header.Get(FieldPrefix+"Traceparent") != "" { // the client's own choice, which no proxy rewrites
		prefix = FieldPrefix
	}
	parents := header.Values(prefix + "Traceparent")
	if len(parents) != 1 || !usableTrace(parents[0]) {
		return "", ""
	}
	if state = strings.Join(header.Values(prefix+"Tracestate"), ","); !usableTrace(state) {
		state = ""
	}
	return parents[0], state
}

func usableTrace(value string) bool {
	return value != "" && len(value) <= maxTraceBytes && !strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' })
}

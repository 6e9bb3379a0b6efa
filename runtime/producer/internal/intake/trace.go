package intake

import (
	"net/http"
	"strings"
)

// maxTraceBytes bounds each header of a trace context. The W3C's standard asks a service to pass on at least this much
// of tracestate.
const maxTraceBytes = 512

// traceOf returns the W3C trace context of a request. An unusable header is ignored and causes no refusal, because
// proxies and libraries add these headers without the client's knowledge.
func traceOf(header http.Header) (parent, state string) {
	if len(header) == 0 {
		return "", ""
	}
	prefix := ""
	if header.Get(FieldPrefix+"Traceparent") != "" { // the client set this header itself, and no proxy rewrites it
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

package intake

import (
	"net/http"
	runtimemetrics "runtime/metrics"
	"time"

	"github.com/workpull/operator/runtime/producer/internal/httpserver"
)

// loadShedder makes clients leave when there are too many. The memory of a connection cannot be counted beforehand.
// It depends on TLS, on the request's headers and on what the answer needs. So with many connections, the shedder
// looks at the memory that the process really uses, and refuses new requests while that is at the limit.
type loadShedder struct {
	server *httpserver.Server
	pacing *pacing
	limit  int        // in bytes
	used   func() int // usedMemory, unless a test has its own
}

// usedMemory returns the bytes of the heap that were in use at the last garbage collection, and those of the stacks.
func usedMemory() int {
	samples := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	runtimemetrics.Read(samples)
	return int(samples[0].Value.Uint64() + samples[1].Value.Uint64())
}

// protect sheds the load of a handler.
//
// Among many clients, one with a large body does not keep its connection. The kernel would buffer its next body at the
// container's expense, whereas a connection that is not accepted yet costs the container nothing.
func (s *loadShedder) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		open, limit := s.server.Connections()
		many, nearLimit := open > limit/12, open >= limit-limit/8 // fewer than many do not matter for the memory
		outOfMemory := many && s.used() >= s.limit
		if outOfMemory || nearLimit || many && (r.ContentLength < 0 || r.ContentLength > smallUpload) {
			w.Header().Set("Connection", "close")
		}
		if outOfMemory {
			s.server.CloseOldestIdle()
			s.pacing.advise(w, r, time.Now())
			unavailable("the producer has no memory for more clients at a time").write(w)
			return
		}
		next.ServeHTTP(w, r)
	})
}

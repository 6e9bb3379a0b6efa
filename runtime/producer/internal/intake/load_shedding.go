package intake

import (
	"net/http"
	runtimemetrics "runtime/metrics"
	"time"

	"github.com/workpull/operator/internal/brake"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
)

// loadShedder keeps a large number of clients from exhausting the producer's memory. The memory of a connection cannot
// be computed in advance, because it depends on TLS, on the request's headers and on the answer. So while many
// connections are open, the shedder measures the memory that the process uses. It refuses new requests while that
// memory is at the limit.
type loadShedder struct {
	server *httpserver.Server
	pacing *pacing
	brake  *brake.Brake
	limit  int        // in bytes
	used   func() int // usedMemory, unless a test has its own
}

// usedMemory returns the bytes of the heap that were in use at the last garbage collection, and those of the stacks.
func usedMemory() int {
	samples := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	runtimemetrics.Read(samples)
	return int(samples[0].Value.Uint64() + samples[1].Value.Uint64())
}

// full reports whether the memory has no room for more clients. A million jobs reach the limit by themselves. So it rises
// as the jobs borrow from the buffers.
func (s *loadShedder) full() bool {
	return s.used() >= s.limit+s.limit/15*(s.brake.Squeeze()-1)
}

// protect adds load shedding to a handler.
//
// While many connections are open, a connection is closed after a request with a large body. Otherwise the kernel would
// buffer the client's next body, which counts towards the container's memory. A connection that is not accepted yet
// does not count.
func (s *loadShedder) protect(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		open, limit := s.server.Connections()
		// Up to a twelfth of the limit, connections use too little memory to matter.
		many, nearLimit := open > limit/12, open >= limit-limit/8
		outOfMemory := many && s.full()
		if outOfMemory || nearLimit || many && (r.ContentLength < 0 || r.ContentLength > smallUpload) {
			w.Header().Set("Connection", "close")
		}
		if outOfMemory {
			s.server.CloseOldestIdle()
			s.pacing.setRetryAfter(w, r, time.Now())
			unavailable("the producer has no memory for more clients at a time").write(w)
			return
		}
		next.ServeHTTP(w, r)
	})
}

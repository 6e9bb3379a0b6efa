package producer

import (
	"net/http"
	runtimemetrics "runtime/metrics"
	"time"
)

// The memory of a connection cannot be counted beforehand. It depends on TLS, on the request's headers and on
// what the answer needs. So with many connections, the producer looks at the memory that it really uses.

// usedMemory returns the bytes of the heap that were in use at the last garbage collection, and those of the stacks.
func usedMemory() int {
	samples := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	runtimemetrics.Read(samples)
	return int(samples[0].Value.Uint64() + samples[1].Value.Uint64())
}

// many reports whether the connections are enough to matter for the memory.
func (c *connections) many() bool { return len(c.open) > cap(c.open)/12 }

// crowded reports whether the connections are near their limit.
func (c *connections) crowded() bool { return len(c.open) >= cap(c.open)-cap(c.open)/8 }

// shedding makes clients leave when there are too many. A new request is refused while they use up the memory.
//
// A client with a large body does not keep its connection. The kernel would buffer its next body at the container's
// expense, whereas a connection that is not accepted yet costs the container nothing.
func (i *intake) shedding(next http.Handler, used func() int) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := i.connections
		short := c.many() && used() >= i.budget.Pressure
		if short || c.crowded() || c.many() && (r.ContentLength < 0 || r.ContentLength > smallUpload) {
			w.Header().Set("Connection", "close")
		}
		if short {
			c.idle.closeOldest(evictAfter)
			i.pacing.advise(w, r, time.Now())
			unavailable("the producer has no memory for more clients at a time", tryLater).write(w)
			return
		}
		next.ServeHTTP(w, r)
	})
}

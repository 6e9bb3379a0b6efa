package intake

import (
	"net/http"
	"strconv"
	"sync"
	"time"
)

const (
	// pacedRate is the total rate at which refused uploads are asked to return, in bytes per second.
	pacedRate = 64 << 20
	// longestAdvice bounds Retry-After, so that a client with the default time-out still tries several times.
	longestAdvice = 30 * time.Second
)

// pacing spreads the retries of uploads that were refused for lack of memory. Each refused body still crosses the
// network and has to be read. If thousands returned every two seconds, they would leave little bandwidth and processor
// time for the accepted uploads.
type pacing struct {
	mu   sync.Mutex
	last time.Time // when the last refused upload was asked to return
}

// setRetryAfter sets the Retry-After of a refused request, unless its body is small.
func (p *pacing) setRetryAfter(w http.ResponseWriter, r *http.Request, now time.Time) {
	bytes := r.ContentLength
	if bytes < 0 {
		bytes = mediumUpload
	}
	if bytes <= smallUpload {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	wait := min(longestAdvice, max(0, p.last.Sub(now))+time.Duration(min(bytes, pacedRate))*time.Second/pacedRate)
	p.last = now.Add(wait)
	w.Header().Set("Retry-After", strconv.Itoa(int(max(wait, retryAfter).Seconds())))
}

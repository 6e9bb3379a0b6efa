package producer

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"
)

// downloadPart is how many bytes a client must take within writeTimeout. A slow client still gets a
// large body, and a stalled one is disconnected.
const downloadPart = 256 << 10

// downloads has a token for each body that is being read or sent. Its capacity bounds their memory.
type downloads chan struct{}

// begin waits for a token, or returns the answer if none comes in time.
func (d downloads) begin(ctx context.Context) *reply {
	select {
	case d <- struct{}{}:
		return nil
	case <-ctx.Done():
		return unavailable(fmt.Sprintf("the producer is at its limit of %d downloads at a time", cap(d)), tryLater)
	}
}

// tryBegin takes a token if one is free.
func (d downloads) tryBegin() bool {
	select {
	case d <- struct{}{}:
		return true
	default:
		return false
	}
}

func (d downloads) end() { <-d }

// download answers with bytes that a client or a handler wrote, so a browser must not run them.
func download(w http.ResponseWriter, contentType string, body []byte) {
	header := w.Header()
	header.Set("Content-Type", cmp.Or(contentType, "application/octet-stream"))
	header.Set("Content-Length", strconv.Itoa(len(body)))
	header.Set("Content-Disposition", "attachment")
	header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	header.Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(http.StatusOK)
	for part := range slices.Chunk(body, downloadPart) {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout)) // if it fails, so does the write
		if _, err := w.Write(part); err != nil {
			return
		}
	}
}

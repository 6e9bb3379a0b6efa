package producer

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"
)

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

func (d downloads) end() { <-d }

// download answers with bytes that a client or a handler wrote, so a browser must not run them.
func download(w http.ResponseWriter, contentType string, body []byte) {
	// A client that does not read holds a token. It must not have the rest of a long wait for that.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout)) // it fails where the client is gone
	header := w.Header()
	header.Set("Content-Type", cmp.Or(contentType, "application/octet-stream"))
	header.Set("Content-Length", strconv.Itoa(len(body)))
	header.Set("Content-Disposition", "attachment")
	header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	header.Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(http.StatusOK)
	_, _ = w.Write(body) // the client is gone, or gets it
}

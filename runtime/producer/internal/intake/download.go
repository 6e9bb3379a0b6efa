package intake

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/workpull/operator/runtime/producer/internal/httpserver"
)

// downloadPart is how many bytes a client must take within httpserver.WriteTimeout. A slow client still gets a
// large body, and a stalled one is disconnected.
const downloadPart = 256 << 10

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
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(httpserver.WriteTimeout)) // if it fails, so does the write
		if _, err := w.Write(part); err != nil {
			return
		}
	}
}

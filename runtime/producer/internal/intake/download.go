package intake

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/workpull/operator/runtime/producer/internal/httpserver"
)

// downloadPart is how many bytes a client must receive within httpserver.WriteTimeout. A slow client still gets a large
// body, and a stalled one is disconnected.
const downloadPart = 256 << 10

// download answers with a job's body or result. A client or a handler wrote these bytes, so the headers forbid a
// browser to run them.
func download(w http.ResponseWriter, contentType string, body []byte) {
	header := w.Header()
	header.Set("Content-Type", cmp.Or(contentType, "application/octet-stream"))
	header.Set("Content-Length", strconv.Itoa(len(body)))
	header.Set("Content-Disposition", "attachment")
	header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	header.Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(http.StatusOK)
	_, _ = downloader{w}.Write(body) // it fails only if the client is gone
}

// downloader writes a long answer.
type downloader struct{ w http.ResponseWriter }

func (d downloader) Write(data []byte) (written int, err error) {
	for part := range slices.Chunk(data, downloadPart) {
		// If the deadline cannot be set, the write fails too.
		_ = http.NewResponseController(d.w).SetWriteDeadline(time.Now().Add(httpserver.WriteTimeout))
		n, err := d.w.Write(part)
		if written += n; err != nil {
			return written, err
		}
	}
	return written, nil
}

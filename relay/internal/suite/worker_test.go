package suite

import (
	"crypto/sha256"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/workpull/operator/relay/internal/relaytest"
)

// worker is an agent, and its HTTP handler. The handler records each run, and confirms it.
type worker struct {
	paused sync.RWMutex // while it is locked, the handler does not answer

	mu   sync.Mutex
	byID map[string][]run
}

// run is one request to the handler.
type run struct {
	header http.Header
	digest [sha256.Size]byte // of the body
}

func startWorker(t *testing.T, producer *relaytest.Producer) *worker {
	w := &worker{byID: map[string][]run{}}
	handler := httptest.NewServer(w)
	t.Cleanup(handler.Close)
	producer.StartAgent(t, handler.Listener.Addr().(*net.TCPAddr).Port)
	return w
}

func (w *worker) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	digest := sha256.New()
	if _, err := io.Copy(digest, r.Body); err != nil {
		panic(http.ErrAbortHandler)
	}
	w.paused.RLock()
	defer w.paused.RUnlock()
	w.mu.Lock()
	defer w.mu.Unlock()
	id := r.Header.Get("Workpull-Id")
	w.byID[id] = append(w.byID[id], run{r.Header.Clone(), [sha256.Size]byte(digest.Sum(nil))})
}

// runs returns the runs so far, by the ids of their jobs.
func (w *worker) runs() map[string][]run {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.byID)
}

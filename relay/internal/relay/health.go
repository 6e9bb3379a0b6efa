package relay

import (
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/workpull/operator/internal/relaystatus"
)

// healthTimeout bounds the reading of a request to the health address, and the writing of its answer.
const healthTimeout = 10 * time.Second

// Counts are the numbers of messages in a source. One that the source cannot know is nil.
type Counts struct {
	Waiting, SetAside *int64
	// Later estimates the part of Waiting that has a run-at time in the future. It is 0 if the source cannot tell.
	Later int64
	// Cost is how long the source's server has worked on the count. It is 0 for a broker, which has the numbers ready.
	Cost time.Duration
}

// serveHealth answers at a listener until stop is called. A relay that is finishing its
// last batch still answers.
func serveHealth(listener net.Listener, m *monitor) (stop func()) {
	routes := http.NewServeMux()
	routes.HandleFunc("GET "+relaystatus.LivenessPath, func(http.ResponseWriter, *http.Request) {})
	routes.HandleFunc("GET "+relaystatus.Path, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(m.report()) // it fails only if the client is gone
	})
	server := &http.Server{
		Handler: routes, ReadTimeout: healthTimeout, WriteTimeout: healthTimeout, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
		ErrorLog: slog.NewLogLogger(m.logger.Handler(), slog.LevelWarn),
	}
	var running sync.WaitGroup
	running.Go(func() { _ = server.Serve(listener) }) // it outlasts temporary errors
	return func() {
		_ = server.Close()
		running.Wait()
	}
}

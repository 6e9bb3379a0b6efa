package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/workpull/operator/internal/podenv"
)

// readyTimeout bounds what a readiness probe may ask; the kubelet gives it a
// second.
const readyTimeout = 800 * time.Millisecond

const (
	writeTimeout = 10 * time.Second
	// startupPoll is how often a startup probe checks whether the process is ready.
	startupPoll    = 50 * time.Millisecond
	maxStartupWait = time.Minute
)

// PIDHeader has the process ID in the answer to a readiness probe. A supervisor needs it to signal a program that it
// started through a shell or `go run`.
const PIDHeader = "Workpull-Pid"

// NewRegistry is a registry of metrics with those of Go and of the process.
func NewRegistry() *prometheus.Registry {
	registry := prometheus.NewRegistry()
	registry.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
	)
	return registry
}

// Health serves liveness, readiness and metrics.
type Health struct {
	server   *http.Server
	mux      *http.ServeMux
	listener net.Listener
}

// ServeHealth listens on the health port until Close. The process is live
// while it answers; it is ready while ready returns nil, and the answer to a
// readiness probe is otherwise 503 with the reason.
func ServeHealth(s *Settings, registry *prometheus.Registry, ready func(context.Context) error, logger *slog.Logger) (*Health, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort(s.ListenIP, strconv.Itoa(s.HealthPort)))
	if err != nil {
		return nil, ExplainPort(fmt.Errorf("listen on the health port: %w", err))
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+podenv.LivenessPath, func(w http.ResponseWriter, r *http.Request) {
		if wait, err := time.ParseDuration(r.URL.Query().Get(podenv.StartupQuery)); err == nil {
			wait = min(max(wait, 0), maxStartupWait)
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(wait + writeTimeout))
			awaitReady(r.Context(), ready, wait)
		}
		fmt.Fprintln(w, "ok")
	})
	mux.HandleFunc("GET "+podenv.ReadinessPath, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(PIDHeader, strconv.Itoa(os.Getpid()))
		ctx, cancel := context.WithTimeout(r.Context(), readyTimeout)
		defer cancel()
		if err := ready(ctx); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		fmt.Fprintln(w, "ok")
	})
	mux.Handle("GET "+podenv.MetricsPath, promhttp.HandlerFor(registry, promhttp.HandlerOpts{Registry: registry}))
	h := &Health{listener: listener, mux: mux, server: &http.Server{
		Handler:           mux,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       5 * time.Second,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       time.Minute,
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          slog.NewLogLogger(logger.Handler(), slog.LevelDebug),
	}}
	go func() {
		if err := h.server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
			logger.Error("health server failed", "error", err)
		}
	}()
	return h, nil
}

// awaitReady returns when the process is ready or draining, when ctx ends, or after wait.
func awaitReady(ctx context.Context, ready func(context.Context) error, wait time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	ticker := time.NewTicker(startupPoll)
	defer ticker.Stop()
	for {
		if err := ready(ctx); err == nil || err.Error() == podenv.Draining {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
	}
}

// Handle adds a route, with a pattern of http.ServeMux.
func (h *Health) Handle(pattern string, handler http.HandlerFunc) { h.mux.Handle(pattern, handler) }

// Addr is the host:port that it listens on.
func (h *Health) Addr() string { return h.listener.Addr().String() }

// Close ends it at once.
func (h *Health) Close() error { return h.server.Close() }

package dev

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	guard "github.com/workpull/operator/internal/loopback"
)

// startServer serves to the plug-in's other commands what they get from the API server in a cluster:
// the Status, changes of spec.suspend and spec.pausedLanes, and restarts. They find it in the status of any producer, or with FindRunning.
// Changes are refused after ctx has ended. It also serves the page. It stops when background ends.
func (m *machine) startServer(ctx, background context.Context) error {
	listener, err := m.listen()
	if err != nil {
		return fmt.Errorf("listen on loopback: %w", err)
	}
	m.serverURL = "http://" + listener.Addr().String()
	m.latest.Store(new(m.status()))
	routes := http.NewServeMux()
	routes.Handle("/", m.Page(background, m.serverURL))
	routes.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) { answer(w, http.StatusOK, m.latest.Load()) })
	routes.Handle("POST /pools/{name}", m.changePool(ctx, func(p *pool, r *http.Request) error {
		return p.suspend(r.URL.Query().Get("suspend") == "true")
	}))
	routes.Handle("POST /pools/{name}/restart", m.changePool(ctx, func(p *pool, _ *http.Request) error {
		m.say("Restarting the workers of %s.", p.object.Name)
		p.restart()
		return nil
	}))
	routes.Handle("POST /producers/{name}/lanes", m.changeLane(ctx))
	server := &http.Server{ReadHeaderTimeout: 5 * time.Second, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if problem, wanted := guard.Check(r); problem != "" {
			refuse(w, http.StatusForbidden, problem, wanted)
			return
		}
		routes.ServeHTTP(w, r)
	})}
	go func() { _ = server.Serve(listener) }() // until it is closed
	context.AfterFunc(background, func() { _ = server.Close() })
	return nil
}

// listen prefers a port that follows from the data folder, so that an open page works again after the next start.
func (m *machine) listen() (net.Listener, error) {
	if m.PagePort != 0 {
		if err := m.ports.reserve(m.PagePort); err != nil {
			return nil, fmt.Errorf("%w: choose another --ui-port", err)
		}
		return net.Listen("tcp", address(m.PagePort))
	}
	dir, _ := filepath.Abs(m.DataDir) // any port will do otherwise
	port := firstPort + int(crc32.ChecksumIEEE([]byte(dir))%portCount)
	if m.ports.reserve(port) == nil {
		if listener, err := net.Listen("tcp", address(port)); err == nil {
			return listener, nil
		}
	}
	return net.Listen("tcp", address(0))
}

// changePool returns a handler that changes the pool of its path between two steps, until ctx ends.
func (m *machine) changePool(ctx context.Context, change func(*pool, *http.Request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		i := slices.IndexFunc(m.pools, func(p *pool) bool { return p.object.Name == r.PathValue("name") })
		if i < 0 {
			refuse(w, http.StatusConflict, fmt.Sprintf("there is no WorkerPool %q", r.PathValue("name")), "a pool of the manifests")
			return
		}
		m.change(ctx, w, "a pool that can run", func() (any, error) { return struct{}{}, change(m.pools[i], r) })
	}
}

// changeLane returns a handler that pauses or resumes a lane, until ctx ends. It answers whether that was a change.
func (m *machine) changeLane(ctx context.Context) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		i := slices.IndexFunc(m.producers, func(p *producer) bool { return p.name == r.PathValue("name") })
		if i < 0 {
			refuse(w, http.StatusConflict, fmt.Sprintf("there is no Producer %q", r.PathValue("name")), "a Producer of the manifests")
			return
		}
		m.change(ctx, w, "a lane of the manifests", func() (any, error) {
			return m.producers[i].pauseLane(r.URL.Query().Get("lane"), r.URL.Query().Get("pause") == "true")
		})
	}
}

// change runs a function between two steps, and answers with its result. Wanted is the advice for its error.
func (m *machine) change(ctx context.Context, w http.ResponseWriter, wanted string, change func() (any, error)) {
	var result any
	done := make(chan error, 1)
	select {
	case m.changes <- func() {
		var err error
		result, err = change()
		m.latest.Store(new(m.status()))
		done <- err
	}:
	case <-ctx.Done():
		refuse(w, http.StatusConflict, "local mode is stopping", "a new start")
		return
	}
	if err := <-done; err != nil {
		refuse(w, http.StatusConflict, err.Error(), wanted)
		return
	}
	answer(w, http.StatusOK, result)
}

// suspend sets spec.suspend until the end of the run.
func (p *pool) suspend(suspend bool) error {
	p.object.Spec.Suspend = suspend
	if err := p.checkCommands(); err != nil { // a pool that was suspended from the start may have none
		p.object.Spec.Suspend = true
		return err
	}
	p.machine.say("WorkerPool %s has spec.suspend: %t.", p.object.Name, suspend)
	return nil
}

func answer(w http.ResponseWriter, code int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body) // the client is gone, or gets it
}

func refuse(w http.ResponseWriter, code int, problem, wanted string) {
	answer(w, code, map[string]string{"error": problem, "wanted": wanted})
}

package agent

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
)

// progressURLHeader gives an HTTP handler the address for its job's progress. It also tells the handler that the
// agent takes progress in informational responses. An earlier agent fails the job after 1 MiB of those.
const progressURLHeader = "Workpull-Progress-Url"

// progressServer takes the progress, the logs and the checkpoints that HTTP handlers post. Each request to a handler gets a URL of its own, which
// works only until that request is answered. So a late report never reaches another job or attempt.
type progressServer struct {
	logger *slog.Logger
	path   string // begins each URL's path; it is random, because a restarted agent may get the same port
	server http.Server
	listen sync.Once
	header string // the header's line up to the request's number; empty if no port could be opened

	mu   sync.Mutex
	last uint64
	jobs map[uint64]context.Context // by the number of the request
}

func newProgressServer(logger *slog.Logger) *progressServer {
	s := &progressServer{logger: logger, path: "/v1/progress/" + rand.Text()[:tokenSuffixLength] + "-", jobs: map[uint64]context.Context{}}
	s.server.Handler, s.server.ReadHeaderTimeout = s, heartbeatTimeout
	return s
}

// open runs with the first job. The handler has opened its own ports by then, so this takes none of them.
func (s *progressServer) open() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		s.logger.Warn("failed to open a port for progress, so jobs show none", "error", err)
		return
	}
	s.header = progressURLHeader + ": http://" + listener.Addr().String() + s.path
	go func() { _ = s.server.Serve(listener) }() // it retries errors of Accept, and ends with close
}

func (s *progressServer) close() { _ = s.server.Close() }

// begin adds a new URL to the header of a job's request, and returns the number to pass to end.
func (s *progressServer) begin(ctx context.Context, header *bytes.Buffer) uint64 {
	if s.listen.Do(s.open); s.header == "" {
		return 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last++
	s.jobs[s.last] = ctx
	header.WriteString(s.header)
	header.Write(strconv.AppendUint(header.AvailableBuffer(), s.last, 10))
	header.WriteString("\r\n")
	return s.last
}

func (s *progressServer) end(number uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.jobs, number)
}

func (s *progressServer) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.serve(w, r).write(w) }

func (s *progressServer) serve(w http.ResponseWriter, r *http.Request) *problem {
	digits, ours := strings.CutPrefix(r.URL.Path, s.path)
	digits, kind, hasKind := strings.Cut(digits, "/")
	number, err := strconv.ParseUint(digits, 10, 64)
	if !ours || err != nil || hasKind && kind != "log" && kind != "checkpoint" {
		return &problem{http.StatusNotFound, fmt.Sprintf("there is no path %.200q", r.URL.Path), "the URL in the job's header " + progressURLHeader}
	}
	if r.Method != http.MethodPost {
		return wrongMethod(w, r, http.MethodPost)
	}
	report, p := readReport(r, kind)
	if p != nil {
		return p
	}
	s.mu.Lock()
	ctx, running := s.jobs[number]
	s.mu.Unlock()
	if !running {
		return &problem{http.StatusGone, "the attempt is over", "reports only until the job's request is answered"}
	}
	if err := report(ctx); err != nil {
		return &problem{http.StatusGone, err.Error(), "no more work on this job, and any answer to its request"}
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

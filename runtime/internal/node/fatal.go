package node

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"syscall"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/goaktcompat"
	"github.com/workpull/operator/runtime/internal/pace"
)

// acceptPause is the time between two attempts to accept connections during a shortage.
const acceptPause = 100 * time.Millisecond

// fatals handles the errors with which GoAkt wants to end the process.
//
// GoAkt's server returns at the first failure to accept a connection, and GoAkt
// takes that for fatal. Its listener and its connections stay open. So after a
// shortage, the server can be run again, and a memory queue keeps its jobs
// (docs/decisions/016-limits-of-goakt.md).
type fatals struct {
	logger    *slog.Logger
	shortages *pace.Log
	exit      func(code int)
	// reasons is the termination log, or nil. It is open in advance, because the
	// process may have no file descriptor left when it ends.
	reasons *os.File

	once    sync.Once
	started chan struct{} // closed when server is set
	server  goaktcompat.Server
}

func newFatals(logger *slog.Logger, reasons string) *fatals {
	file, _ := os.OpenFile(reasons, os.O_WRONLY, 0) // only Kubernetes makes the file
	return &fatals{logger: logger, shortages: pace.New(clock.RealClock{}), exit: os.Exit, reasons: file, started: make(chan struct{})}
}

// guard sets the server, which may be nil. Only the first call counts.
func (f *fatals) guard(s goaktcompat.Server) {
	f.once.Do(func() {
		f.server = s
		close(f.started)
	})
}

func (f *fatals) close() {
	f.guard(nil)
	if f.reasons != nil {
		_ = f.reasons.Close()
	}
}

// handle ends the process, unless the error is a shortage. It then runs the
// server on the caller's goroutine until the actor system stops.
func (f *fatals) handle(err error) {
	for shortage(err) != "" {
		<-f.started
		if f.server == nil {
			break
		}
		if unlogged, ok := f.shortages.Pass(""); ok {
			f.logger.Warn("cannot accept connections; retrying. "+shortage(err), "error", err, "unlogged", unlogged)
		}
		time.Sleep(acceptPause)
		if err = f.server.Serve(); err == nil {
			return
		}
	}
	reason := "the actor system failed: " + err.Error()
	if advice := shortage(err); advice != "" {
		reason = fmt.Sprintf("%s (%v)", advice, err)
	}
	f.logger.Error(reason)
	if f.reasons != nil && f.reasons.Truncate(0) == nil {
		writeReason(f.reasons, reason)
	}
	f.exit(1)
}

// shortage returns the cause and the remedy of an error that passes when a
// resource is freed, and "" for any other error.
func shortage(err error) string {
	switch {
	case errors.Is(err, syscall.EMFILE):
		return "The process has no free file descriptor. Open fewer files and connections, or raise the container's limit (ulimit -n)"
	case errors.Is(err, syscall.ENFILE):
		return "The node has no free file descriptor. Run fewer pods on it, or raise its fs.file-max"
	case errors.Is(err, syscall.ENOBUFS), errors.Is(err, syscall.ENOMEM):
		return "The kernel has no memory for a connection. Open fewer connections, or raise the container's memory limit"
	}
	return ""
}

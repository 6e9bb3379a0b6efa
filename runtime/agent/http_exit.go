package agent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"k8s.io/utils/clock"

	"github.com/workpull/operator/runtime/worker"
)

const (
	// exitTimeout is how long a server may take to exit after it has closed its port.
	exitTimeout = 10 * time.Second
	exitPoll    = 10 * time.Millisecond
	// searchPause is the time between searches for the server's processes, after quickSearches have failed in a row.
	// A few fail whenever a server exits.
	searchPause   = 10 * time.Second
	quickSearches = 16
)

var (
	errNoExitCode = errors.New("the agent cannot read its exit code")
	errRunning    = errors.New("one of its processes has not exited")
)

// outcomeOfServerEnd returns the outcome of a 2xx without a length whose server has closed its port.
// mayBeCut is true if the server may have exited after another response, in the middle of this one.
func outcomeOfServerEnd(ctx context.Context, code int, processes []*os.File, mayBeCut bool) error {
	advice := "; if it exits after a job on purpose, set spec.worker.handler.http.confirmOnClose: true, or send Content-Length"
	status, err := awaitExit(ctx, processes)
	switch {
	case err != nil:
	case status.Signaled():
		err = fmt.Errorf("signal: %s", status.Signal())
		if status.Signal() != syscall.SIGTERM && status.Signal() != syscall.SIGINT {
			advice = "" // this is a crash, and the field would confirm its job
		}
	case status != 0:
		err = fmt.Errorf("exit code %d", status.ExitStatus())
	case mayBeCut:
		err = errors.New("it exited while the agent was reading several responses")
	default:
		return nil
	}
	return worker.Unanswered(fmt.Errorf("%d, but the server ended with the response, which may have broken off (%w)%s", code, err, advice))
}

// awaitExit returns the status of the first process that fails, or 0 when all have exited with that code.
func awaitExit(ctx context.Context, processes []*os.File) (syscall.WaitStatus, error) {
	if len(processes) == 0 {
		return 0, errNoExitCode
	}
	ctx, cancel := context.WithTimeout(ctx, exitTimeout)
	defer cancel()
	for {
		running := false
		for _, process := range processes {
			status, err := exitStatus(process)
			if errors.Is(err, errRunning) {
				running = true
			} else if err != nil || status != 0 {
				return status, err
			}
		}
		if !running {
			return 0, nil
		}
		select {
		case <-ctx.Done():
			return 0, errRunning
		case <-time.After(exitPoll):
		}
	}
}

// serverProcesses follows the processes that listen on the handler's port.
type serverProcesses struct {
	port  int
	clock clock.PassiveClock

	mu       sync.Mutex
	found    []*os.File // pidfds; connections share them, so the garbage collector closes them
	searched time.Time
	failures int // searches in a row that found nothing
}

// current returns the processes, or none if they are unknown. It searches again after one has exited.
func (s *serverProcesses) current() []*os.File {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.found) > 0 && !slices.ContainsFunc(s.found, hasExited) {
		return s.found
	}
	if s.failures >= quickSearches && s.clock.Since(s.searched) < searchPause {
		return nil
	}
	s.found, s.searched = openListeners(s.port), s.clock.Now()
	if s.failures++; len(s.found) > 0 {
		s.failures = 0
	}
	return s.found
}

// overlaps finds out whether spans of time overlap.
type overlaps struct {
	mu    sync.Mutex
	open  int
	begun int // since none was open
}

// begin starts a span. The function ends it, and reports whether it has overlapped no other.
func (o *overlaps) begin() (end func() (alone bool)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.open == 0 {
		o.begun = 0
	}
	o.open++
	o.begun++
	return func() bool {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.open--
		return o.begun == 1
	}
}

package agent

import (
	"errors"
	"os"
	"os/signal"
	"sync"
	"syscall"
)

// reaper starts processes and collects their exit status. In process 1 of a container it also collects
// orphans, which would stay as zombies. That would take the status from os.Process.Wait, so none is used.
type reaper struct {
	signals chan os.Signal // SIGCHLD; nil unless this is process 1

	mu      sync.Mutex
	waiting map[int]chan<- syscall.WaitStatus // by process ID
}

func newReaper() *reaper {
	r := &reaper{waiting: map[int]chan<- syscall.WaitStatus{}}
	if os.Getpid() != 1 {
		return r
	}
	r.signals = make(chan os.Signal, 1)
	signal.Notify(r.signals, syscall.SIGCHLD)
	go func() {
		for range r.signals {
			for more := true; more; { // one signal may stand for several exits
				more = r.collect(-1, syscall.WNOHANG)
			}
		}
	}()
	return r
}

func (r *reaper) stop() {
	if r.signals != nil {
		signal.Stop(r.signals)
		close(r.signals)
	}
}

// start is like os.StartProcess. The channel gets the exit status.
func (r *reaper) start(path string, args []string, attributes *os.ProcAttr) (int, <-chan syscall.WaitStatus, error) {
	r.mu.Lock() // keeps collect from taking the new process for an orphan
	defer r.mu.Unlock()
	started, err := os.StartProcess(path, args, attributes)
	if err != nil {
		return 0, nil, err
	}
	pid, exited := started.Pid, make(chan syscall.WaitStatus, 1)
	_ = started.Release() // it only closes a descriptor
	r.waiting[pid] = exited
	if r.signals == nil {
		go r.collect(pid, 0)
	}
	return pid, exited, nil
}

// collect calls wait4, and reports whether a process had ended.
func (r *reaper) collect(which, options int) bool {
	var status syscall.WaitStatus
	pid, err := syscall.Wait4(which, &status, options, nil)
	for errors.Is(err, syscall.EINTR) {
		pid, err = syscall.Wait4(which, &status, options, nil)
	}
	if err != nil || pid == 0 {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if exited, ok := r.waiting[pid]; ok {
		delete(r.waiting, pid)
		exited <- status
	}
	return true
}

package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"
)

// killPoll is the pause before killContainer looks for processes that are left.
const killPoll = 10 * time.Millisecond

// killContainer kills the other processes of the caller's container, and returns when they have ended.
func killContainer(ctx context.Context) error {
	own := firstMount("self")
	switch own {
	case "":
		return errors.New("/proc/self/mountinfo is not readable")
	case firstMount("1"): // this also keeps it from killing outside a pod
		return errors.New("the handler is process 1, which its own container cannot kill; remove shareProcessNamespace: false from the template")
	}
	for ; ctx.Err() == nil; time.Sleep(killPoll) {
		entries, err := os.ReadDir("/proc")
		if err != nil {
			return err
		}
		found := false
		for _, entry := range entries {
			pid, err := strconv.Atoi(entry.Name())
			if err != nil || pid == os.Getpid() || firstMount(entry.Name()) != own {
				continue
			}
			found = true
			if err := syscall.Kill(pid, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
				return fmt.Errorf("process %d: %w", pid, err)
			}
		}
		if !found {
			return nil
		}
	}
	return ctx.Err()
}

// firstMount returns the ID of a process's first mount, which no other container has, or "" if the process has ended.
// Unlike the link to the mount namespace, it is readable for processes of all users.
func firstMount(pid string) string {
	mounts, _ := os.ReadFile("/proc/" + pid + "/mountinfo") // an error leaves no ID
	id, _, _ := bytes.Cut(mounts, []byte(" "))
	return string(id)
}

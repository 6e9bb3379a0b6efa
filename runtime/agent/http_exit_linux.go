package agent

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// maxProcesses bounds the pidfds of one server, which are checked for each connection.
const maxProcesses = 32

// openListeners returns a pidfd for each process that may listen on a port, or nil if the agent cannot follow them all.
func openListeners(port int) []*os.File {
	sockets := map[string]string{}
	addSockets(sockets, "/proc/net/tcp", port)
	addSockets(sockets, "/proc/net/tcp6", port)
	pids := holdersOf(sockets)
	if len(pids) > maxProcesses || slices.Contains(pids, os.Getpid()) {
		return nil
	}
	var processes []*os.File
	for _, pid := range pids {
		fd, err := unix.PidfdOpen(pid, 0)
		if errors.Is(err, unix.ESRCH) { // it has ended before the job
			continue
		}
		if err != nil {
			return nil
		}
		processes = append(processes, os.NewFile(uintptr(fd), "pidfd"))
	}
	return processes
}

// addSockets adds the user ID of each socket that listens on a port, by the socket's name in /proc/PID/fd.
func addSockets(sockets map[string]string, table string, port int) {
	const address, state, user, inode, listening = 1, 3, 7, 9, "0A"
	file, err := os.Open(table)
	if err != nil { // IPv6 may be off
		return
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Scan() // the heading
	for lines.Scan() {
		columns := strings.Fields(lines.Text())
		if len(columns) <= inode || columns[state] != listening { // listeners come first, and thousands of connections may follow
			break
		}
		if strings.HasSuffix(columns[address], fmt.Sprintf(":%04X", port)) {
			sockets["socket:["+columns[inode]+"]"] = columns[user]
		}
	}
}

// holdersOf returns the processes that have one of the sockets open. Linux hides the files of another user or group.
// If no holder is visible, it returns all such processes of the sockets' users.
func holdersOf(sockets map[string]string) []int {
	var visible, hidden []int
	users := slices.Collect(maps.Values(sockets))
	entries, _ := os.ReadDir("/proc") // without it, no process is found
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil || pid == 1 { // the pod's sandbox outlives the agent
			continue
		}
		dir := "/proc/" + entry.Name()
		var owner unix.Stat_t
		switch held, err := holds(dir, sockets); {
		case held:
			visible = append(visible, pid)
		case errors.Is(err, fs.ErrPermission) && unix.Stat(dir, &owner) == nil && slices.Contains(users, strconv.Itoa(int(owner.Uid))):
			hidden = append(hidden, pid)
		}
	}
	if len(visible) > 0 {
		return visible
	}
	return hidden
}

func holds(process string, sockets map[string]string) (bool, error) {
	files, err := os.ReadDir(process + "/fd")
	for _, file := range files {
		name, err := os.Readlink(process + "/fd/" + file.Name())
		if _, held := sockets[name]; held || errors.Is(err, fs.ErrPermission) {
			return held, err
		}
	}
	return false, err
}

func hasExited(process *os.File) bool {
	defer runtime.KeepAlive(process)
	n, _ := unix.Poll([]unix.PollFd{{Fd: int32(process.Fd()), Events: unix.POLLIN}}, 0) // an error costs one search
	return n != 0
}

// isExiting is false only if the process has certainly not begun to exit. Linux closes the connections of a process
// after it has set the flag PF_EXITING, and before hasExited is true.
func isExiting(process *os.File) bool {
	const flagsColumn, exiting = 6, 0x4 // the columns are counted after the program's name
	var info unix.PidfdInfo
	if unix.IoctlPidfdInfo(int(process.Fd()), &info) != nil {
		return true
	}
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", info.Pid)) // an error leaves no columns
	columns := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	if len(columns) <= flagsColumn {
		return true
	}
	flags, err := strconv.ParseUint(columns[flagsColumn], 10, 64)
	return err != nil || flags&exiting != 0 || hasExited(process) // its pid may have been reused
}

// exitStatus returns errRunning until the parent of the process has waited for it. It needs Linux 6.15.
func exitStatus(process *os.File) (syscall.WaitStatus, error) {
	defer runtime.KeepAlive(process)
	info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
	err := unix.IoctlPidfdInfo(int(process.Fd()), &info)
	if err != nil { // the process may have vanished during the call
		err = unix.IoctlPidfdInfo(int(process.Fd()), &info)
	}
	switch {
	case err != nil:
		return 0, errNoExitCode
	case info.Mask&unix.PIDFD_INFO_EXIT == 0:
		return 0, errRunning
	}
	return syscall.WaitStatus(info.Exit_code), nil
}

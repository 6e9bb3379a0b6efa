package node

import (
	"errors"
	"os"
	"strings"
)

// terminationLog is the file from which the kubelet takes the reason for a container's end
// into the status of the pod. Kubernetes makes it in each container.
const terminationLog = "/dev/termination-log"

// LeaveReason tells the kubelet in one line why this process ends, so that the conditions of
// the Producer or the WorkerPool name the cause. Outside of Kubernetes it does nothing.
func LeaveReason(err error) { leaveReason(terminationLog, err) }

func leaveReason(path string, err error) {
	file, openErr := os.OpenFile(path, os.O_WRONLY|os.O_TRUNC, 0)
	if openErr != nil {
		return // no container of Kubernetes, or one with the file elsewhere
	}
	defer file.Close()
	writeReason(file, err.Error())
}

func writeReason(file *os.File, reason string) {
	_, _ = file.WriteString(strings.ReplaceAll(reason, "\n", "; "))
}

// ExitCode is the status with which a process ends: 0 without an error, 2 when
// a setting was refused, which no restart mends, and 1 otherwise.
func ExitCode(err error) int {
	var setting *SettingError
	switch {
	case err == nil:
		return 0
	case errors.As(err, &setting):
		return 2
	}
	return 1
}

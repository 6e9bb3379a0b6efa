package agent

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"syscall"

	"github.com/workpull/operator/runtime/worker"
)

// Exit codes with which a command chooses its outcome. They are EX_DATAERR, EX_OSERR and EX_TEMPFAIL of sysexits.h.
const exitDead, exitBroken, exitSnoozed = 65, 71, 75

// exitKilled is the exit code with which a shell reports SIGKILL.
const exitKilled = 128 + int(syscall.SIGKILL)

// exitTimedOut is the exit code with which the command timeout reports its limit.
const exitTimedOut = 124

// exitPHPError is the exit code of an uncaught exception in PHP.
const exitPHPError = 255

// stackFrame matches a line of a stack trace in the languages that write the cause first: Java, JavaScript, C#, Ruby and PHP.
var stackFrame = regexp.MustCompile(`(?m)^([ \t]+(at|from)|#[0-9]+) .*(:[0-9]|\().*$`)

// outcomeOfExit returns what a worker.Handler returns for a process that has ended with that output.
func outcomeOfExit(status syscall.WaitStatus, stderr string, wroteStdout bool) error {
	if status.ExitStatus() == 0 {
		return nil
	}
	reason := reasonOfExit(status, stderr, wroteStdout)
	if wasKilled(status) {
		return worker.Unanswered(errors.New(reason)) // another job may have used up the memory
	}
	switch status.ExitStatus() {
	case exitDead:
		return worker.Dead(errors.New(reason))
	case exitBroken:
		return worker.Broken(errors.New(reason))
	case exitSnoozed:
		return fmt.Errorf("%s; %w", reason, worker.SnoozeForMaxBackoff())
	}
	return errors.New(reason)
}

func wasKilled(status syscall.WaitStatus) bool {
	return status.Signal() == syscall.SIGKILL || status.ExitStatus() == exitKilled
}

// reasonOfExit returns the status and the end of stderr, where programs name the cause, in at most maxReasonBytes.
// It never quotes stdout, which may be private.
func reasonOfExit(status syscall.WaitStatus, stderr string, wroteStdout bool) string {
	reason, text, note := fmt.Sprint("exit code ", status.ExitStatus()), cleanLines(stderr), ""
	switch {
	case status.Signaled():
		reason = "signal: " + status.Signal().String()
	case status.ExitStatus() == exitTimedOut:
		note = "; timeout(1) exits with this code at its time limit"
	case status.ExitStatus() == exitDead, status.ExitStatus() == exitSnoozed:
	case wroteStdout && (text == "" || status.ExitStatus() == exitPHPError):
		note = "; stdout was discarded: write errors to stderr, in PHP with -d display_errors=stderr"
	}
	room := maxReasonBytes - len(reason+": "+note)
	if len(text) > room {
		text = cmp.Or(cleanLines(stackFrame.ReplaceAllString(stderr, "")), text)
	}
	if text == "" {
		return reason + note
	}
	return reason + ": " + endOf(text, room) + note
}

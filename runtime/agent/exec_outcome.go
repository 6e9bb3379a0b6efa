package agent

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"syscall"

	"github.com/workpull/operator/runtime/worker"
)

// Exit codes with which a command chooses its outcome. They are EX_DATAERR and EX_TEMPFAIL of sysexits.h.
const exitDead, exitSnoozed = 65, 75

// exitKilled is the exit code with which a shell reports SIGKILL.
const exitKilled = 128 + int(syscall.SIGKILL)

// exitTimedOut is the exit code with which the command timeout reports its limit.
const exitTimedOut = 124

// stackFrame matches a line of a stack trace in the languages that write the cause first: Java, JavaScript, C#, Ruby and PHP.
var stackFrame = regexp.MustCompile(`(?m)^([ \t]+(at|from)|#[0-9]+) .*$`)

// outcomeOfExit returns what a worker.Handler returns for a process that has ended with that output.
func outcomeOfExit(status syscall.WaitStatus, stderr, stdout string) error {
	if status.ExitStatus() == 0 {
		return nil
	}
	if status.Signal() == syscall.SIGKILL || status.ExitStatus() == exitKilled {
		return worker.Unanswered(errors.New(reasonOfExit(status, stderr))) // another job may have used up the memory
	}
	output := stderr
	// PHP writes its errors to stdout. Binary output, or that of a stopped command, is only a part of a result.
	if oneLine(stderr) == "" && status.Exited() && status.ExitStatus() != exitTimedOut && !strings.Contains(stdout, "\x00") {
		output = stdout
	}
	reason := reasonOfExit(status, output)
	switch status.ExitStatus() {
	case exitDead:
		return worker.Dead(errors.New(reason))
	case exitSnoozed:
		return fmt.Errorf("%s; %w", reason, worker.SnoozeForMaxBackoff())
	}
	return errors.New(reason)
}

// reasonOfExit returns the status and the end of the output, where programs name the cause, in at most maxReasonBytes.
func reasonOfExit(status syscall.WaitStatus, output string) string {
	reason, note := fmt.Sprint("exit code ", status.ExitStatus()), ""
	if status.Signaled() {
		reason = "signal: " + status.Signal().String()
	} else if status.ExitStatus() == exitTimedOut {
		note = "; the command timeout exits so when its time limit is reached"
	}
	text, room := joinLines(output), maxReasonBytes-len(reason+": "+note)
	if len(text) > room {
		text = joinLines(stackFrame.ReplaceAllString(output, ""))
	}
	if text == "" {
		return reason + note
	}
	return reason + ": " + endOf(text, room) + note
}

func joinLines(text string) string {
	var lines []string
	for line := range strings.Lines(text) {
		if line = oneLine(line); line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, " | ")
}

package agent

import (
	"context"
	"os"
	"syscall"
	"time"
)

const (
	// stopGrace is the time from SIGTERM to SIGKILL for a canceled job.
	stopGrace = 5 * time.Second
	// leftoverGrace is how long the children of a command that has exited may continue, such as a tee that writes its last line.
	leftoverGrace = time.Second
	// groupPoll is the pause between two checks whether a process group is empty.
	groupPoll = 10 * time.Millisecond
)

// process is the command of one job. It leads a session and a process group. The session has no terminal,
// so a prompt for a password fails instead of stopping the job.
type process struct {
	pid    int
	exited <-chan syscall.WaitStatus
	stdin  *os.File
	stdout *stdoutCopy
	stderr *stderrCopy
}

func (r *runner) start(env []string, resultLimit int, log *jobLog, report, save func(string)) (*process, error) {
	childOut, stdout, err := openStdout(resultLimit)
	if err != nil {
		return nil, err
	}
	defer childOut.Close()
	childIn, stdin, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer childIn.Close()
	stderr, childErr, err := os.Pipe()
	if err != nil {
		_ = stdin.Close()
		return nil, err
	}
	defer childErr.Close()
	p := &process{stdin: stdin, stdout: stdout, stderr: copyStderr(log, filterProgress(stderr, report, save))}
	p.pid, p.exited, err = r.reaper.start(r.path, r.Args, &os.ProcAttr{
		Env: env, Files: []*os.File{childIn, childOut, childErr}, Sys: &syscall.SysProcAttr{Setsid: true},
	})
	if err != nil {
		_ = stdin.Close()
		return nil, err
	}
	return p, nil
}

// run writes the body, and returns when the command and its process group have ended or were killed. The end of ctx stops them.
// The error is then that of ctx even if the command exits with 0, as a shell's trap does unless it names a code.
func (p *process) run(ctx context.Context, body []byte, grace time.Duration) (status syscall.WaitStatus, err error) {
	go func() {
		_, _ = p.stdin.Write(body) // the command need not read it
		_ = p.stdin.Close()
	}()
	defer p.stdin.Close() // a daemon that has left the group may hold the other end
	select {
	case status = <-p.exited:
		p.killGroupAfter(leftoverGrace)
	case <-ctx.Done():
		err = ctx.Err()
		_ = syscall.Kill(-p.pid, syscall.SIGTERM) // it may just have ended
		p.killGroupAfter(grace)
	}
	p.stderr.await()
	return status, err
}

// killGroupAfter waits until the group is empty, and kills it if that takes longer than grace.
// It never signals a group that it has seen empty, because the ID may be given to another job.
func (p *process) killGroupAfter(grace time.Duration) {
	for begun := time.Now(); syscall.Kill(-p.pid, 0) == nil; time.Sleep(groupPoll) {
		if time.Since(begun) >= grace {
			_ = syscall.Kill(-p.pid, syscall.SIGKILL) // it may just have ended
			return
		}
	}
}

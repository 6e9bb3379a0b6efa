package agent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/workpull/operator/internal/mask"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/worker"
)

// startPause is how long the agent takes no jobs after it has failed to start a process.
const startPause = time.Second

// Command is an exec handler.
type Command struct {
	// Args begins with the program.
	Args []string
	// Stderr gets the standard error of all jobs, one line in each call. It must be safe for concurrent use.
	Stderr io.Writer
	// Guard may be nil. It is called with the process group of each job, and release is called when
	// the job has ended. Outside a container, it can kill the groups that outlive a killed agent.
	Guard func(group int) (release func())
}

// RunCommand starts a process for each job, and otherwise works like [Run]. It returns an error if the
// command cannot be started. If that is known before the first job, the error is a [*node.SettingError].
func RunCommand(ctx context.Context, c Command, environment map[string]string, options ...worker.Option) error {
	path, err := findProgram(c.Args)
	if err != nil {
		return err
	}
	if environment[podenv.PodName] != "" {
		var stop context.CancelFunc
		ctx, stop = signal.NotifyContext(ctx, otherStopSignals()...)
		defer stop()
	}
	ctx, exit := context.WithCancelCause(ctx)
	defer exit(nil)
	r := &runner{Command: c, path: path, inherited: inheritedEnv(environment), reaper: newReaper(), stopGrace: stopGrace, exit: exit,
		oom: newOOMKills("/sys/fs/cgroup"), reports: newOneWayReports(newLogger(environment)), secrets: mask.InEnvironment(environment)}
	defer r.reaper.stop()
	err = worker.Run(ctx, r.run, append([]worker.Option{worker.WithEnvironment(environment)}, options...)...)
	// worker.Run does not wait for canceled jobs, whose processes have stopGrace to end. This lock does.
	r.running.Lock()
	defer r.running.Unlock()
	if cause := context.Cause(ctx); errors.Is(cause, errCannotStart) {
		return errors.Join(cause, err)
	}
	return err
}

// otherStopSignals are those that the kubelet may send instead of SIGTERM. It uses the STOPSIGNAL of the
// user's image, which is SIGQUIT for PHP-FPM and SIGWINCH for Apache.
func otherStopSignals() []os.Signal {
	signals := []os.Signal{syscall.SIGQUIT, syscall.SIGHUP, syscall.SIGUSR1, syscall.SIGUSR2}
	terminal, err := os.Open("/dev/tty")
	if err != nil {
		return append(signals, syscall.SIGWINCH)
	}
	_ = terminal.Close() // with a terminal, SIGWINCH means that its size has changed
	return signals
}

var errCannotStart = errors.New("cannot start the command")

// runner runs the jobs of an exec handler.
type runner struct {
	Command
	oom       *oomKills
	path      string   // of the program
	inherited []string // the variables that all jobs have
	secrets   mask.Secrets
	reaper    *reaper
	reports   *oneWayReports
	stopGrace time.Duration
	exit      func(cause error) // drains the agent
	running   sync.RWMutex      // each job holds a read lock until its processes have ended or were killed
}

// run is a worker.Handler.
func (r *runner) run(ctx context.Context, job *worker.Job) error {
	r.running.RLock()
	unlock := sync.OnceFunc(r.running.RUnlock)
	defer unlock()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	env, err := jobEnv(r.inherited, job, worker.DeliveryOf(ctx), worker.LastAttempt(ctx))
	if err != nil {
		return worker.Dead(err)
	}
	id := job.ID // a daemon that keeps stderr open must not keep the job's body
	running, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	save := func(line string) { // the command cannot be told otherwise that it must move, or that the line is invalid
		if err := worker.Save(ctx, json.RawMessage(strings.TrimSpace(line))); err != nil {
			stop(err)
		}
	}
	p, err := r.start(env, worker.ResultLimit(ctx), newJobLog(ctx, job, r.Stderr, r.secrets), func(report string) { r.reports.take(ctx, id, report) }, save)
	if err != nil {
		return r.failedToStart(err)
	}
	if r.Guard != nil {
		defer r.Guard(p.pid)()
	}
	status, err := p.run(running, job.Body, r.stopGrace)
	if ctx.Err() == nil && running.Err() != nil {
		if err == nil { // it has exited before it could be stopped
			return context.Cause(running)
		}
		err = context.Cause(running)
	}
	stdout, unread := p.stdout.take()
	if err != nil {
		// A killed process can stay, for example in a call to a lost file server. It keeps its slot, but not the agent.
		unlock()
		<-p.exited
		return err
	}
	if unread != nil {
		return fmt.Errorf("read the command's standard output: %w", unread)
	}
	if worker.ResultLimit(ctx) > 0 {
		worker.SetResult(ctx, stdout, "")
	}
	if wasKilled(status) && r.oom.explains() {
		return worker.Unanswered(errors.New("out of memory: the kernel killed the command; see resources.limits.memory of container worker"))
	}
	return outcomeOfExit(status, r.secrets.Text(p.stderr.end.String()), len(stdout) > 0)
}

// failedToStart snoozes the job, which has not run. A shortage may pass. Any other cause ends the
// agent, so that the message reaches the pod's status.
func (r *runner) failedToStart(cause error) error {
	err := fmt.Errorf("%w %q: %w%s", errCannotStart, r.Args[0], withoutPath(cause), startHint(cause))
	switch errno, _ := errors.AsType[syscall.Errno](cause); errno {
	case syscall.EAGAIN, syscall.ENOMEM, syscall.EMFILE, syscall.ENFILE, syscall.ETXTBSY:
	case syscall.EBADF: // the child has moved a descriptor beyond the limit of open files
	default:
		if _, changed := findProgram(r.Args); changed != nil { // it was fine at the start
			err = fmt.Errorf("%w any more: %s", errCannotStart, changed.Error())
		}
		r.exit(err)
	}
	return fmt.Errorf("%w; %w", err, worker.Unavailable(startPause))
}

func startHint(cause error) string {
	switch {
	case errors.Is(cause, syscall.ENOENT):
		return " (the program may need a loader that the image lacks, as a glibc program does on Alpine)"
	case errors.Is(cause, syscall.ENOEXEC):
		return " (the program may be built for another system or processor)"
	}
	return ""
}

// withoutPath drops the operation and the path from an error of package os.
func withoutPath(err error) error {
	if wrapper, ok := errors.AsType[*os.PathError](err); ok {
		return wrapper.Err
	}
	return err
}

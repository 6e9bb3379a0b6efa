package dev

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/podenv"
)

const (
	// The pause before a restart doubles. Its limit is far below the kubelet's, because a person is fixing the program.
	firstBackoff, maxBackoff = 500 * time.Millisecond, 8 * time.Second
	// steadyAfter is how long a process must have been ready for the pause to start over.
	steadyAfter = 10 * time.Second
	// slowStart is the time after which the log explains what a process needs to become ready.
	slowStart = 15 * time.Second
	// goRunHint follows the advice for a Go program.
	goRunHint = ". The first `go run` can take a few minutes to compile"
)

// instance runs the main containers of a pod as processes, and restarts them when one ends.
type instance struct {
	machine *machine
	pod     *corev1.Pod
	ports   portSet
	// commands is called before each start. It may change ports.
	commands func() (commands, error)
	// startupDeadline is how long a process may take to become ready.
	startupDeadline time.Duration
	// readyHint says what the user's program must do to become ready.
	readyHint string

	phase    scaling.Phase
	since    time.Time // when the phase began
	run      *run      // nil while there is no process
	exits    int       // not counting the exit after stop
	lastExit string
	// startError is the program's own line about its last exit, if it had not become ready.
	startError string
	backoff    time.Duration
	startAt    time.Time // the end of the backoff
}

func newInstance(m *machine, pod *corev1.Pod, now time.Time) *instance {
	return &instance{machine: m, pod: pod, phase: scaling.Starting, since: now}
}

// step starts the process if it is due, or else follows it.
func (i *instance) step(now time.Time) {
	if i.run == nil {
		if i.phase != scaling.Terminating && !now.Before(i.startAt) {
			i.start(now)
		}
		return
	}
	if i.run.killHung() {
		i.machine.say("Killed the handler of %s: it needs a restart, or did not stop a job that was canceled or timed out.", i.pod.Name)
	}
	i.stepLoop(now)
	switch exit, ended := i.run.step(); {
	case ended:
		if i.phase != scaling.Terminating {
			i.fail(exit, now)
		}
		i.run.release()
		i.run = nil
	case i.phase == scaling.Terminating:
		if grace := time.Duration(*i.pod.Spec.TerminationGracePeriodSeconds) * time.Second; now.Sub(i.since) >= grace {
			i.kill("it did not stop within " + grace.String())
		}
	case i.run.loopAwaitsRestart: // the agent stays ready for a while
	case i.run.probe.ready.Load():
		// A process that got SIGTERM may have exited since its last answer.
		if i.phase != scaling.Ready && !i.run.signaled && i.run.probe.pid.Load() != 0 && i.pid() == 0 {
			i.machine.say("%s left its process group, so it cannot be stopped. Run it without wrappers such as timeout or setsid.", i.pod.Name)
		}
		i.enter(scaling.Ready, now)
	case i.phase == scaling.Ready, i.phase == scaling.NotReady:
		i.enter(scaling.NotReady, now)
	default:
		i.checkStartup(now.Sub(i.run.began))
	}
}

func (i *instance) start(now time.Time) {
	if i.exits > 0 {
		i.machine.say("Restarting %s.", i.pod.Name)
	}
	c, err := i.commands()
	if err == nil {
		i.run, err = startRun(c, i.ports[podenv.HealthPort], i.log, now)
	}
	if err != nil {
		i.fail(err.Error(), now)
	}
}

func (i *instance) log(line string) { i.machine.console.Log(i.pod.Name, line) }

// stepLoop restarts a pull loop without its agent, as the kubelet does. The agent does not notice the loop's exit.
// Its drain would wait for answers that never come, and its death would cost jobs an attempt that have not run.
func (i *instance) stepLoop(now time.Time) {
	switch exit, ended := i.run.loopEnded(); {
	case !ended:
	case !i.run.loopAwaitsRestart:
		i.run.loopAwaitsRestart = true
		i.fail(exit, now)
	case !now.Before(i.startAt):
		i.machine.say("Restarting the handler of %s.", i.pod.Name)
		if err := i.run.restartLoop(i.log); err != nil {
			i.fail(err.Error(), now)
			return
		}
		i.run.loopAwaitsRestart = false
	}
}

// fail schedules a restart. The instance is Failing until it is ready again.
func (i *instance) fail(exit string, now time.Time) {
	if i.phase == scaling.Ready && now.Sub(i.since) >= steadyAfter {
		i.backoff = 0
	}
	if i.startError = ""; i.run != nil && (i.phase == scaling.Starting || i.phase == scaling.Failing) {
		i.startError = i.run.complaint.String()
	}
	i.backoff = min(max(2*i.backoff, firstBackoff), maxBackoff)
	i.exits, i.lastExit, i.startAt = i.exits+1, exit, now.Add(i.backoff)
	if i.phase != scaling.Terminating {
		i.enter(scaling.Failing, now)
	}
	i.machine.say("%s ended (%s).", i.pod.Name, exit)
}

func (i *instance) checkStartup(took time.Duration) {
	switch {
	case took >= i.startupDeadline:
		i.kill("it was not ready within its startup deadline of " + i.startupDeadline.String())
	case took >= slowStart && !i.run.explained:
		i.run.explained = true
		i.machine.say("%s", i.notReadyYet())
	}
}

func (i *instance) notReadyYet() string {
	return i.pod.Name + " is not ready yet. Its program must " + i.readyHint + "."
}

func (i *instance) kill(why string) {
	if !i.run.killed {
		i.machine.say("Killing %s: %s.", i.pod.Name, why)
		i.run.kill()
	}
}

func (i *instance) enter(phase scaling.Phase, now time.Time) {
	if i.phase != phase {
		i.phase, i.since = phase, now
	}
}

// stop asks the processes to end.
func (i *instance) stop(now time.Time) {
	if i.run != nil {
		i.run.terminate()
	}
	i.enter(scaling.Terminating, now)
}

func (i *instance) stopped() bool { return i.phase == scaling.Terminating && i.run == nil }

// pid returns the ID of the process that answers the probe, or 0.
func (i *instance) pid() int {
	if i.run == nil {
		return 0
	}
	return i.run.pid()
}

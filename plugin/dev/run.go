package dev

import (
	"crypto/rand"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/plugin/dev/process"
)

// commands are the processes of a pod.
type commands struct {
	// main answers the probes. In a pool with a handler it is the agent.
	main process.Command
	// handler is the user's HTTP server or pull loop, or nil.
	handler *process.Command
	// pulls is set if the handler is a pull loop.
	pulls bool
}

// run is one start of an instance's commands. An agent and its handler start and end together,
// except that a pull loop is restarted alone.
type run struct {
	commands          commands
	loopAwaitsRestart bool
	main              *process.Group
	handler           *process.Group // nil without one
	agentDir          string         // for the files of the agent and of serve; "" without a handler
	probe             *probe
	began             time.Time
	explained, killed bool
	signaled          bool      // main was sent SIGTERM
	handlerSignaled   bool      // the handler was sent SIGTERM
	exit              string    // of the process that ended first
	complaint         complaint // of the user's program
}

func startRun(c commands, healthPort int, output func(line string), now time.Time) (*run, error) {
	r := &run{commands: c, began: now}
	var err error
	mainOutput := r.complaint.reading(output)
	if c.handler != nil {
		mainOutput = output
		r.agentDir = filepath.Join(os.TempDir(), "workpull-"+rand.Text()[:16])
		serveFile, handler := podenv.ServeFile+"="+filepath.Join(r.agentDir, "serve"), *c.handler
		c.main.Env = append(slices.Clip(c.main.Env), serveFile, podenv.HungFile+"="+filepath.Join(r.agentDir, "hung"))
		if !c.pulls {
			handler.Env = append(slices.Clip(handler.Env), serveFile)
		}
		if r.handler, err = process.Start(handler, r.complaint.reading(output)); err != nil {
			return nil, err
		}
	}
	if r.main, err = process.Start(c.main, mainOutput); err != nil {
		if r.handler != nil {
			r.handler.Stop(0)
		}
		return nil, err
	}
	r.probe = startProbe(healthPort)
	return r, nil
}

// step reports whether all processes have ended. When only one has, it ends the other. The handler
// gets SIGTERM after the agent's drain, as in a pod.
func (r *run) step() (exit string, ended bool) {
	mainExit, mainEnded := r.main.Ended()
	if r.handler == nil || r.commands.pulls && !mainEnded {
		return mainExit, mainEnded
	}
	handlerExit, handlerEnded := r.handler.Ended()
	switch {
	case r.exit != "": // the first exit is the cause
	case handlerEnded:
		r.exit = handlerExit
	case mainEnded:
		r.exit = "agent: " + mainExit
	}
	switch {
	case handlerEnded && !mainEnded:
		r.terminate() // the agent reports the failed jobs before it exits
	case mainEnded && !r.signaled: // the agent has crashed
		r.handler.Kill()
	case mainEnded && !r.handlerSignaled:
		r.handlerSignaled = true
		r.handler.Terminate(0)
	}
	return r.exit, mainEnded && handlerEnded
}

// killHung kills the handler if its agent asks for that, as the preStop hook does in a pod. It reports whether it did.
func (r *run) killHung() bool {
	if r.handler == nil {
		return false
	}
	agent, err := net.DialUnix("unix", nil, &net.UnixAddr{Name: filepath.Join(r.agentDir, podenv.KillSocket)})
	if err != nil {
		return false
	}
	defer agent.Close() // the agent then ends the attempt
	r.handler.Kill()
	return true
}

// release frees what the run holds after its processes have ended.
func (r *run) release() {
	r.probe.stop()
	_ = os.RemoveAll(r.agentDir) // it does nothing for "", and a leftover does no harm
}

// loopEnded reports whether a pull loop has ended while its agent runs.
func (r *run) loopEnded() (exit string, ended bool) {
	if _, mainEnded := r.main.Ended(); !r.commands.pulls || mainEnded || r.killed {
		return "", false
	}
	return r.handler.Ended()
}

func (r *run) restartLoop(output func(line string)) error {
	handler, err := process.Start(*r.commands.handler, r.complaint.reading(output))
	if err == nil {
		r.handler = handler
	}
	return err
}

// terminate signals only once, because a second SIGTERM would end the drain.
func (r *run) terminate() {
	if !r.signaled {
		r.signaled = true
		r.main.Terminate(r.pid())
	}
}

func (r *run) kill() {
	r.killed = true
	r.main.Kill()
	if r.handler != nil {
		r.handler.Kill()
	}
}

// pid returns the ID of the process that answers the probe, or 0.
func (r *run) pid() int {
	if pid := int(r.probe.pid.Load()); r.main.Has(pid) {
		return pid
	}
	return 0
}

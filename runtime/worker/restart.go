package worker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/podenv"
)

// ErrBroken is wrapped in the error of [Run] if the process must be restarted. Either a handler has returned [Broken], or
// the process has failed every job for a while. The caller must end the process.
var ErrBroken = errors.New(podenv.Broken)

// restartSlack is added to the time for which the producer expects the running jobs to go on.
const restartSlack = 5 * time.Second

// noteBroken stops the worker from taking jobs, before the outcome of the job that has broken it is reported.
func (p *process) noteBroken(id string, err error) {
	if p.broken.Swap(true) {
		return
	}
	cause := fmt.Errorf("%w, because job %.200q has broken it: %.300s", ErrBroken, id, p.secrets.Error(err).Error())
	p.logger.Warn("a job has broken the handler; taking no jobs, and restarting it when the other jobs have ended", "id", id)
	p.gate.hold(p.handlers, cause)
	go p.restart(cause, forever)
}

// restartIfFailing is called when the producer has seen this process fail every job. An outage looks the same, so the
// worker goes on after all if its running jobs last.
func (p *process) restartIfFailing(within time.Duration) {
	cause := fmt.Errorf("%w, because it has failed every job while no other worker succeeded", ErrBroken)
	p.logger.Warn("every job fails; taking no jobs, and restarting the handler when the running jobs have ended")
	release := p.gate.hold(p.handlers, cause)
	if !p.restart(cause, within+restartSlack) {
		p.logger.Info("a job goes on running, so the handler is not restarted")
		release()
	}
}

// restart waits for the running jobs, and reports false if they outlast its patience. It then ends the worker.
func (p *process) restart(cause error, patience time.Duration) bool {
	for begun := p.clock.Now(); ; {
		if !p.gate.sleep(p.handlers, restartPoll) { // a slot may have been about to start a job
			return true
		}
		if p.gate.running.Load() == 0 {
			break
		}
		if p.clock.Since(begun) > patience {
			return false
		}
	}
	if p.kill != nil && !p.awaitKill(cause) {
		cause = fmt.Errorf("%w; %w", cause, ErrNotKilled)
	}
	p.leave(cause)
	return true
}

const restartPoll = 100 * time.Millisecond

// ErrNotKilled is wrapped together with [ErrBroken] if the function of [WithKill] has not returned in time.
var ErrNotKilled = errors.New("nothing has killed it")

// awaitKill has the handler's process killed, and reports whether that has happened.
func (p *process) awaitKill(cause error) bool {
	killing, cancel := context.WithCancel(p.handlers)
	defer cancel()
	killed := make(chan struct{})
	go func() { p.kill(killing); close(killed) }()
	p.awaitingKill.Store(killed, cause)
	defer p.awaitingKill.Delete(killed)
	timer := p.clock.NewTimer(killPatience)
	defer timer.Stop()
	select {
	case <-killed:
	case <-p.draining:
	case <-timer.C():
		return false
	}
	return true
}

package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/workpull/operator/runtime/producer"
)

// attack is a way to end a worker.
type attack struct {
	what  string // precedes the worker's name in a sentence
	label string // in the plots
	// abrupt reports whether the worker ends at once, so that its job must run again.
	abrupt bool
	do     func(context.Context, worker) error
}

// fault is an attack on the worker of one job, and what became of the job.
type fault struct {
	attack
	job     string
	worker  string
	process string // begins the identities of the worker's endpoints
	at      time.Time
	resumed time.Duration // until the job ran elsewhere or was done
	how     string
}

// recoverTimeout is how long a killed worker's job may take to run again. The
// summary reports how long it took.
const recoverTimeout = 2 * time.Minute

// slowJob is how long the job of a fault takes. Other jobs end before a signal
// reaches their worker. It must be less than the pool's drain timeout.
const slowJob = 5 * time.Second

// planFaults makes two jobs slow, and returns a fault for the worker of each.
func (d *demo) planFaults(jobs []job) []*fault {
	first, second := &jobs[len(jobs)/8], &jobs[len(jobs)*3/8]
	first.minDuration, second.minDuration = slowJob, slowJob
	attacks := d.platform.attacks()
	return []*fault{{attack: attacks[0], job: first.id}, {attack: attacks[1], job: second.id}}
}

// inject attacks the worker that runs the fault's job, and follows the job.
func (d *demo) inject(ctx context.Context, f *fault) error {
	w, identity, err := d.findWorker(ctx, f.job)
	if err != nil {
		return err
	}
	if err := f.do(ctx, w); err != nil {
		return fmt.Errorf("%s %s: %w", f.what, w.name, err)
	}
	f.worker, f.process, f.at = w.name, processOf(identity), time.Now()
	d.out.say("%s %s, which runs %s", f.what, f.worker, f.job)
	if err := d.follow(ctx, f); err != nil {
		return err
	}
	d.out.say("job %s %s %.2f s later", f.job, f.how, f.resumed.Seconds())
	return nil
}

// findWorker waits until a job runs, and returns its worker. It fails if the
// job is done first.
func (d *demo) findWorker(ctx context.Context, id string) (w worker, identity string, err error) {
	missed := false
	err = poll(ctx, "the worker of job "+id, func(ctx context.Context) (string, error) {
		state, err := d.services.state(ctx, id)
		missed = state.State == producer.Done
		if missed || err != nil {
			return "", err
		}
		if state.Worker == "" {
			return "no worker has the job", nil
		}
		o, err := d.observe(ctx)
		var found bool
		w, identity, found = o.workerOf(id)
		if !found {
			return "no worker has started the job", err
		}
		return "", nil
	})
	if missed {
		err = fmt.Errorf("job %s was done before its worker could be killed", id)
	}
	return w, identity, err
}

// follow waits until the job of a fault runs elsewhere or is done.
func (d *demo) follow(ctx context.Context, f *fault) error {
	ctx, cancel := context.WithTimeoutCause(ctx, recoverTimeout, errors.New("it took too long"))
	defer cancel()
	for {
		state, err := d.services.state(ctx, f.job)
		switch {
		case err != nil:
		case state.State == producer.Done && f.abrupt:
			return fmt.Errorf("job %s was done without running again: %s %s came too late or had no effect", f.job, f.what, f.worker)
		case state.State == producer.Done:
			f.resumed, f.how = time.Since(f.at), "was done"
			return nil
		case state.State == producer.Running && state.Pod != "" && !strings.HasPrefix(state.Worker, f.process):
			f.resumed, f.how = time.Since(f.at), "ran in "+state.Pod
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("follow job %s of %s: %w", f.job, f.worker, errors.Join(context.Cause(ctx), err))
		case <-time.After(20 * time.Millisecond):
		}
	}
}

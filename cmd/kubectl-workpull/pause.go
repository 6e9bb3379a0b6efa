package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

func pauseCommand() *cobra.Command {
	return suspendCommand(true, "paused", &cobra.Command{
		Use:   "pause (PRODUCER [--lane NAME] | pool/POOL)",
		Short: "Remove the workers of a Producer or of one pool, or hold back one lane",
		Long: `Set spec.suspend of one pool, or of all pools of a Producer. Running jobs finish,
and then the pools have no workers. The Producer still accepts jobs.

With --lane, add that lane to spec.pausedLanes of the Producer instead. Its jobs
then wait, and the pools go on with the other lanes.`,
		Example: "  kubectl workpull pause mails\n  kubectl workpull pause pool/mailers\n  kubectl workpull pause mails --lane newsletters",
	})
}

func resumeCommand() *cobra.Command {
	return suspendCommand(false, "resumed", &cobra.Command{
		Use:     "resume (PRODUCER [--lane NAME] | pool/POOL)",
		Short:   "Undo pause, so that the pools start workers again",
		Long:    "Remove spec.suspend from one pool, or from all pools of a Producer.\nWith --lane, remove that lane from spec.pausedLanes of the Producer instead.\nThat also ends a pause that a client or the dashboard has begun.",
		Example: "  kubectl workpull resume mails\n  kubectl workpull resume pool/mailers\n  kubectl workpull resume mails --lane newsletters",
	})
}

type suspendFlags struct {
	connection
	suspend bool
	done    string // "paused" or "resumed"
	lanes   []string
	wait    bool
	timeout time.Duration
}

func suspendCommand(suspend bool, done string, command *cobra.Command) *cobra.Command {
	f := &suspendFlags{suspend: suspend, done: done}
	command.Args = takes(1, 1)
	command.Long += `

The command waits until the operator has acted, but not for jobs or new workers.
After the time-out, its exit status is 1, and the change stays in the spec.`
	command.Flags().StringArrayVar(&f.lanes, "lane", nil, "`name` of a lane, to change only that; can be repeated")
	command.Flags().BoolVar(&f.wait, "wait", true, "wait for the operator; --wait=false only changes the spec")
	command.Flags().DurationVar(&f.timeout, "timeout", 30*time.Second, "how long to wait for the operator")
	return f.attach(command, poolNames, f.run)
}

func (f *suspendFlags) run(ctx context.Context, arguments []string) error {
	if f.timeout <= 0 {
		return fmt.Errorf("--timeout is %s: want a duration such as 2m, or --wait=false", f.timeout)
	}
	if len(f.lanes) > 0 {
		return f.changeLanes(ctx, arguments[0])
	}
	p, pools, err := f.pools(ctx, arguments[0])
	if err != nil {
		return err
	}
	if len(pools) == 0 {
		f.note("%s", noPools(p))
		return errReported
	}
	var failures []error
	var stored []site.Pool
	for _, pool := range pools {
		if err := f.site.Suspend(ctx, pool.Name, f.suspend); err != nil {
			failures = append(failures, fmt.Errorf("pool/%s: %w", pool.Name, err))
			continue
		}
		if stored = append(stored, pool); pool.SuspendApplier != "" && pool.Suspended != f.suspend {
			f.note("Warning: the manifest of pool/%s has suspend: %t, so the next apply by %s undoes this. To prevent that, remove the field from the manifest.",
				pool.Name, pool.Suspended, pool.SuspendApplier)
		}
	}
	pending := f.await(ctx, stored)
	for _, pool := range stored {
		if cause := pending[pool.Name]; cause != "" {
			failures = append(failures, fmt.Errorf("pool/%s is not %s yet, although the change was stored: %s", pool.Name, f.done, cause))
			continue
		}
		changed := pool.Suspended != f.suspend
		if f.object(map[string]any{"pool": pool.Name, "suspended": f.suspend, "changed": changed}); changed {
			f.text("pool/%s %s", pool.Name, f.done)
		} else {
			f.text("pool/%s unchanged", pool.Name)
		}
	}
	return errors.Join(failures...)
}

// changeLanes stores each lane's change, and waits until the producer follows them.
func (f *suspendFlags) changeLanes(ctx context.Context, argument string) error {
	p, err := f.producer(ctx, argument)
	if err != nil {
		return err
	}
	p.Patience, p.Waiting = 0, nil
	var failures []error
	var stored []string
	changed := map[string]bool{}
	var status *job.Status
	if !f.suspend {
		asking, cancel := context.WithTimeout(ctx, topTimeout)
		defer cancel()
		status, _ = p.Status(asking) // the manifest can be changed while the producer is away
	}
	for _, lane := range f.lanes {
		change, err := f.site.PauseLane(ctx, p.Name, lane, f.suspend)
		if l := site.Lane(status, lane); err == nil && l != nil && l.PausedByClient {
			change.Changed, err = true, p.EndClientPause(ctx, lane)
		}
		if err != nil {
			failures = append(failures, err)
			continue
		}
		if stored, changed[lane] = append(stored, lane), changed[lane] || change.Changed; change.Applier != "" {
			f.note("Warning: the manifest of %s has pausedLanes, so the next apply by %s undoes this. To prevent that, remove the field from the manifest.", p.Name, change.Applier)
		}
	}
	pending := f.awaitLanes(ctx, p, stored)
	for _, lane := range stored {
		if cause := pending[lane]; cause != "" {
			failures = append(failures, fmt.Errorf("the lane %s is not %s yet, although the change was stored: %s", lane, f.done, cause))
			continue
		}
		if f.object(map[string]any{"producer": p.Name, "lane": lane, "paused": f.suspend, "changed": changed[lane]}); changed[lane] {
			f.text("lane %s %s", lane, f.done)
		} else {
			f.text("lane %s unchanged", lane)
		}
	}
	return errors.Join(failures...)
}

// awaitLanes is like await, for the lanes of a Producer.
func (f *suspendFlags) awaitLanes(ctx context.Context, p *site.Producer, lanes []string) (pending map[string]string) {
	if !f.wait || len(lanes) == 0 {
		return nil
	}
	poll(ctx, f.timeout, func(ctx context.Context) bool {
		ctx, cancel := context.WithTimeout(ctx, topTimeout)
		defer cancel()
		status, err := p.Status(ctx)
		pending = map[string]string{}
		for _, name := range lanes {
			if err != nil {
				pending[name] = err.Error()
			} else if lane := site.Lane(status, name); (lane != nil && lane.Paused) != f.suspend {
				pending[name] = "the producer has not loaded it; kubectl describe producer " + p.Name + " says why"
			}
		}
		return len(pending) == 0
	})
	return pending
}

// await waits until the change is in effect. It returns the cause for each pool in which it is not, by name.
func (f *suspendFlags) await(ctx context.Context, pools []site.Pool) map[string]string {
	if !f.wait || len(pools) == 0 {
		return nil
	}
	pending := map[string]string{}
	for _, pool := range pools {
		pending[pool.Name] = "its status could not be read"
	}
	poll(ctx, f.timeout, func(ctx context.Context) bool {
		current, err := f.site.Pools(ctx)
		if err != nil {
			return false
		}
		left := map[string]string{}
		for _, pool := range current {
			switch {
			case pending[pool.Name] == "":
			case pool.Suspended != f.suspend:
				left[pool.Name] = "another writer, such as a GitOps tool, has changed spec.suspend back"
			case pool.Pending != "":
				left[pool.Name] = pool.Pending
			}
		}
		pending = left
		return len(pending) == 0
	})
	return pending
}

// poll reports whether done returns true before the time-out. It lets each call finish, so there is at least one.
func poll(ctx context.Context, timeout time.Duration, done func(context.Context) bool) bool {
	waiting, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for pause := 100 * time.Millisecond; !done(ctx); pause = min(2*pause, time.Second) {
		if sleep.For(waiting, pause) != nil {
			return false
		}
	}
	return true
}

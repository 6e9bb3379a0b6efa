package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/site"
)

// rolloutInterval is the time between two looks at a rollout.
const rolloutInterval = time.Second

// restartPatience is how long restart waits for the operator before it warns.
const restartPatience = 3 * time.Second

var errRolloutTimedOut = errors.New("timed out waiting for the rollout")

type restartFlags struct {
	connection
	yes bool
}

func restartCommand() *cobra.Command {
	f := new(restartFlags)
	command := &cobra.Command{
		Use:   "restart (PRODUCER | pool/POOL)",
		Short: "Replace the pods of a Producer or of a pool",
		Long: `Replace a Producer's own pods and its relays, or the workers of a pool. Workers
finish their jobs first. New pods get the operator's current default images for
producers, relays and agents.

A memory or ephemeral queue is lost with its pod. The command refuses to restart
such a producer while it has jobs, or periodic entries that clients have made,
unless you add --yes.

In local mode, the command replaces only workers, so that they load your changed
code. A Producer stands for all its pools there.`,
		Example: "  kubectl workpull restart pool/mailers\n  kubectl workpull restart mails && kubectl workpull rollout status mails",
		Args:    takes(1, 1),
	}
	command.Flags().BoolVarP(&f.yes, "yes", "y", false, "restart a producer even if that loses jobs or periodic entries")
	return f.attach(command, poolNames, f.run)
}

func (f *restartFlags) run(ctx context.Context, arguments []string) error {
	if err := f.open(ctx); err != nil {
		return err
	}
	if site.IsLocal(f.site) {
		return f.restartLocal(ctx, arguments[0])
	}
	o, err := f.openObject(ctx, arguments[0])
	if err != nil {
		return err
	}
	if o.Pool != nil && o.Pool.Spec.Paused {
		return fmt.Errorf("%s has spec.paused, so no worker would be replaced: remove that first", o)
	}
	if o.Pool != nil && o.Pool.Status.UndoneRevision != "" {
		return fmt.Errorf("the template of %s was undone, and a restart would bring it back: apply the earlier template first", o)
	}
	if place := volatileQueue(o); place != "" {
		loss, harmless := lossOf(ctx, f.site, o.Name)
		if !f.yes && !harmless {
			return fmt.Errorf("the queue of %s is %s, so a restart would lose %s: add --yes to do it", o, place, loss)
		}
		f.note("Warning: the queue is %s, so the restart loses %s, and any that arrive until the pod ends.", place, loss)
	}
	if err := o.Restart(ctx, time.Now()); err != nil {
		return err
	}
	f.object(map[string]any{"object": o.String(), "restarted": true})
	f.text("%s restarted", o)
	if !poll(ctx, restartPatience, o.Seen) {
		f.note("Warning: the operator has not seen the restart yet, so no pod is being replaced. Check that it runs.")
	}
	f.note("Wait for it: %s", f.command("rollout", "status", o.String()))
	return nil
}

func (f *restartFlags) restartLocal(ctx context.Context, argument string) error {
	p, pools, err := f.pools(ctx, argument)
	if err != nil {
		return err
	}
	if len(pools) == 0 {
		return errors.New(noPools(p))
	}
	for _, pool := range pools {
		if err := site.RestartLocal(ctx, f.site, pool.Name); err != nil {
			return err
		}
		f.object(map[string]any{"object": "pool/" + pool.Name, "restarted": true})
		f.text("pool/%s restarted", pool.Name)
	}
	return nil
}

// volatileQueue says where a queue is that ends with its pod. It returns "" for other queues, and for a pool.
func volatileQueue(o *site.Object) string {
	switch {
	case o.Producer == nil:
	case o.Producer.Spec.Queue.Memory != nil:
		return "in memory"
	case o.Producer.Spec.Queue.Embedded != nil && o.Producer.Spec.Queue.Embedded.Ephemeral:
		return "on an ephemeral volume"
	}
	return ""
}

// lossOf describes what a Producer would lose with its queue. It asks the producer itself, because the counts in the
// Producer's status are some seconds old.
func lossOf(ctx context.Context, where site.Site, producer string) (loss string, harmless bool) {
	const unknown = "its unfinished jobs, which cannot be counted now"
	ctx, cancel := context.WithTimeout(ctx, topTimeout)
	defer cancel()
	p, err := where.Producer(ctx, producer)
	if err != nil {
		return unknown, false
	}
	s, err := p.Status(ctx)
	if err != nil {
		return unknown, false
	}
	jobs := s.Waiting + s.InFlight + s.Delayed + s.Scheduled + s.Dead
	if loss = display.Counted(jobs, "unfinished or dead job"); s.Periodic == 0 {
		return loss, jobs == 0
	}
	for entry, err := range p.ListPeriodic(ctx, "") {
		if err != nil {
			return loss + " and any periodic entries that clients have made", false
		}
		if !entry.Manifest {
			return fmt.Sprintf("%s and the periodic entries that clients have made, such as %q", loss, entry.Name), false
		}
	}
	return loss, jobs == 0
}

type rolloutFlags struct {
	connection
	watch   bool
	timeout time.Duration
}

func rolloutCommand() *cobra.Command {
	f := new(rolloutFlags)
	status := &cobra.Command{
		Use:   "status (PRODUCER | pool/POOL)",
		Short: "Wait until all pods have the latest template",
		Long: `Wait until a Producer or a pool is Ready, and its old pods have finished. The exit
status is 1 if the rollout is stuck or paused, or after the time-out.`,
		Example: "  kubectl workpull rollout status pool/mailers --timeout 10m",
		Args:    takes(1, 1),
	}
	status.Flags().BoolVarP(&f.watch, "watch", "w", true, "wait for the end; --watch=false prints the current state")
	status.Flags().DurationVar(&f.timeout, "timeout", 0, "how long to wait; 0 waits without a limit")
	rollout := &cobra.Command{
		Use:                "rollout (status | undo | accept) (PRODUCER | pool/POOL)",
		Short:              "Wait for a rollout, undo it or accept it",
		Example:            status.Example,
		FParseErrWhitelist: cobra.FParseErrWhitelist{UnknownFlags: true},
		RunE: func(*cobra.Command, []string) error {
			return errors.New("want kubectl workpull rollout status, undo or accept, or kubectl workpull restart")
		},
	}
	rollout.AddCommand(f.attach(status, poolNames, f.run), undoCommand(), acceptCommand())
	return rollout
}

func (f *rolloutFlags) run(ctx context.Context, arguments []string) error {
	if f.timeout < 0 {
		return fmt.Errorf("--timeout is %s: want a duration such as 10m, or 0 to wait for ever", f.timeout)
	}
	o, err := f.openObject(ctx, arguments[0])
	if err != nil {
		return err
	}
	if err := f.await(ctx, o.String(), o.Rollout); err != nil {
		return err
	}
	if o.Pool != nil && o.Pool.Status.UndoneRevision != "" {
		f.note("Warning: spec.template was undone, so the workers get an earlier template. To return to it: %s", f.redo(o))
	}
	return nil
}

// await prints each new state of a rollout until it ends. It outlasts an API server that does not answer.
func (f *rolloutFlags) await(ctx context.Context, name string, look func(context.Context) (site.Rollout, error)) error {
	if f.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, f.timeout, errRolloutTimedOut)
		defer cancel()
	}
	var last site.Rollout
	for since := time.Now(); ; {
		r, err := look(ctx)
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("%w of %s%s", context.Cause(ctx), name, display.Optional(": %s", last.Message))
		case err != nil && (!f.watch || apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err)):
			return err
		case err != nil:
			f.waiting("Waiting for the cluster: ", err.Error())
			r = last
		case r != last:
			f.object(r)
		}
		if r.Faulty != last.Faulty || r.Patience != last.Patience {
			since = time.Now()
		}
		switch {
		case r.Done:
			f.text("%s successfully rolled out", name)
			return nil
		case r.Faulty && time.Since(since) >= r.Patience:
			return fmt.Errorf("the rollout of %s is stuck: %s: %s", name, r.Reason, r.Message)
		case r.Message != last.Message:
			f.text("Waiting for the rollout of %s: %s", name, r.Message)
		}
		if last = r; !f.watch {
			return nil
		}
		_ = sleep.For(ctx, rolloutInterval) // the next look notices the end of ctx
	}
}

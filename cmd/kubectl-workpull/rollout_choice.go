package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/plugin/site"
)

// choicePatience is how long undo and accept wait for each answer of the operator.
const choicePatience = 20 * time.Second

func undoCommand() *cobra.Command {
	c := new(connection)
	command := &cobra.Command{
		Use:   "undo pool/POOL",
		Short: "Give a pool's workers the previous template",
		Long: `Give a pool's workers the latest earlier template that has not failed. The pool
stays with it, even if it fails jobs.

The command leaves spec.template as it is, so it holds if the same manifest is
applied again. It ends with the next change that replaces workers, so revert
your manifest too.`,
		Example: "  kubectl workpull rollout undo pool/mailers\n  kubectl workpull rollout undo pool/mailers --to-revision 3",
		Args:    takes(1, 1),
	}
	to := command.Flags().String("to-revision", "", "`revision` to use, by its number or its name in the status; that of spec.template ends an undo")
	return c.attach(command, poolNames, func(ctx context.Context, arguments []string) error {
		o, err := c.choose(ctx, arguments[0], func(o *site.Object) (string, error) { return o.Undo(ctx, *to) })
		if err == nil && o.Pool.Status.UndoneRevision != "" {
			c.note("The next change of spec.template, spec.worker, spec.drain or spec.weight ends the undo, so revert your manifest too. To end it now: %s", c.redo(o))
		}
		return err
	})
}

func acceptCommand() *cobra.Command {
	c := new(connection)
	command := &cobra.Command{
		Use:   "accept pool/POOL",
		Short: "Keep a pool's template, even if it fails jobs",
		Long: `Make spec.template the pool's last good template now. If the pool has gone back
from it because of its jobs, the rollout continues. Older code does not return,
and the next template is judged as usual.`,
		Example: "  kubectl apply -f mailers.yaml && kubectl workpull rollout accept pool/mailers",
		Args:    takes(1, 1),
	}
	return c.attach(command, poolNames, func(ctx context.Context, arguments []string) error {
		_, err := c.choose(ctx, arguments[0], func(o *site.Object) (string, error) {
			if o.Pool.Status.UndoneRevision != "" {
				return "", fmt.Errorf("the template of %s was undone, which holds without accept; to return to it, run: %s", o, c.redo(o))
			}
			return o.Accept(ctx)
		})
		return err
	})
}

// choose stores a choice of a pool's revision. It waits for the operator before, so that the choice is about the latest
// spec, and afterwards, so that rollout status does not read the state before it.
func (c *connection) choose(ctx context.Context, argument string, store func(*site.Object) (revision string, _ error)) (*site.Object, error) {
	o, err := c.openObject(ctx, argument)
	switch {
	case err != nil:
		return nil, err
	case o.Pool == nil:
		return nil, fmt.Errorf("%s keeps no earlier templates: want pool/POOL", o)
	case o.Pool.Spec.Paused:
		return nil, fmt.Errorf("%s has spec.paused, so no worker would be replaced: remove that first", o)
	case !poll(ctx, choicePatience, o.Seen):
		return nil, fmt.Errorf("the operator has not seen the latest spec of %s, so nothing was changed: check that it runs", o)
	}
	revision, err := store(o)
	if err != nil {
		return nil, err
	}
	if !poll(ctx, choicePatience, func(ctx context.Context) bool { return o.Follows(ctx, revision) }) {
		return nil, fmt.Errorf("the choice is stored, but the status of %s does not show it: check that the operator runs, and that it is as new as this plug-in", o)
	}
	c.object(map[string]any{"object": o.String(), "revision": revision})
	c.text("%s uses revision %s", o, revision)
	c.note("Wait for it: %s", c.command("rollout", "status", o.String()))
	return o, nil
}

// redo returns the command that ends an undo.
func (c *connection) redo(o *site.Object) string {
	return c.command("rollout", "undo", o.String(), "--to-revision", o.Pool.Status.UndoneRevision)
}

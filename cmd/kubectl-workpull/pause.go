package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
)

func pauseCommand() *cobra.Command {
	return suspendCommand(true, "paused", &cobra.Command{
		Use:   "pause (PRODUCER | pool/POOL)",
		Short: "Remove the workers of a Producer or of one pool, and keep the jobs",
		Long: `Set spec.suspend of one pool, or of all pools of a Producer. Running jobs finish,
and then the pools have no workers. The Producer still accepts jobs.`,
		Example: "  kubectl workpull pause mails\n  kubectl workpull pause pool/mailers",
	})
}

func resumeCommand() *cobra.Command {
	return suspendCommand(false, "resumed", &cobra.Command{
		Use:     "resume (PRODUCER | pool/POOL)",
		Short:   "Undo pause, so that the pools start workers again",
		Long:    "Remove spec.suspend from one pool, or from all pools of a Producer.",
		Example: "  kubectl workpull resume mails\n  kubectl workpull resume pool/mailers",
	})
}

func suspendCommand(suspend bool, done string, command *cobra.Command) *cobra.Command {
	c := new(connection)
	command.Args = takes(1, 1)
	return c.attach(command, poolNames, func(ctx context.Context, arguments []string) error {
		p, pools, err := c.pools(ctx, arguments[0])
		if err != nil {
			return err
		}
		if len(pools) == 0 {
			c.note("%s", noPools(p))
			return errReported
		}
		var failures []error
		for _, pool := range pools {
			if err := c.site.Suspend(ctx, pool.Name, suspend); err != nil {
				failures = append(failures, fmt.Errorf("pool/%s: %w", pool.Name, err))
				continue
			}
			changed := pool.Suspended != suspend
			if c.object(map[string]any{"pool": pool.Name, "suspended": suspend, "changed": changed}); changed {
				c.text("pool/%s %s", pool.Name, done)
			} else {
				c.text("pool/%s unchanged", pool.Name)
			}
		}
		return errors.Join(failures...)
	})
}

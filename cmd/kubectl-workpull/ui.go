package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/plugin/page"
)

func uiCommand() *cobra.Command {
	c, port := new(connection), new(portFlag)
	command := &cobra.Command{
		Use:   "ui",
		Short: "Serve the dashboard, which shows pools, pods and jobs in a browser",
		Long: `Serve the dashboard on 127.0.0.1 until you press Ctrl-C. It shows the pools, pods
and jobs of a namespace, and can redrive and cancel jobs with your permissions.
Its address contains a secret, which keeps other users of this machine out.`,
		Example: "  kubectl workpull ui\n  kubectl workpull ui -n shop --port 9090",
		Args:    takes(0, 0),
	}
	command.Flags().Var(port, "port", "port of the dashboard; the default is a free port")
	return c.attach(command, nil, func(ctx context.Context, _ []string) error {
		if err := c.open(ctx); err != nil {
			return err
		}
		if _, err := c.site.Producers(ctx); err != nil { // a wrong context fails here, and not in the browser
			return err
		}
		ctx = untilSignal(ctx)
		address, err := page.Start(ctx, c.site, int(*port))
		if err != nil {
			return fmt.Errorf("%w: choose another --port", err)
		}
		c.object(map[string]string{"url": address})
		c.text("%s", address)
		c.note("Open this address to see the Producers %s. Ctrl-C stops the dashboard.", c.site)
		<-ctx.Done()
		return nil
	})
}

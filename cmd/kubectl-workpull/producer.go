package main

import (
	"os"
	"os/signal"
	"syscall"

	"github.com/caarlos0/env/v11"
	"github.com/spf13/cobra"

	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
)

const producerCommandName = "dev-producer"

// producerCommand is the process that dev starts in place of the stock image, so that users install one program only.
func producerCommand() *cobra.Command {
	return &cobra.Command{
		Use: producerCommandName, Hidden: true, Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			ctx, stop := signal.NotifyContext(command.Context(), syscall.SIGTERM, syscall.SIGINT)
			defer stop()
			settings := new(producer.Settings)
			if err := node.Parse(settings, env.ToMap(os.Environ())); err != nil {
				return err
			}
			return producer.Run(ctx, settings, node.NewLogger(command.ErrOrStderr(), settings.Level()))
		},
	}
}

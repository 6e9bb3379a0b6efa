package main

import (
	"os"

	"github.com/caarlos0/env/v11"
	"github.com/spf13/cobra"

	"github.com/workpull/operator/runtime/agent"
)

const agentCommandName = "dev-agent"

// agentCommand is the process that dev starts beside an HTTP handler.
func agentCommand() *cobra.Command {
	return &cobra.Command{
		Use: agentCommandName, Hidden: true, Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			return agent.Run(command.Context(), env.ToMap(os.Environ()))
		},
	}
}

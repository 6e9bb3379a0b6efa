//go:build unix

package main

import (
	"os"

	"github.com/caarlos0/env/v11"
	"github.com/spf13/cobra"

	"github.com/workpull/operator/plugin/dev/process"
	"github.com/workpull/operator/runtime/agent"
)

// agentCommand is the process that dev starts for a pool with a handler. Its arguments are the command of an exec handler.
func agentCommand() *cobra.Command {
	return &cobra.Command{
		Use: agentCommandName, Hidden: true, DisableFlagParsing: true,
		RunE: func(command *cobra.Command, arguments []string) error {
			environment := env.ToMap(os.Environ())
			if len(arguments) == 0 {
				return agent.Run(command.Context(), environment)
			}
			return agent.RunCommand(command.Context(), agent.Command{Args: arguments, Stderr: os.Stderr, Guard: new(process.Guards).Guard}, environment)
		},
	}
}

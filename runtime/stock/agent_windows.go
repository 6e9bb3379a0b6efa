package stock

import (
	"io"

	"github.com/spf13/cobra"
)

// agentCommands returns none, because the agent needs the process groups and signals of Unix.
func agentCommands(map[string]string, io.Writer) []*cobra.Command { return nil }

// Command kubectl-workpull is the kubectl plug-in of Workpull. It also runs without kubectl.
package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/version"
)

func main() {
	if err := rootCommand().Execute(); err != nil {
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(1)
	}
}

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:               "kubectl-workpull",
		Short:             "Work with Workpull's Producers and WorkerPools",
		Annotations:       map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl workpull"},
		SilenceErrors:     true,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.AddCommand(devCommand(), producerCommand(), agentCommand(), version.Command())
	return root
}

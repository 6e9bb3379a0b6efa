//go:build unix

package stock

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"k8s.io/utils/clock"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/runtime/agent"
)

// agentCommands run in the pods of a pool with a handler.
func agentCommands(environment map[string]string, logs io.Writer) []*cobra.Command {
	return []*cobra.Command{agentCommand(environment, logs), installCommand(), drainedCommand()}
}

func agentCommand(environment map[string]string, logs io.Writer) *cobra.Command {
	return &cobra.Command{
		Use:   podenv.AgentCommand + " [-- COMMAND [ARGUMENT...]]",
		Short: "Pull jobs and pass them to a handler on this host",
		Long: `Pull jobs and pass them to a handler on this host.

With a command, each job is a process of that command. Without one, jobs are
posted to WORKPULL_HANDLER_PORT and WORKPULL_HANDLER_PATH. With
WORKPULL_HANDLER=pull, the handler asks for them on WORKPULL_PULL_PORT.

The operator runs this command in the pods of a WorkerPool that has
spec.worker.handler. It also reads the environment variables of a worker.

Exit status: 0 after SIGTERM, 2 for an invalid setting or command, 1 otherwise.`,
		RunE: func(command *cobra.Command, arguments []string) error {
			switch dash := command.ArgsLenAtDash(); {
			case dash == 0:
				return agent.RunCommand(command.Context(), agent.Command{Args: arguments, Stderr: logs}, environment)
			case len(arguments) > 0:
				return fmt.Errorf("unexpected argument %q: put -- before the command", arguments[0])
			}
			return agent.Run(command.Context(), environment)
		},
	}
}

func drainedCommand() *cobra.Command {
	var port int
	command := &cobra.Command{
		Use:   podenv.DrainedCommand,
		Short: "Wait until the agent of this pod has finished its jobs (a preStop hook)",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if port < 1 || port > 65535 {
				return fmt.Errorf("--health-port is %d: want 1 to 65535", port)
			}
			return agent.AwaitDrained(command.Context(), port, clock.RealClock{})
		},
	}
	command.Flags().IntVar(&port, "health-port", podenv.DefaultHealthPort, "health port of the agent")
	return command
}

func installCommand() *cobra.Command {
	return &cobra.Command{
		Use:   podenv.InstallCommand + " FOLDER",
		Short: "Copy this program into a folder (an init container)",
		Args:  cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, arguments []string) error {
			if err := install(filepath.Join(arguments[0], podenv.InstalledProgram)); err != nil {
				return fmt.Errorf("copy this program into %s: %w", arguments[0], err)
			}
			return nil
		},
	}
}

// install copies this program to path. It replaces an earlier copy, which may be running.
func install(path string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	from, err := os.Open(self)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	defer to.Close()
	if _, err := io.Copy(to, from); err != nil {
		return err
	}
	// The handler's container may run as another user.
	if err := to.Chmod(0o755); err != nil {
		return err
	}
	if err := to.Close(); err != nil {
		return err
	}
	return os.Rename(to.Name(), path)
}

// Package stock has the commands of workpull, the program of the stock image. The plug-in runs some of them for local mode.
//
// This package is the operator's own, and is not meant for other programs.
package stock

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/version"
	"github.com/workpull/operator/runtime/node"
	"github.com/workpull/operator/runtime/producer"
)

// Main runs the program, and ends the process.
func Main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	os.Exit(Run(ctx, os.Args[1:], environ(), os.Stdin, os.Stdout, os.Stderr))
}

// Run is Main without the process: it returns the exit status.
func Run(ctx context.Context, arguments []string, environment map[string]string, in io.Reader, out, errors io.Writer) int {
	root := &cobra.Command{
		Use:               "workpull",
		Short:             "The program of Workpull's producers and agents",
		SilenceErrors:     true,
		SilenceUsage:      true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
	}
	root.SetArgs(arguments)
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errors)
	root.AddCommand(
		producerCommand(environment, errors), topCommand(environment, out), retireCommand(environment, out), releaseCommand(environment, out),
		backupCommand(environment, out), restoreCommand(environment), migrateCommand(environment, out),
		version.Command(),
	)
	root.AddCommand(agentCommands(environment, errors)...)
	command, err := root.ExecuteContextC(ctx)
	if err != nil {
		fmt.Fprintln(errors, "workpull:", strings.ReplaceAll(err.Error(), "\n", "; "))
		drain(err)
		if endsContainer(command.Name(), os.Getpid()) {
			node.LeaveReason(err)
		}
	}
	return node.ExitCode(err)
}

// endsContainer reports whether the container ends with this process. A process that `kubectl exec`
// started ends alone, and its error must not become the container's termination message.
func endsContainer(command string, pid int) bool {
	return command == producerName || command == podenv.AgentCommand || command == podenv.InstallCommand || pid == 1
}

// producerName is the command of the container.
const producerName = "producer"

func producerCommand(environment map[string]string, logs io.Writer) *cobra.Command {
	settings := new(producer.Settings)
	described := node.Describe(settings)
	command := &cobra.Command{
		Use:   producerName,
		Short: "Accept jobs over HTTP and dispatch them to workers",
		Long: `Accept jobs over HTTP and dispatch them to workers.

  POST /v1/jobs        the body is the job; 202 once it is accepted
                       header Workpull-Id or parameter id: the job's id, so that a
                       repeated request is deduplicated; random by default
                       headers Workpull-Header-*: passed to the worker
                       headers Workpull-Run-At, -Deadline, -Timeout, -Priority
                       and -Max-Attempts: the job's options
  POST /v1/batch       many jobs, one JSON object a line; 200 if all are accepted
  GET  /v1/jobs/{id}   the job's state: scheduled, waiting, running, delayed,
                       dead, confirmed or dropped
  POST /v1/jobs/{id}/cancel
                       drop the job, or tell its handler to stop
  GET  /v1/status      waiting jobs, running jobs with their workers, and totals

Jobs survive the loss of a worker. They survive a restart of this process with an
embedded or a PostgreSQL queue, but not with a memory queue.

Each setting has an environment variable and a flag. The flag takes precedence.
Exit status: 0 after SIGTERM, 2 for an invalid setting, 1 otherwise.`,
		Args: cobra.NoArgs,
	}
	values := make(map[string]*string, len(described))
	for _, s := range described {
		usage := fmt.Sprintf("%s (%s; want %s)", s.Usage, s.Name, s.Want)
		values[s.Name] = command.Flags().String(node.FlagName(s.Name), s.Default, usage)
	}
	command.RunE = func(command *cobra.Command, _ []string) error {
		given := make(map[string]string, len(environment))
		for name, value := range environment {
			given[name] = value
		}
		for name, value := range values {
			if command.Flags().Changed(node.FlagName(name)) {
				given[name] = *value
			}
		}
		if err := node.Parse(settings, given); err != nil {
			return err
		}
		limitGarbage(command.Context(), environment, settings.MemoryLimit)
		return producer.Run(command.Context(), settings, node.NewLogger(logs, settings.Level()))
	}
	return command
}

func environ() map[string]string {
	all := map[string]string{}
	for _, line := range os.Environ() {
		name, value, _ := strings.Cut(line, "=")
		all[name] = value
	}
	return all
}

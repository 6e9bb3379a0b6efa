// Command kubectl-workpull is the kubectl plug-in of Workpull. It also runs without kubectl.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // as in kubectl
	"k8s.io/klog/v2"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/version"
)

// completerName is the program that kubectl asks for completions. It is a link to this one.
const completerName = "kubectl_complete-workpull"

// errReported ends a command with status 1 after it has said what was refused or is dead.
var errReported = errors.New("reported")

func main() {
	klog.SetLogger(logr.Discard()) // client-go also returns the errors that it logs
	arguments := os.Args[1:]
	if strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe") == completerName {
		arguments = append([]string{cobra.ShellCompRequestCmd}, arguments...)
	}
	os.Exit(run(context.Background(), arguments, os.Stdin, os.Stdout, os.Stderr))
}

// run is main without the process: it returns the exit status.
func run(ctx context.Context, arguments []string, in io.Reader, out, report io.Writer) int {
	root := rootCommand()
	root.SetArgs(arguments)
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(report)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	if !errors.Is(err, errReported) {
		fmt.Fprintln(report, "error:", strings.ReplaceAll(display.Lines(err.Error()), "\n", "\n  "))
	}
	if errors.Is(err, errInterrupted) {
		return exitInterrupted
	}
	return 1
}

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:           "kubectl-workpull",
		Short:         "Work with Workpull's Producers and WorkerPools",
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl workpull"},
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	for _, group := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Jobs:", []*cobra.Command{submitCommand(), resultCommand(), jobsCommand(), explainCommand(), redriveCommand(), cancelCommand(), eraseCommand(), periodicCommand()}},
		{"Producers and pools:", []*cobra.Command{
			uiCommand(), topCommand(), logsCommand(), restartCommand(), rolloutCommand(),
			pauseCommand(), resumeCommand(), retireCommand(), releaseCommand(), backupCommand(), restoreCommand(),
		}},
		{"Local mode:", []*cobra.Command{devCommand()}},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, command := range group.commands {
			command.GroupID = group.title
			root.AddCommand(command)
		}
	}
	root.AddCommand(producerCommand(), agentCommand(), version.Command())
	root.AddCommand(otherWords()...)
	return root
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/plugin/dev/manifest"
	"github.com/workpull/operator/plugin/page"
	"github.com/workpull/operator/plugin/site"
)

const agentCommandName = "dev-agent"

var errNoLocalMode = errors.New("local mode needs Linux or macOS: on Windows, run it in WSL")

type devFlags struct {
	files, run, env []string
	watch           bool
	watchAlso       []string
	starter         starterFlags
	dataDir, output string
	port, uiPort    portFlag
}

// portFlag is a port in decimal digits. The error of an integer flag has no example.
type portFlag uint16

func (p *portFlag) String() string { return strconv.Itoa(int(*p)) }
func (p *portFlag) Type() string   { return "int" }

func (p *portFlag) Set(text string) error {
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return errors.New("want 0 to 65535, such as 8080")
	}
	*p = portFlag(port)
	return nil
}

func devCommand() *cobra.Command {
	f := devFlags{port: 8080}
	command := &cobra.Command{
		Use:   "dev (-- COMMAND | -f FILE_OR_FOLDER)",
		Short: "Run your worker and its queue on this machine, without Kubernetes",
		Long: `Run your worker and its queue on this machine, without Kubernetes.

The command after -- is a program that calls serve, or another HTTP server that
listens on $PORT. It gets a queue that keeps results, a pool that follows the
load, and a dashboard. In another terminal, the other commands find it.

With -f, your manifests describe the Producers and pools. Images are not used:
a worker runs its pool's command of --run, or else the command after --, or else
that of its container.

Ctrl-C lets running jobs finish, and a second Ctrl-C kills them. Unfinished jobs
stay in --data-dir for the next start.

Everything listens on 127.0.0.1. There is no authentication: every user of this
machine can submit, read and cancel jobs.`,
		Example: `  kubectl workpull dev --watch -- python3 worker.py
  kubectl workpull submit -d '{"to":"ann"}' --wait

  # The same queue and pool for a cluster
  kubectl workpull dev --print-manifest --image localhost/mailer:1 > workpull.yaml

  # All pools of an application, with one command
  kubectl workpull dev -f app.yaml -- python3 worker.py

  # Your own manifests, with a replacement for an address that exists only in the cluster
  kubectl workpull dev -f manifests/ --run mailers='go run ./mailer' --env SMTP=localhost:1025`,
		Args: func(command *cobra.Command, arguments []string) error {
			switch {
			case len(arguments) == 0 || command.ArgsLenAtDash() == 0:
				return nil
			case len(f.files) == 0:
				return fmt.Errorf("unexpected argument %q: put -- before the worker's command, or -f before a manifest", arguments[0])
			}
			return fmt.Errorf("unexpected argument %q: put -f before each file, and quotes around the command of --run", arguments[0])
		},
		RunE: f.start,
	}
	flags := command.Flags()
	flags.SortFlags = false
	flags.BoolVar(&f.watch, "watch", false, "restart the workers when source code in this folder changes")
	flags.StringArrayVar(&f.watchAlso, "watch-also", nil, "like --watch, and also for a folder or a `pattern`, such as '*.html' (repeatable)")
	f.starter.addTo(command)
	flags.StringArrayVarP(&f.files, "filename", "f", nil, "`path` of a manifest or a folder of them, or - for stdin (repeatable)")
	flags.StringArrayVar(&f.run, "run", nil, "shell command of a pool's workers, as `POOL=COMMAND` (repeatable)")
	flags.StringArrayVar(&f.env, "env", nil, "variable for all processes, as `NAME=VALUE`; overrides the manifests (repeatable)")
	flags.Var(&f.port, "port", "port of the first Producer; others get the next ones, and 0 picks free ports")
	flags.Var(&f.uiPort, "ui-port", "port of the dashboard (default: one that follows from --data-dir)")
	flags.StringVar(&f.dataDir, "data-dir", ".workpull", "`folder` that keeps the jobs")
	flags.StringVarP(&f.output, "output", "o", "table", "`format` of the status: table, or json with the logs on stderr")
	return command
}

func (f *devFlags) start(command *cobra.Command, arguments []string) error {
	text, manifests, err := f.manifests(arguments, command.InOrStdin())
	if err != nil {
		return err
	}
	if f.starter.print {
		if len(f.env) > 0 {
			fmt.Fprintln(command.ErrOrStderr(), "Note: the variables of --env are for this machine. Add those that the cluster needs to the container worker.")
		}
		_, err := io.WriteString(command.OutOrStdout(), text)
		return err
	}
	options, err := f.options(command)
	if err != nil {
		return err
	}
	if options.Manifests = manifests; len(arguments) > 0 {
		options.Command = arguments
	}
	return dev.Run(untilSignal(command.Context()), options)
}

// manifests returns the objects of -f. Without that flag, it returns those for the worker's command, and their text.
func (f *devFlags) manifests(arguments []string, stdin io.Reader) (string, *manifest.Set, error) {
	if len(f.files) == 0 {
		return f.starter.render(arguments)
	}
	if err := f.starter.refuseBesideManifest(); err != nil {
		return "", nil, err
	}
	set, err := manifest.Read(f.files, stdin)
	return "", set, err
}

func (f *devFlags) check() error {
	switch {
	case runtime.GOOS == "windows":
		return errNoLocalMode
	case f.dataDir == "":
		return errors.New("--data-dir is empty: want a folder")
	case f.output != "table" && f.output != "json":
		return fmt.Errorf("--output is %q: want table or json", f.output)
	}
	return nil
}

func (f *devFlags) options(command *cobra.Command) (*dev.Options, error) {
	if err := f.check(); err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program: %w", err)
	}
	o := &dev.Options{
		StockProducer: []string{self, producerCommandName}, StockAgent: []string{self, agentCommandName},
		DataDir: f.dataDir, Port: int(f.port), PagePort: int(f.uiPort), Log: command.OutOrStdout(),
		Page: func(ctx context.Context, server string) http.Handler { return page.Handler(ctx, site.Local(server)) },
	}
	if f.output == "json" {
		o.JSON, o.Log = command.OutOrStdout(), command.ErrOrStderr()
	}
	o.Watch, o.WatchAlso = f.watch || len(f.watchAlso) > 0, f.watchAlso
	if o.Run, err = pairs("--run", "POOL=COMMAND", f.run); err != nil {
		return nil, fmt.Errorf("%w, or for all pools the command after --", err)
	}
	o.Env, err = pairs("--env", "NAME=VALUE", f.env)
	return o, err
}

// pairs splits each value of a flag at its first "=". The last value of a name counts.
func pairs(flag, form string, values []string) (map[string]string, error) {
	byName := map[string]string{}
	for _, pair := range values {
		name, value, found := strings.Cut(pair, "=")
		if !found || name == "" {
			return nil, fmt.Errorf("%s is %q: want %s", flag, pair, form)
		}
		byName[name] = value
	}
	return byName, nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/plugin/dev"
	"github.com/workpull/operator/internal/plugin/dev/manifest"
	"github.com/workpull/operator/internal/plugin/page"
	"github.com/workpull/operator/internal/plugin/site"
)

const agentCommandName = "dev-agent"

var errNoLocalMode = errors.New("local mode needs Linux or macOS: on Windows, run it in WSL")

type devFlags struct {
	files, run, env []string
	dataDir, output string
	port            portFlag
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
		Use:   "dev -f FILE_OR_FOLDER",
		Short: "Run Producers and WorkerPools on this machine, without Kubernetes",
		Long: `Run Producers and WorkerPools on this machine, without Kubernetes.

Producers and workers are processes that listen on 127.0.0.1. Pools scale as
they do in a cluster. Images are not used: a worker runs the command of --run,
or else the command of its container. An HTTP handler must listen on $PORT.
For an exec handler, the command runs once for each job.

Ctrl-C lets running jobs finish, and a second Ctrl-C kills them. Unfinished jobs
stay in --data-dir for the next start.

There is no authentication: every user of this machine can submit, read and
cancel jobs. The log has the address of the dashboard.`,
		Example: `  kubectl workpull dev -f manifests/ --run mailers='go run ./mailer'
  curl -d hello http://127.0.0.1:8080/v1/jobs

  # Replace an address that exists only in the cluster
  kubectl workpull dev -f manifests/ --run mailers=./mailer --env SMTP=localhost:1025`,
		Args: func(_ *cobra.Command, arguments []string) error {
			if len(arguments) > 0 {
				return fmt.Errorf("unexpected argument %q: put -f before each file, and quotes around the command of --run", arguments[0])
			}
			return nil
		},
		RunE: func(command *cobra.Command, _ []string) error {
			options, err := f.options(command)
			if err != nil {
				return err
			}
			return dev.Run(untilSignal(command.Context()), options)
		},
	}
	flags := command.Flags()
	flags.SortFlags = false
	flags.StringArrayVarP(&f.files, "filename", "f", nil, "`path` of a manifest or a folder of them, or - for stdin (repeatable)")
	flags.StringArrayVar(&f.run, "run", nil, "shell command of a pool's workers, as `POOL=COMMAND` (repeatable)")
	flags.StringArrayVar(&f.env, "env", nil, "variable for all processes, as `NAME=VALUE`; overrides the manifests (repeatable)")
	flags.Var(&f.port, "port", "port of the first Producer; others get the next ones, and 0 picks free ports")
	flags.StringVar(&f.dataDir, "data-dir", ".workpull", "`folder` that keeps the jobs")
	flags.StringVarP(&f.output, "output", "o", "table", "`format` of the status: table, or json with the logs on stderr")
	return command
}

func (f *devFlags) check() error {
	switch {
	case runtime.GOOS == "windows":
		return errNoLocalMode
	case len(f.files) == 0:
		return errors.New("-f is missing: want a file or a folder with Producer and WorkerPool manifests")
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
		DataDir: f.dataDir, Port: int(f.port), Log: command.OutOrStdout(),
		Page: func(ctx context.Context, server string) http.Handler { return page.Handler(ctx, site.Local(server)) },
	}
	if f.output == "json" {
		o.JSON, o.Log = command.OutOrStdout(), command.ErrOrStderr()
	}
	if o.Run, err = pairs("--run", "POOL=COMMAND", f.run); err != nil {
		return nil, err
	}
	if o.Env, err = pairs("--env", "NAME=VALUE", f.env); err != nil {
		return nil, err
	}
	o.Manifests, err = manifest.Read(f.files, command.InOrStdin())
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

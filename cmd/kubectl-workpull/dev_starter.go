package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/workpull/operator/plugin/dev/manifest"
)

// starterFlags describe the Producer and the pool of a run of dev that has no manifest.
type starterFlags struct {
	manifest.Starter
	print bool
	flags *pflag.FlagSet
}

func (f *starterFlags) addTo(command *cobra.Command) {
	f.flags = pflag.NewFlagSet("starter", pflag.ContinueOnError)
	f.flags.SortFlags = false
	f.flags.StringVar(&f.Name, "name", "jobs", "without -f, the `name` of the Producer")
	f.flags.StringVar(&f.Handler, "handler", "http", "without -f, the `kind` of program: http for serve or an HTTP server, go for worker.Main, exec for a command that runs once for each job, or pull")
	f.flags.IntVar(&f.Concurrency, "concurrency", 1, "without -f, the `number` of jobs that a worker runs at once")
	f.flags.IntVar(&f.MaxReplicas, "max-replicas", 4, "without -f, the highest `number` of workers")
	f.flags.BoolVar(&f.print, "print-manifest", false, "print the manifest of these flags for a cluster, and run nothing")
	f.flags.StringVar(&f.Image, "image", "localhost/worker:1", "`name` of your image in that manifest")
	command.Flags().AddFlagSet(f.flags)
	offer(command, "handler", manifest.Handlers...)
}

// refuseBesideManifest returns an error if one of these flags is set.
func (f *starterFlags) refuseBesideManifest() (err error) {
	f.flags.VisitAll(func(flag *pflag.Flag) {
		if flag.Changed && err == nil {
			err = fmt.Errorf("--%s and -f exclude each other, because the manifest describes the Producer and the pool", flag.Name)
		}
	})
	return err
}

// render returns the manifest for a cluster, and the objects for local mode.
func (f *starterFlags) render(command []string) (string, *manifest.Set, error) {
	f.Command = command
	var err error
	switch {
	case len(validation.IsDNS1035Label(f.Name)) > 0:
		err = fmt.Errorf("--name is %.100q: want lower-case letters, digits and dashes that begin with a letter, such as mails", f.Name)
	case !slices.Contains(manifest.Handlers, f.Handler):
		err = fmt.Errorf("--handler is %.100q: want one of %s", f.Handler, strings.Join(manifest.Handlers, ", "))
	case f.MaxReplicas < 1:
		err = fmt.Errorf("--max-replicas is %d: want at least 1", f.MaxReplicas)
	case f.Image == "" || strings.ContainsAny(f.Image, " \t\n"):
		err = fmt.Errorf("--image is %.100q: want the name of an image, such as localhost/mailer:1", f.Image)
	case f.flags.Changed("image") && !f.print:
		err = errors.New("--image is for --print-manifest: local mode runs the command after --, and no image")
	case len(command) == 0 && !f.print:
		err = errors.New("there is nothing to run: want -- and the worker's command, as in kubectl workpull dev -- python3 worker.py, or -f with a manifest")
	case len(command) == 0 && f.Handler == "exec":
		err = errors.New("--handler exec needs its command in the manifest: want it after --, such as -- ./worker.sh")
	}
	if err != nil {
		return "", nil, err
	}
	return f.Render()
}

// Command demo shows Workpull at work. It submits 500 pictures to a pool without workers, and kills two of the
// workers that start. It waits for the pool to return to zero, checks every result, and plots the run.
//
// The pool runs as processes of this machine, on a cluster that the demo brings up, or on an existing cluster.
//
// The subcommand shares is a second demo, in which three pools share a WorkerBudget.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"golang.org/x/term"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// Values of --cluster.
const (
	none     = "none"
	own      = "own"
	existing = "existing"
)

// options are the flags.
type options struct {
	cluster string
	nodes   int
	prefix  string
	tag     string
	jobs    int
	timeout time.Duration
}

func main() {
	log.SetLogger(logr.Discard()) // problems are returned as errors
	klog.SetLogger(logr.Discard())
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	context.AfterFunc(ctx, stop)
	switch err := command().ExecuteContext(ctx); {
	case err == nil:
	case ctx.Err() != nil:
		fmt.Fprintln(os.Stderr, "demo: interrupted")
		os.Exit(1)
	default:
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func command() *cobra.Command {
	m := &machine{out: newReport(os.Stdout)}
	if m.out.terminal && term.IsTerminal(int(os.Stdin.Fd())) && os.Getenv("CI") == "" {
		m.keyboard = os.Stdin
	}
	root := &cobra.Command{
		Use:           "demo",
		Short:         "Show a pool that follows its load",
		SilenceErrors: true, SilenceUsage: true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
		PersistentPreRunE: func(command *cobra.Command, _ []string) error {
			if err := m.check(); err != nil {
				return err
			}
			return m.findRoot(command.Context())
		},
	}
	flags := root.PersistentFlags()
	flags.StringVar(&m.cluster, "cluster", from("CLUSTER", none), "none: processes of this machine; own: a new cluster on this machine (needs root); existing: the cluster of the current kubeconfig (default from CLUSTER)")
	flags.IntVar(&m.nodes, "nodes", 2, "nodes of a new cluster")
	flags.StringVar(&m.prefix, "image-prefix", from("IMAGE_PREFIX", "localhost/workpull"), "images are <prefix>/<name>:<tag> (default from IMAGE_PREFIX)")
	flags.StringVar(&m.tag, "image-tag", from("IMAGE_TAG", "dev"), "tag of the images (default from IMAGE_TAG)")
	flags.IntVar(&m.jobs, "jobs", 500, "jobs to submit")
	flags.DurationVar(&m.timeout, "timeout", 10*time.Minute, "time limit, not counting the builds")
	flags.String("helm", "", "")
	_ = flags.MarkDeprecated("helm", "the demo installs the manifests in config/") // the flag exists
	root.AddCommand(
		&cobra.Command{
			Use: "up", Short: "Start the example, run the jobs, kill workers, check the results, plot the pool", Args: cobra.NoArgs,
			RunE: func(command *cobra.Command, _ []string) error { return m.up(command.Context()) },
		},
		&cobra.Command{
			Use: "shares", Short: "Run examples/models without Kubernetes, and plot the shares of its budget", Args: cobra.NoArgs,
			RunE: func(command *cobra.Command, _ []string) error { return m.shares(command.Context()) },
		},
		&cobra.Command{
			Use: "down", Short: "Remove what up left in a cluster", Args: cobra.NoArgs,
			RunE: func(command *cobra.Command, _ []string) error { return m.down(command.Context()) },
		},
	)
	return root
}

func from(variable, otherwise string) string {
	if value := os.Getenv(variable); value != "" {
		return value
	}
	return otherwise
}

func (o *options) check() error {
	switch {
	case o.cluster != none && o.cluster != own && o.cluster != existing:
		return fmt.Errorf("CLUSTER or --cluster is %q: want %s, %s or %s", o.cluster, none, own, existing)
	case o.cluster == own && (runtime.GOOS != "linux" || os.Geteuid() != 0):
		return errors.New("CLUSTER=own needs root on Linux: run it there, or leave CLUSTER out for a demo without Kubernetes")
	case o.nodes < 1:
		return fmt.Errorf("--nodes is %d: want at least 1", o.nodes)
	case o.jobs < minJobs || o.jobs > maxJobs:
		return fmt.Errorf("--jobs is %d: want %d to %d", o.jobs, minJobs, maxJobs)
	case o.timeout <= 0:
		return fmt.Errorf("--timeout is %s: want more than 0", o.timeout)
	}
	return nil
}

// up is the whole demo.
func (m *machine) up(ctx context.Context) error {
	pictures, err := findPictures(ctx)
	if err != nil {
		return err
	}
	start := m.deploy
	switch m.cluster {
	case none:
		start, err = m.startProcesses, m.buildPrograms(ctx)
	case own:
		err = m.startCluster(ctx)
	}
	if err != nil {
		return err
	}
	var d *demo
	err = m.inTime(ctx, func(ctx context.Context) (err error) {
		if d, err = start(ctx); err != nil {
			return err
		}
		return d.show(ctx, pictures)
	})
	for err == nil && d.wantsAnotherRun(ctx) {
		err = m.inTime(ctx, func(ctx context.Context) error { return d.show(ctx, pictures) })
	}
	if d == nil {
		return err
	}
	return errors.Join(err, d.platform.close())
}

// down removes what up left.
func (m *machine) down(ctx context.Context) error {
	switch m.cluster {
	case existing:
		return m.inTime(ctx, m.uninstall)
	case own:
		return m.stopCluster(ctx)
	}
	m.out.say("a demo without a cluster leaves nothing to remove; for one on a cluster, set CLUSTER=own or CLUSTER=existing")
	return nil
}

// inTime calls do with the time limit of --timeout.
func (m *machine) inTime(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, m.timeout, fmt.Errorf("the demo did not end within --timeout (%s)", m.timeout))
	defer cancel()
	err := do(ctx)
	if cause := context.Cause(ctx); err != nil && !errors.Is(err, cause) {
		return errors.Join(cause, err)
	}
	return err
}

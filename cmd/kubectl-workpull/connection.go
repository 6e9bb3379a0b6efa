package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/plugin/site"
)

// connection has the flags that all commands for a cluster or local mode share, and what they lead to.
type connection struct {
	kubeconfig, url, output string
	tokenFile               string
	overrides               clientcmd.ConfigOverrides
	retryFor                time.Duration
	flags, kubectl          *pflag.FlagSet

	in   func() io.Reader
	site site.Site
	// target is the first argument, which may name a Producer or a pool.
	target string
	// siteChosen is set once the command must not look for local mode any more.
	siteChosen bool
	*printer
	unanswered atomic.Bool // a request was slow or was repeated
}

// attach gives a command the shared flags and its work. Call it after the command's own flags, which
// help then lists first. Complete returns the names that can follow some arguments, and may be nil.
func (c *connection) attach(command *cobra.Command, complete completer, work func(ctx context.Context, arguments []string) error) *cobra.Command {
	c.flags, c.kubectl = command.Flags(), pflag.NewFlagSet("kubectl", pflag.ContinueOnError)
	c.flags.SortFlags, c.in = false, command.InOrStdin
	c.flags.StringVarP(&c.output, "output", "o", "table", "`format`: table, or json for one object a line")
	c.flags.StringVar(&c.url, "url", "", "`URL` or port of local mode or of a producer's HTTP API, to use in place of a cluster; with one Producer there, you can leave out its name, and then need no --url in local mode's folder")
	c.flags.StringVar(&c.tokenFile, "token-file", "", "`path` of a file with the token or API key for --url; --token takes the value itself")

	clientcmd.BindOverrideFlags(&c.overrides, c.kubectl, clientcmd.RecommendedConfigOverrideFlags(""))
	c.kubectl.StringVar(&c.kubeconfig, "kubeconfig", "", "")
	c.kubectl.Lookup("server").Shorthand = "s"
	shown := map[string]string{
		"namespace": "`name` of the namespace", "context": "`name` of the context in the kubeconfig",
		"kubeconfig":            "`path` of the kubeconfig; kubectl's other flags, such as --as and --token, work too",
		"certificate-authority": "`path` of the CA certificate of --url, or of the API server",
	}
	c.kubectl.VisitAll(func(f *pflag.Flag) {
		f.Usage, f.Hidden = shown[f.Name], shown[f.Name] == ""
		c.flags.AddFlag(f)
	})
	offer(command, "output", "table", "json")
	c.offerFromStatus(command, "lane", site.LaneNames)
	c.offerFromStatus(command, "kind", kindNames)

	command.ValidArgsFunction = c.completion(complete)
	check := command.Args
	command.Args = cobra.ArbitraryArgs // they are checked when they have their Producer
	command.RunE = func(command *cobra.Command, arguments []string) (err error) {
		if c.output != "table" && c.output != "json" {
			return fmt.Errorf("--output is %q: want table or json", c.output)
		}
		c.printer = newPrinter(command.OutOrStdout(), command.ErrOrStderr(), c.output == "json")
		defer c.endProgress()
		c.noteTarget(arguments)
		if arguments, err = c.withProducer(command, check, arguments); err != nil {
			return c.adviseFlag(err)
		}
		if err := work(command.Context(), arguments); err != nil {
			return c.adviseFlag(err)
		}
		return c.writeErr()
	}
	return command
}

func (c *connection) noteTarget(arguments []string) {
	if len(arguments) > 0 {
		c.target = arguments[0]
	}
}

// withProducer checks the arguments. It first adds the only Producer behind --url or in local mode, if they leave that out.
//
// Of several arguments, the first is always the Producer. Otherwise a command for another Producer would change
// the jobs of this one.
func (c *connection) withProducer(command *cobra.Command, check cobra.PositionalArgs, arguments []string) ([]string, error) {
	err, longer := check(command, arguments), append([]string{""}, arguments...)
	if len(arguments) > 1 || len(arguments) == 0 && err == nil || check(command, longer) != nil {
		return arguments, err
	}
	ctx := command.Context()
	withoutProducer := func(local site.Site) bool { return err != nil || knowsJob(ctx, local, arguments[0]) }
	if err := c.findLocalMode(ctx, withoutProducer); err != nil {
		return nil, err
	}
	if !c.flags.Changed("url") {
		if len(arguments) == 0 && !c.namesSite() {
			err = fmt.Errorf("%w\nonly local mode needs no PRODUCER, and kubectl workpull dev does not run in this folder", err)
		}
		return arguments, err
	}
	if err := c.open(ctx); err != nil {
		return nil, err
	}
	producers, _ := c.site.Producers(ctx) // a caller with only the role Submit has to name it
	if len(producers) > 1 && err != nil {
		return nil, fmt.Errorf("%w; the Producers %s are %s", err, c.site, strings.Join(site.Names(producers), ", "))
	}
	if len(producers) != 1 || len(arguments) == 1 && c.namesObject(ctx, arguments[0], producers[0]) {
		return arguments, err
	}
	longer[0] = producers[0].Name
	return longer, nil
}

// namesObject reports whether an argument is meant as a Producer or a pool, in a site with one Producer.
func (c *connection) namesObject(ctx context.Context, argument string, only *site.Producer) bool {
	_, isPool := poolName(argument)
	return isPool || argument == only.Name || producerName(argument) != argument || c.findPool(ctx, argument) != nil
}

// findPool returns nil if there is no pool of a name, or if the pools cannot be read.
func (c *connection) findPool(ctx context.Context, name string) *site.Pool {
	pools, _ := c.site.Pools(ctx)
	if i := slices.IndexFunc(pools, func(p site.Pool) bool { return p.Name == name }); i >= 0 {
		return &pools[i]
	}
	return nil
}

// bePatient lets a command wait for a producer that is unavailable.
func (c *connection) bePatient(command *cobra.Command) {
	command.Flags().DurationVar(&c.retryFor, "retry-for", 2*time.Minute, "how long to wait for a producer that is unavailable")
}

// open finds the cluster or local mode, unless that is done.
func (c *connection) open(ctx context.Context) (err error) {
	if err := c.findLocalMode(ctx, nil); err != nil || c.site != nil {
		return err
	}
	var conflict string
	c.kubectl.VisitAll(func(f *pflag.Flag) {
		if f.Changed && !slices.Contains(urlFlags, f.Name) {
			conflict = f.Name
		}
	})
	switch {
	case c.flags.Changed("url") && conflict != "":
		return fmt.Errorf("--url and --%s exclude each other, because --url needs no cluster", conflict)
	case c.flags.Changed("url"): // also an empty one, which must not lead to the cluster
		var first httpapi.Client
		if first, err = c.urlClient(); err != nil {
			return err
		}
		if c.flags.Changed("retry-for") && c.printer != nil { // by default, a wrong URL fails at once
			first.Patience, first.Waiting = c.retryFor, func(cause error) { c.waiting("Waiting for the producer: ", cause.Error()) }
		}
		c.site, err = site.OpenURL(ctx, c.url, first)
	case c.flags.Changed("token-file"):
		return errors.New("--token-file is for --url: in a cluster, the plug-in needs only the kubeconfig")
	default:
		c.site, err = site.OpenCluster(c.loadKubeconfig())
	}
	return err
}

func (c *connection) loadKubeconfig() clientcmd.ClientConfig {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = c.kubeconfig
	return clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, &c.overrides)
}

// producer opens the site, and returns the Producer of an argument.
func (c *connection) producer(ctx context.Context, argument string) (*site.Producer, error) {
	if err := c.open(ctx); err != nil {
		return nil, err
	}
	name := producerName(argument)
	p, err := c.site.Producer(ctx, name)
	if err != nil {
		return nil, c.explainName(ctx, argument, err)
	}
	p.Patience = c.retryFor
	p.Waiting = func(cause error) {
		if httpapi.Refused(cause, http.StatusTooManyRequests) {
			c.waiting("Waiting for room in "+name+": ", cause.Error())
			return
		}
		c.unanswered.Store(true)
		c.waiting("Waiting for Producer "+name+": ", cause.Error())
	}
	return p, nil
}

// explainName adds the right Producer to the error for an argument that names a pool.
func (c *connection) explainName(ctx context.Context, argument string, err error) error {
	if !lacks(err) {
		return err
	}
	name, _ := poolName(argument)
	if pool := c.findPool(ctx, name); pool != nil {
		return notProducerError{pool}
	}
	return err
}

// notProducerError is the error for a pool in the place of a Producer.
type notProducerError struct{ pool *site.Pool }

func (e notProducerError) Error() string {
	return fmt.Sprintf("%s is a WorkerPool: want its Producer, %s", e.pool.Name, e.pool.Producer)
}

// openObject opens the cluster, and reads the Producer or the pool of an argument.
func (c *connection) openObject(ctx context.Context, argument string) (*site.Object, error) {
	if c.flags.Changed("url") {
		return nil, site.ErrNoCluster
	}
	if _, err := site.OpenCluster(c.loadKubeconfig()); err == nil {
		c.siteChosen = true // local mode cannot be meant, because it has no such objects
	}
	if err := c.open(ctx); err != nil {
		return nil, err
	}
	if name, ok := poolName(argument); ok {
		return site.OpenObject(ctx, c.site, name, true)
	}
	o, err := site.OpenObject(ctx, c.site, producerName(argument), false)
	if lacks(err) {
		if pool, other := site.OpenObject(ctx, c.site, argument, true); other == nil {
			return nil, fmt.Errorf("%s is a WorkerPool: want %s", argument, pool)
		}
	}
	return o, err
}

func producerName(argument string) string {
	name, _ := cutKind(argument, "producer", "producers", "producer.workpull.dev", "wpp")
	return name
}

// poolName returns the name in an argument such as pool/mailers.
func poolName(argument string) (name string, ok bool) {
	return cutKind(argument, "pool", "pools", "workerpool", "workerpools", "workerpool.workpull.dev", "wp")
}

func cutKind(argument string, kinds ...string) (name string, ok bool) {
	for _, kind := range kinds {
		if name, ok := strings.CutPrefix(argument, kind+"/"); ok {
			return name, true
		}
	}
	return argument, false
}

// pools returns the pools of an argument: one pool, or all of a Producer. The Producer is nil for one pool.
func (c *connection) pools(ctx context.Context, argument string) (p *site.Producer, chosen []site.Pool, err error) {
	name, one := poolName(argument)
	if one {
		err = c.open(ctx)
	} else {
		p, err = c.producer(ctx, argument)
	}
	if wrong, ok := errors.AsType[notProducerError](err); ok { // its Producer would stand for other pools too
		err = fmt.Errorf("%s is a WorkerPool: want pool/%[1]s", wrong.pool.Name)
	}
	if err != nil {
		return nil, nil, err
	}
	all, err := c.site.Pools(ctx)
	var names []string
	for _, pool := range all {
		if names = append(names, pool.Name); one && pool.Name == name || !one && pool.Producer == p.Name {
			chosen = append(chosen, pool)
		}
	}
	if err == nil && one && chosen == nil {
		err = &site.NotFoundError{Site: c.site, Kind: "WorkerPool", Name: name, Known: names}
	}
	return p, chosen, err
}

// command returns a command line that the user can paste. It has the flags that chose this site, without secrets.
func (c *connection) command(words ...string) string {
	var rest []string
	if dashes := slices.Index(words, "--"); dashes > 0 && !strings.HasPrefix(words[dashes-1], "--") { // else it is a flag's value
		words, rest = words[:dashes:dashes], words[dashes:]
	}
	for _, name := range []string{"url", "token-file", "certificate-authority", "tls-server-name", "kubeconfig", "context", "cluster", "server", "user", "as", "namespace"} {
		if f := c.flags.Lookup(name); f.Changed {
			value := f.Value.String()
			if name == "url" || name == "server" {
				value = site.Redact(value)
			}
			words = append(words, "--"+name, value)
		}
	}
	line := "kubectl workpull"
	for _, word := range slices.Concat(words, rest) {
		line += " " + display.ShellWord(word)
	}
	return line
}

// jobCommand returns the command line of a command for one job.
func (c *connection) jobCommand(name string, p *site.Producer, id string, flags ...string) string {
	if strings.HasPrefix(id, "-") {
		return c.command(slices.Concat([]string{name, p.Name}, flags, []string{"--", id})...)
	}
	return c.command(append([]string{name, p.Name, id}, flags...)...)
}

// takes checks the number of arguments against the command's usage line. A most of -1 is no limit.
func takes(least, most int) cobra.PositionalArgs {
	return func(command *cobra.Command, arguments []string) error {
		usage := strings.TrimSuffix(command.UseLine(), " [flags]")
		switch {
		case len(arguments) < least:
			return fmt.Errorf("an argument is missing: want %s", usage)
		case most >= 0 && len(arguments) > most:
			return fmt.Errorf("unexpected argument %q: want %s", arguments[most], usage)
		}
		return nil
	}
}

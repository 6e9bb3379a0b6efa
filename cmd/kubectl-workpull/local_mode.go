package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/plugin/site"
)

// findLocalMode lets a command without --url use a running local mode, but only if it cannot be meant for a cluster.
// WithoutProducer reports whether the arguments leave the Producer out, which a cluster always needs. It is nil if they cannot.
func (c *connection) findLocalMode(ctx context.Context, withoutProducer func(local site.Site) bool) error {
	if c.siteChosen || c.namesSite() {
		return nil
	}
	c.siteChosen = true
	current, _ := dev.CurrentFolder() // a folder that was deleted is near no run
	runs, inFolder := nearest(dev.FindRunning(), current)
	if len(runs) == 0 {
		return nil
	}
	local := site.Local(runs[0].Server)
	hasTarget := func(r dev.Running) bool { return !lacks(lookUp(ctx, site.Local(r.Server), c.target)) }
	switch {
	case inFolder && (c.target == "" || withoutProducer != nil && withoutProducer(local)):
	case inFolder && slices.ContainsFunc(runs, hasTarget):
		if err := c.checkOnlyLocal(ctx, runs[0]); err != nil {
			return err
		}
	case c.hasCluster(ctx):
		return nil
	}
	switch {
	case len(runs) > 1 || !inFolder && !within(runs[0].Folder, current): // it may belong to another project
		var choices []string
		for _, r := range runs {
			choices = append(choices, fmt.Sprintf("--url %d for the one in %s", r.Port, r.Folder))
		}
		slices.Sort(choices)
		return fmt.Errorf("it is not clear which local mode is meant: want %s", strings.Join(choices, ", or "))
	}
	if c.printer != nil { // it is nil while a shell completes a command
		c.note("Using local mode, which runs in %s.", runs[0].Folder)
	}
	c.site = local
	return c.flags.Set("url", strconv.Itoa(runs[0].Port)) // the commands that this one suggests name their Producer
}

// checkOnlyLocal returns an error unless it is certain that no cluster has the target, which a run of local mode has.
func (c *connection) checkOnlyLocal(ctx context.Context, run dev.Running) error {
	ctx, cancel := context.WithTimeout(ctx, topTimeout)
	defer cancel()
	if !c.hasCluster(ctx) {
		return nil
	}
	kubeconfig := c.loadKubeconfig()
	cluster, err := site.OpenCluster(kubeconfig)
	if err == nil {
		err = lookUp(ctx, cluster, c.target)
	}
	config, _ := kubeconfig.RawConfig() // OpenCluster has reported the error
	want := fmt.Sprintf("want --url %d for local mode, or --context %s for the cluster", run.Port, display.ShellWord(cmp.Or(config.CurrentContext, "NAME")))
	switch {
	case lacks(err):
		return nil
	case err != nil:
		return fmt.Errorf("local mode has %s, and the cluster may have it too: %s\n%w", c.target, want, err)
	}
	return fmt.Errorf("both local mode and the cluster have %s: %s", c.target, want)
}

// lookUp returns nil if a site has the Producer or the pool of an argument.
func lookUp(ctx context.Context, s site.Site, argument string) error {
	name, isPool := poolName(argument)
	if !isPool {
		_, err := s.Producer(ctx, producerName(argument))
		return err
	}
	pools, err := s.Pools(ctx)
	if err == nil && !slices.ContainsFunc(pools, func(p site.Pool) bool { return p.Name == name }) {
		return &site.NotFoundError{Site: s, Kind: "WorkerPool", Name: name}
	}
	return err
}

// lacks reports whether an error says that a site does not have a name.
func lacks(err error) bool {
	_, missing := errors.AsType[*site.NotFoundError](err)
	return missing
}

// knowsJob reports whether a site has one Producer, which has a job of this id.
func knowsJob(ctx context.Context, s site.Site, id string) bool {
	producers, _ := s.Producers(ctx)
	if len(producers) != 1 || id == "" || id == producers[0].Name {
		return false
	}
	_, err := producers[0].Get(ctx, id)
	return err == nil
}

// namesSite reports whether a flag says where the command goes, or applies only to a cluster or a URL.
func (c *connection) namesSite() bool {
	named := slices.ContainsFunc([]string{"url", "token-file", "all-namespaces"}, c.flags.Changed)
	c.kubectl.VisitAll(func(f *pflag.Flag) { named = named || f.Changed })
	return named
}

// hasCluster is false only if the user has no kubeconfig, or if its cluster says that it has no Workpull.
func (c *connection) hasCluster(ctx context.Context) bool {
	kubeconfig := c.loadKubeconfig()
	if _, err := kubeconfig.ClientConfig(); clientcmd.IsEmptyConfig(err) {
		return os.Getenv(clientcmd.RecommendedConfigPathEnvVar) != "" // its file may be missing by mistake
	}
	cluster, err := site.OpenCluster(kubeconfig)
	return err != nil || !site.LacksWorkpull(ctx, cluster)
}

// nearest returns the runs in the current folder, or else in the closest one above it. If there are none, it returns all.
func nearest(all []dev.Running, current string) (runs []dev.Running, inFolder bool) {
	for _, r := range all {
		switch {
		case !within(current, r.Folder):
		case len(runs) == 0 || len(r.Folder) > len(runs[0].Folder):
			runs = []dev.Running{r}
		case r.Folder == runs[0].Folder:
			runs = append(runs, r)
		}
	}
	if len(runs) == 0 {
		return all, false
	}
	return runs, true
}

// within reports whether a folder is another one, or is below it.
func within(folder, other string) bool {
	path, err := filepath.Rel(other, folder)
	return err == nil && filepath.IsLocal(path)
}

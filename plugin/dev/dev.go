// Package dev runs Producers and WorkerPools as processes of one machine.
//
// The pods come from controllers/children, and the scaling decisions and the budgets' accounts from controllers/elastic,
// as in a cluster. An instance does the kubelet's part for one pod, and a pool does the part of the WorkerPool
// reconciler. One goroutine advances them all, once a tick. See docs/decisions/013-local-mode.md.
//
// This package is the operator's own, and is not meant for other programs.
package dev

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"

	"github.com/workpull/operator/controllers/elastic"
	"github.com/workpull/operator/plugin/dev/console"
	"github.com/workpull/operator/plugin/dev/manifest"
)

const (
	// tick is the time between two steps.
	tick = 50 * time.Millisecond
	// ownPrefix begins the log lines that come from no process.
	ownPrefix = "workpull"
)

// Options say what to run.
type Options struct {
	Manifests *manifest.Set
	// Run has shell commands by the name of a pool, or by "producer/" and the name of a Producer.
	Run map[string]string
	// Command is the program of each pool that Run does not name, with its arguments. It may be nil.
	Command []string
	// Watch lets a change of source code restart the workers. WatchAlso has further folders and patterns that do.
	Watch     bool
	WatchAlso []string
	// Env has variables for all processes. They win over those of the manifests.
	Env map[string]string
	// StockProducer is the command of a Producer without an image.
	StockProducer []string
	// StockAgent is the command of the agent in a pool with a handler. The command of an exec handler is appended.
	StockAgent []string
	// DataDir is the folder of the queues.
	DataDir string
	// Port is the intake port of the first Producer. The others get the following ports. With 0, all get free ports.
	Port int
	// PagePort is that of the dashboard. With 0, it follows from DataDir.
	PagePort int
	// Log gets the output of all processes.
	Log io.Writer
	// JSON gets a Status at each change. If it is nil, Log gets a table instead.
	JSON io.Writer
	// Page returns the handler of the page, for the URL of this run's server. Its work ends with ctx.
	Page func(ctx context.Context, server string) http.Handler
}

// machine is the state of one run.
type machine struct {
	*Options
	console   *console.Console
	ports     ports
	dataPath  string      // DataDir, as it was at the start
	lock      os.FileInfo // of the lock in it
	pods      podList
	decisions elastic.Local
	producers []*producer
	pools     []*pool
	shown     Status // last written to JSON

	// Shared with the goroutines of the server.
	serverURL string
	latest    atomic.Pointer[Status]
	changes   chan func() // are run between two steps
}

// Run runs the manifests until ctx ends or a producer fails to start. Then it drains the workers and stops the producers.
func Run(ctx context.Context, o *Options) error {
	m := &machine{Options: o, console: console.New(o.Log), ports: ports{}, changes: make(chan func())}
	err := m.prepare()
	for _, note := range differences(o) { // they may explain an error
		m.say("%s", note)
	}
	if err != nil {
		return err
	}
	lock, err := lockDataDir(o.DataDir)
	if err != nil {
		return err
	}
	defer lock.Close()
	if m.lock, err = lock.Stat(); err != nil {
		return err
	}
	if m.dataPath, err = filepath.Abs(o.DataDir); err != nil {
		return err
	}
	if err := m.assignProducerPorts(); err != nil {
		return err
	}
	for _, p := range m.producers {
		if err := p.writeFiles(); err != nil {
			return err
		}
	}

	// Producers are watched during the drain too.
	background, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	logger := funcr.New(func(_, line string) { m.say("%s", line) }, funcr.Options{LogInfoLevel: new("")})
	m.decisions = elastic.StartLocal(logr.NewContext(background, logger), m.pods.of)
	if err := m.openBudgets(); err != nil {
		return err
	}
	if err := m.startServer(ctx, background); err != nil {
		return err
	}
	if m.Watch {
		if err := m.startWatch(ctx); err != nil {
			return err
		}
	}
	if end, err := m.announce(); err != nil {
		m.say("Other commands need --url, because this run cannot leave its address for them: %v", err)
	} else {
		defer end()
	}
	m.say("The dashboard is at %s", m.serverURL)
	defer m.shutDown()
	return m.serve(ctx, background)
}

// prepare checks the options against the manifests. It starts nothing.
func (m *machine) prepare() error {
	if err := errors.Join(m.checkRunNames(), m.checkCommand(), m.checkEnv()); err != nil {
		return err
	}
	byName := map[string]*producer{}
	for _, object := range m.Manifests.Producers {
		p, err := newProducer(m, object)
		if err != nil {
			return fmt.Errorf("%s %s: %w", object.Kind, object.Name, err)
		}
		m.producers, byName[object.Name] = append(m.producers, p), p
	}
	for _, object := range m.Manifests.Pools {
		p, err := newPool(m, object, byName[object.Spec.ProducerRef.Name])
		if err != nil {
			return fmt.Errorf("%s %s: %w", object.Kind, object.Name, err)
		}
		m.pools = append(m.pools, p)
	}
	return nil
}

// serve takes steps until ctx ends. Connections to producers last until background ends.
func (m *machine) serve(ctx, background context.Context) error {
	for ; ctx.Err() == nil; time.Sleep(tick) {
		select {
		case change := <-m.changes:
			change()
		default:
		}
		if err := checkDataDir(m.dataPath, m.lock); err != nil {
			return err
		}
		now := time.Now()
		for _, p := range m.producers {
			if err := p.step(background, now); err != nil {
				return err
			}
		}
		for _, p := range m.pools {
			p.step(now)
		}
		m.updateBudgets()
		if err := m.show(); err != nil {
			return fmt.Errorf("write the output: %w", err)
		}
	}
	return nil
}

// shutDown stops the workers first, because they confirm their last jobs to the producers.
func (m *machine) shutDown() {
	var workers, producers []*instance
	var drain time.Duration
	for _, p := range m.pools {
		p.end()
		workers = append(workers, p.workers...)
		if len(p.workers) > 0 {
			drain = max(drain, p.object.Spec.Drain.Timeout.Duration)
		}
	}
	for _, p := range m.producers {
		producers = append(producers, p.instance)
	}
	hasQueue := checkDataDir(m.dataPath, m.lock) == nil
	if !hasQueue { // no outcome could be stored
		for _, i := range slices.Concat(workers, producers) {
			if i.stop(time.Now()); i.run != nil {
				i.run.kill()
			}
		}
	} else if len(workers) > 0 {
		m.say("Stopping. Running jobs have up to %s to finish. Press Ctrl-C again to kill them; they then run at the next start.", drain)
	}
	m.stopAll(workers, producers)
	m.stopAll(producers, nil)
	m.console.Table(nil)
	if hasQueue && slices.ContainsFunc(m.producers, func(p *producer) bool { return p.started }) {
		m.say("Stopped. The queue stays in %s for the next start.", m.DataDir)
	}
}

// stopAll returns when the instances have stopped. Until then it restarts those of keepRunning if they end.
func (m *machine) stopAll(instances, keepRunning []*instance) {
	for _, i := range instances {
		i.stop(time.Now())
	}
	for ; len(instances) > 0; time.Sleep(tick) {
		for _, i := range slices.Concat(instances, keepRunning) {
			i.step(time.Now())
		}
		instances = slices.DeleteFunc(instances, (*instance).stopped)
		for _, p := range m.pools {
			p.observeBudget()
		}
		m.updateBudgets()
		_ = m.show() // the drain goes on without output
	}
}

func (m *machine) say(format string, arguments ...any) {
	m.console.Log(ownPrefix, fmt.Sprintf(format, arguments...))
}

package dev

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/plugin/dev/watch"
)

// restart replaces the workers of a pool. The old ones finish their jobs while the new ones start.
func (p *pool) restart() {
	if running := runningByPod(p.producer.snapshot()); slices.ContainsFunc(p.workers, func(w *instance) bool { return len(running[string(w.pod.UID)]) > 0 }) {
		p.machine.say("Running jobs of %s have up to %s to finish. After that they start again on a new worker.", p.object.Name, p.object.Spec.Drain.Timeout.Duration)
	}
	for _, w := range p.workers {
		w.stop(time.Now())
	}
	p.warm, p.tried, p.producer.retryWanted = false, false, true
}

// retryAfterRestart runs the failed jobs at once, because the new code may mend them. It first waits until no old worker takes jobs.
func (p *producer) retryAfterRestart(ctx context.Context) {
	replacing := func(pool *pool) bool {
		return pool.producer == p && !pool.warm && slices.ContainsFunc(pool.workers, func(w *instance) bool { return w.phase == scaling.Terminating })
	}
	if !p.retryWanted || slices.ContainsFunc(p.machine.pools, replacing) {
		return
	}
	p.retryWanted = false
	go func() {
		if err := p.control.RetryFailed(ctx); err != nil && ctx.Err() == nil {
			p.machine.say("The failed jobs of %s still wait for their next attempt: %v", p.name, err)
		}
	}()
}

// startWatch restarts all workers at each change of a watched file, until ctx ends.
func (m *machine) startWatch(ctx context.Context) error {
	watcher, err := watch.New(watch.Options{
		Folder: ".", Also: m.WatchAlso, Files: slices.Concat(m.commandFiles(), m.Manifests.Files), Skip: m.DataDir, OpensFiles: runtime.GOOS != "linux",
	})
	if err != nil {
		return fmt.Errorf("--watch: %w", err)
	}
	for _, pattern := range watcher.Unmatched {
		m.say("--watch-also %q matches no file yet. It takes one folder or pattern, such as '*.{html,txt}'.", pattern)
	}
	go func() {
		defer watcher.Close()
		for {
			files, err := watcher.Next(ctx)
			select {
			case <-ctx.Done():
				return
			case m.changes <- func() { m.filesChanged(files, err) }:
			}
		}
	}()
	return nil
}

// commandFiles returns the programs and scripts that the workers' commands name. A file that a command only writes,
// such as its log or its database, is none of these.
func (m *machine) commandFiles() (files []string) {
	words := slices.Clone(m.Command)
	for _, script := range m.Run {
		words = append(words, strings.Fields(script)...)
	}
	for _, word := range words {
		if info, err := os.Stat(word); err == nil && info.Mode().IsRegular() &&
			(info.Mode()&0o100 != 0 && strings.Contains(word, "/") || watch.IsSource(word)) {
			files = append(files, word)
		}
	}
	return files
}

func (m *machine) filesChanged(files []string, err error) {
	if err != nil {
		m.say("--watch may miss changes: %v. kubectl workpull restart replaces the workers.", err)
	}
	for _, manifest := range m.Manifests.Files {
		if i := slices.Index(files, watch.Path(manifest)); i >= 0 {
			files = slices.Delete(files, i, i+1)
			m.say("%s has changed. Manifests are read only at the start, so press Ctrl-C and start again to apply it.", manifest)
		}
	}
	if len(files) == 0 {
		return
	}
	changed := strings.TrimPrefix(files[0], watch.Path(".")+"/") + " has"
	if len(files) > 1 {
		changed = fmt.Sprint(len(files), " files have")
	}
	m.say("%s changed. Restarting the workers.", changed)
	for _, p := range m.pools {
		p.restart()
	}
}

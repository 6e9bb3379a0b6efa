package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/workpull/operator/internal/plugin/dev"
	"github.com/workpull/operator/internal/plugin/dev/process"
)

const (
	// programs and logFile are relative to the root of the repository.
	programs = "build/demo/"
	logFile  = "build/demo.log"
	// localJobDuration is shorter than the manifest's, because processes start faster than pods.
	localJobDuration = "100ms"
	// stopTimeout is longer than the example's drain timeout.
	stopTimeout = time.Minute

	pluginTitle = "kubectl workpull dev"
)

// processes runs the example with `kubectl workpull dev`.
type processes struct {
	*machine
	dataDir string
	plugin  *process.Group // nil before its start
	status  atomic.Pointer[dev.Status]
}

func (m *machine) buildPrograms(ctx context.Context) error {
	return m.step(ctx, "build the plug-in and the example", m.command(ctx, ".", "go", "build", "-tags=pebblegozstd", "-ldflags=-s -w", "-o", programs,
		"./cmd/kubectl-workpull", "./examples/thumbnailer"))
}

// startProcesses starts the plug-in, and waits for the producer.
func (m *machine) startProcesses(ctx context.Context) (_ *demo, err error) {
	p := &processes{machine: m}
	if p.dataDir, err = os.MkdirTemp("", "workpull-demo-"); err != nil {
		return nil, err
	}
	d := &demo{machine: m, platform: p}
	d.services.client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: senders}}
	if d.services.producer, err = p.startPlugin(ctx); err != nil {
		return nil, errors.Join(err, p.close())
	}
	d.page = p.status.Load().Page
	return d, nil
}

func (p *processes) startPlugin(ctx context.Context) (url string, err error) {
	p.out.say("start kubectl workpull dev; its log is in %s", logFile)
	// The shell keeps the log apart from the status lines.
	p.plugin, err = process.Start(process.Command{Args: []string{
		"/bin/sh", "-c", `exec "$@" 2>"$0"`, p.path(logFile),
		p.path(programs + "kubectl-workpull"), "dev", "-f", p.path(exampleManifests), "--port=0", "--output=json", "--data-dir=" + p.dataDir,
		"--run=" + poolName + `="$THUMBNAILER"`, "--env=THUMBNAILER=" + p.path(programs+"thumbnailer"),
		"--env=WORKPULL_LOG_LEVEL=info", "--env=MIN_JOB_DURATION=" + localJobDuration,
	}}, func(line string) {
		if status := new(dev.Status); json.Unmarshal([]byte(line), status) == nil {
			p.status.Store(status)
		}
	})
	if err != nil {
		return "", fmt.Errorf("start %s: %w", pluginTitle, err)
	}
	err = poll(ctx, pluginTitle, func(context.Context) (string, error) {
		_, ended := p.plugin.Ended()
		if status := p.status.Load(); ended || status != nil && status.Producers[0].State == dev.Ready {
			return "", nil
		}
		return "it is not ready", nil
	})
	if exit, ended := p.plugin.Ended(); ended {
		err = fmt.Errorf("%s ended at its start (%s)", pluginTitle, exit)
	}
	if err != nil {
		return "", fmt.Errorf("%w: see %s", err, logFile)
	}
	return p.status.Load().Producers[0].URL, nil
}

func (p *processes) pool(context.Context) (pool, error) {
	if exit, ended := p.plugin.Ended(); ended {
		return pool{}, fmt.Errorf("%w: %s ended (%s); see %s", errGone, pluginTitle, exit, logFile)
	}
	status := p.status.Load().Pools[0]
	found := pool{desired: status.Desired, limitedBy: status.LimitedBy, decision: status.Message}
	for _, w := range status.Workers {
		seen := worker{name: w.Name, uid: w.UID, state: w.State, pid: w.PID, started: w.PID != 0}
		if seen.started {
			seen.place = fmt.Sprint("pid ", w.PID)
		}
		found.workers = append(found.workers, seen)
	}
	return found, nil
}

func (p *processes) attacks() [2]attack {
	kill := attack{what: "SIGKILL to", label: "worker killed", abrupt: true, do: func(_ context.Context, w worker) error {
		return syscall.Kill(w.pid, syscall.SIGKILL)
	}}
	return [2]attack{kill, kill}
}

func (p *processes) close() error {
	p.out.say("stop the example; running jobs finish first")
	if p.plugin != nil {
		p.plugin.Stop(stopTimeout)
	}
	return os.RemoveAll(p.dataDir)
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/workpull/operator/plugin/dev"
	"github.com/workpull/operator/plugin/dev/process"
)

const (
	// programs and logFile are relative to the root of the repository.
	programs = "build/demo/"
	logFile  = "build/demo.log"
	// localJobDuration is shorter than the manifest's, because processes start faster than pods.
	localJobDuration = "100ms"
	// stopTimeout is longer than local mode's drain timeout.
	stopTimeout = time.Minute

	pluginTitle   = "kubectl workpull dev"
	pluginProgram = programs + "kubectl-workpull"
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
	d := &demo{machine: m, platform: p}
	d.services.client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: senders}}
	d.services.producer, err = p.startPlugin(ctx, ".", "-f", exampleManifests,
		"--run="+poolName+`="$THUMBNAILER"`, "--env=THUMBNAILER="+p.path(programs+"thumbnailer"),
		"--env=WORKPULL_LOG_LEVEL=info", "--env=MIN_JOB_DURATION="+localJobDuration)
	if err != nil {
		return nil, errors.Join(err, p.close())
	}
	d.page = p.status.Load().Page
	return d, nil
}

// startPlugin starts local mode in a folder of the repository. It waits for all producers, and returns the URL of the first.
func (p *processes) startPlugin(ctx context.Context, folder string, flags ...string) (url string, err error) {
	if p.dataDir, err = os.MkdirTemp("", "workpull-demo-"); err != nil {
		return "", err
	}
	p.out.say("start kubectl workpull dev; its log is in %s", logFile)
	// The shell keeps the log apart from the status lines.
	p.plugin, err = process.Start(process.Command{Args: append([]string{
		"/bin/sh", "-c", `cd "$1" && shift && exec "$@" 2>"$0"`, p.path(logFile), p.path(folder),
		p.path(pluginProgram), "dev", "--port=0", "--output=json", "--data-dir=" + p.dataDir,
	}, flags...)}, func(line string) {
		if status := new(dev.Status); json.Unmarshal([]byte(line), status) == nil {
			p.status.Store(status)
		}
	})
	if err != nil {
		return "", fmt.Errorf("start %s: %w", pluginTitle, err)
	}
	err = poll(ctx, pluginTitle, func(context.Context) (string, error) {
		_, ended := p.plugin.Ended()
		unready := func(producer dev.ProducerStatus) bool { return producer.State != dev.Ready }
		if status := p.status.Load(); ended || status != nil && !slices.ContainsFunc(status.Producers, unready) {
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

// checkRunning returns errGone if the plug-in has ended.
func (p *processes) checkRunning() error {
	if exit, ended := p.plugin.Ended(); ended {
		return fmt.Errorf("%w: %s ended (%s); see %s", errGone, pluginTitle, exit, logFile)
	}
	return nil
}

func (p *processes) pool(context.Context) (pool, error) {
	if err := p.checkRunning(); err != nil {
		return pool{}, err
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

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

// printJobLogs prints what the failed attempts of a job have kept. The headings go to stderr, so that a pipe gets only the lines.
func (f *logsFlags) printJobLogs(ctx context.Context, producer, id string) error {
	for _, name := range []string{"follow", "container", "all-containers", "previous", "tail", "since", "since-time", "timestamps", "prefix", "max-log-requests"} {
		if f.flags.Changed(name) {
			return fmt.Errorf("--%s is for the logs of pods: want no such flag with the id of a job", name)
		}
	}
	if id == "" {
		return errors.New("the id is empty: want the id of a job")
	}
	p, err := f.producer(ctx, producer)
	if err != nil {
		return err
	}
	logs, err := p.Logs(ctx, id)
	if err != nil {
		return err
	}
	if f.flags.Changed("attempt") {
		logs = slices.DeleteFunc(logs, func(l job.Log) bool { return l.Attempt != f.attempt })
	}
	for _, l := range logs {
		if f.object(l); !f.json {
			f.note("Attempt %d ended at %s%s:", l.Attempt, display.Exact(l.Time), display.Optional(" on %s", l.Pod))
			f.text("%s", strings.TrimSuffix(l.Text, "\n"))
		}
	}
	if len(logs) == 0 {
		f.note("There is no such log. A job keeps only the output of its failed attempts. See what it did: %s", f.jobCommand("explain", p, id))
	}
	return nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/plugin/site"
)

type logsFlags struct {
	connection
	request   site.Logs
	tail      int64
	since     time.Duration
	sinceTime string
	prefix    bool
	attempt   int
}

func logsCommand() *cobra.Command {
	f := new(logsFlags)
	command := &cobra.Command{
		Use:   "logs (PRODUCER [ID] | pool/POOL)",
		Short: "Print the logs of a job's failed attempts, or of the pods of a Producer or a pool",
		Long: `Print the logs of a Producer's own pods and its relays, or of all workers of a
pool. Each line begins with its pod and container. --follow also prints the logs
of new pods and restarted containers, until you press Ctrl-C.

With the id of a job, print the end of the output of each failed attempt. The
producer keeps that when the pod is gone.`,
		Example: `  kubectl workpull logs pool/mailers -f
  kubectl workpull logs pool/mailers -c workpull-agent --since 10m
  kubectl workpull logs mails --tail 20
  kubectl workpull logs mails -c relay
  kubectl workpull logs mails mail-4712 --attempt 2`,
	}
	command.Args = func(command *cobra.Command, arguments []string) error {
		if len(arguments) == 2 && arguments[0] == "" && f.url == "" { // beside local mode, one argument may name a Producer of a cluster
			return errors.New("the Producer is empty: want its name before the id")
		}
		return takes(1, 2)(command, arguments)
	}
	flags := command.Flags()
	flags.IntVar(&f.attempt, "attempt", 0, "with the id of a job, print only the attempt with this `number`")
	flags.BoolVarP(&f.request.Follow, "follow", "f", false, "keep printing new lines, also of new pods")
	flags.StringVarP(&f.request.Container, "container", "c", "", "`name` of the container, if not worker, producer or relay")
	flags.BoolVar(&f.request.AllContainers, "all-containers", false, "print the logs of all containers")
	flags.BoolVarP(&f.request.Previous, "previous", "p", false, "print the logs from before each container's last restart")
	flags.Int64Var(&f.tail, "tail", -1, "number of `lines` from the end of each log, or -1 for all")
	flags.DurationVar(&f.since, "since", 0, "print only lines that are newer than this, such as 5m")
	flags.StringVar(&f.sinceTime, "since-time", "", "print only lines after this `time`, such as 2027-03-01T09:00:00Z")
	flags.BoolVar(&f.request.Timestamps, "timestamps", false, "begin each line with its time")
	flags.BoolVar(&f.prefix, "prefix", true, "begin each line with its pod and container")
	flags.IntVar(&f.request.MostStreams, "max-log-requests", 200, "`number` of logs that --follow reads at once")
	return f.attach(command, poolNames, f.run)
}

func (f *logsFlags) run(ctx context.Context, arguments []string) error {
	if len(arguments) == 2 {
		return f.printJobLogs(ctx, arguments[0], arguments[1])
	}
	if err := f.completeRequest(); err != nil {
		return err
	}
	o, err := f.openObject(ctx, arguments[0])
	if err != nil {
		return err
	}
	terminal := isTerminal(f.out)
	f.request.Note = func(text string) { f.note("%s", text) }
	f.request.Line = func(pod, container string, line []byte) error {
		text := string(line)
		if f.json {
			f.object(map[string]string{"pod": pod, "container": container, "line": text})
			return f.writeErr()
		}
		if terminal {
			text = display.Lines(text)
		}
		if f.prefix {
			text = "[pod/" + pod + "/" + container + "] " + text
		}
		f.write(f.out, text+"\n")
		return f.writeErr()
	}
	return o.Logs(ctx, &f.request)
}

func (f *logsFlags) completeRequest() error {
	r := &f.request
	switch {
	case f.flags.Changed("attempt"):
		return errors.New("--attempt needs a job: want PRODUCER ID")
	case f.tail < -1:
		return fmt.Errorf("--tail is %d: want a number of lines, or -1 for all", f.tail)
	case f.since < 0:
		return fmt.Errorf("--since is %s: want a positive duration, such as 5m", f.since)
	case r.MostStreams < 1:
		return fmt.Errorf("--max-log-requests is %d: want at least 1", r.MostStreams)
	case f.since > 0 && f.sinceTime != "":
		return errors.New("--since and --since-time exclude each other")
	case r.AllContainers && r.Container != "":
		return errors.New("--all-containers and --container exclude each other")
	case r.Follow && r.Previous:
		return errors.New("--follow and --previous exclude each other, because a previous container writes no more")
	}
	if f.tail >= 0 {
		r.TailLines = &f.tail
	}
	if f.since > 0 {
		r.SinceSeconds = new(int64(math.Ceil(f.since.Seconds())))
	}
	if f.sinceTime != "" {
		at, err := time.Parse(time.RFC3339, f.sinceTime)
		if err != nil {
			return fmt.Errorf("--since-time is %q: want a time with its zone, such as 2027-03-01T09:00:00Z", f.sinceTime)
		}
		r.SinceTime = &metav1.Time{Time: at}
	}
	return nil
}

package main

import (
	"bufio"
	"context"
	"errors"
	"io"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/plugin/site"
)

func retireCommand() *cobra.Command {
	c := new(connection)
	command := &cobra.Command{
		Use:   "retire PRODUCER POD...",
		Short: "Stop dispatching jobs to worker pods",
		Long: `Stop dispatching jobs to worker pods. They finish their running jobs, and then
their pool replaces them. For a pod that has not registered yet, use its UID.`,
		Example: "  kubectl workpull retire mails mailers-1 --wait",
		Args:    takes(2, -1),
	}
	command.Flags().Bool("wait", false, "return when the pods hold no job")
	return c.attach(command, afterProducer(podNames), func(ctx context.Context, arguments []string) error {
		return c.forPods(ctx, arguments, c.passOn("retire", "wait"))
	})
}

func releaseCommand() *cobra.Command {
	c := new(connection)
	command := &cobra.Command{
		Use:     "release PRODUCER POD...",
		Short:   "Undo retire, so that the pods get jobs again",
		Example: "  kubectl workpull release mails mailers-1",
		Args:    takes(2, -1),
	}
	return c.attach(command, afterProducer(podNames), func(ctx context.Context, arguments []string) error {
		return c.forPods(ctx, arguments, c.passOn("release"))
	})
}

func (c *connection) forPods(ctx context.Context, arguments, words []string) error {
	p, err := c.producer(ctx, arguments[0])
	if err != nil {
		return err
	}
	return c.runStock(ctx, p, append(append(words, "--"), arguments[1:]...), nil, nil)
}

// passOn returns a command of the program workpull with those of some switches that are set.
func (c *connection) passOn(command string, switches ...string) []string {
	words := []string{command}
	for _, name := range switches {
		if set, _ := c.flags.GetBool(name); set { // the flag exists
			words = append(words, "--"+name)
		}
	}
	return words
}

// runStock runs a command of the program workpull beside a producer, and prints what it reports. Its
// stdout is a report too, unless out is set.
func (c *connection) runStock(ctx context.Context, p *site.Producer, words []string, in io.Reader, out io.Writer) error {
	reader, report := io.Pipe()
	var failure string
	var reading sync.WaitGroup
	reading.Go(func() {
		defer reader.Close()
		for scanner := bufio.NewScanner(reader); scanner.Scan(); {
			if cause, failed := strings.CutPrefix(scanner.Text(), "workpull: "); failed {
				failure = cause
				continue
			}
			if strings.HasPrefix(scanner.Text(), "Warning: ") {
				c.note("%s", scanner.Text())
			} else if c.text("%s", scanner.Text()); scanner.Text() != "" {
				c.object(map[string]string{"message": scanner.Text()})
			}
		}
	})
	if out == nil {
		out = report
	}
	err := c.site.Run(ctx, p.Name, words, in, out, report)
	_ = report.Close() // a pipe closes without an error
	reading.Wait()
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, site.ErrFailed) && failure != "":
		return errors.New(failure)
	}
	return err
}

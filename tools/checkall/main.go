// Command checkall runs the checks that .ci/run leaves out, one after the other. It goes on after a
// failure, and ends with a table. The exit status is 0 only if every selected check has passed.
//
// Usage: checkall [-make PROGRAM] [-logs FOLDER] [-only PARTS]
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"
)

// check is one target of the Makefile. A part has one or more.
type check struct {
	part, target string
	needsRoot    bool
}

var checks = []check{
	{part: "race", target: "race"},
	{part: "soaks", target: "soak"},
	{part: "soaks", target: "soak-pools"},
	{part: "crash", target: "crash"},
	{part: "relay", target: "test-relay"},
	{part: "released", target: "test-released"},
	{part: "clients", target: "test-clients"},
	{part: "memory", target: "memory"},
	{part: "link", target: "link", needsRoot: true},
	{part: "fuzz", target: "fuzz"},
	{part: "mutants", target: "mutants"},
	{part: "servers", target: "test-servers"},
	{part: "frameworks", target: "test-frameworks"},
	{part: "long", target: "test-long"},
	{part: "evidence", target: "verify-scaling"},
	{part: "docs", target: "docs"},
	{part: "vulnerabilities", target: "vulnerabilities"},
	{part: "karpenter", target: "test-karpenter"},
	{part: "e2e", target: "e2e", needsRoot: true},
	{part: "chaos", target: "chaos", needsRoot: true},
	{part: "chaos", target: "chaos-production", needsRoot: true},
}

func main() {
	r := runner{out: os.Stdout, isRoot: os.Geteuid() == 0}
	flag.StringVar(&r.make, "make", "make", "the make `program`")
	flag.StringVar(&r.logs, "logs", "build/check-all", "the `folder` for the output of each check")
	only := flag.String("only", "", "the `parts` or targets to run, separated by commas or spaces; empty runs all")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := r.runAll(ctx, *only)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "check-all:", err)
		os.Exit(1)
	}
}

// selected returns the checks whose part or target is named in a list, or all for an empty list.
func selected(list string) ([]check, error) {
	names := strings.Fields(strings.ReplaceAll(list, ",", " "))
	var chosen []check
	var parts, targets []string
	for _, c := range checks {
		parts, targets = append(parts, c.part), append(targets, c.target)
		if len(names) == 0 || slices.Contains(names, c.part) || slices.Contains(names, c.target) {
			chosen = append(chosen, c)
		}
	}
	for _, name := range names {
		if !slices.Contains(parts, name) && !slices.Contains(targets, name) {
			return nil, fmt.Errorf("ONLY names %q: want one or more of %s", name, strings.Join(slices.Compact(parts), ", "))
		}
	}
	return chosen, nil
}

// runner runs checks in the working directory.
type runner struct {
	make, logs string
	isRoot     bool
	out        io.Writer
}

func (r *runner) runAll(ctx context.Context, only string) error {
	chosen, err := selected(only)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(r.logs, 0o755); err != nil {
		return fmt.Errorf("create the folder for the logs: %w", err)
	}
	rows, failed := []string{"part\tcommand\ttime\tresult"}, 0
	for _, c := range chosen {
		started, result := time.Now(), "ok"
		if err := r.run(ctx, c); err != nil {
			result = err.Error()
			failed++
		}
		rows = append(rows, fmt.Sprintf("%s\tmake %s\t%s\t%s", c.part, c.target, time.Since(started).Round(time.Second), result))
	}
	table := tabwriter.NewWriter(r.out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "\n%s\n", strings.Join(rows, "\n"))
	if err := table.Flush(); err != nil || failed == 0 {
		return err
	}
	return fmt.Errorf("%d of %d checks did not pass", failed, len(chosen))
}

// run runs one check. The text of the error is its result in the table.
func (r *runner) run(ctx context.Context, c check) error {
	switch {
	case ctx.Err() != nil:
		return errors.New("NOT RUN: interrupted")
	case c.needsRoot && !r.isRoot:
		return errors.New("NOT RUN: needs root")
	}
	log, err := os.Create(filepath.Join(r.logs, c.target+".log"))
	if err != nil {
		return fmt.Errorf("NOT RUN: %w", err)
	}
	defer log.Close()
	fmt.Fprintf(r.out, "\n=== make %s\n", c.target)
	command := exec.CommandContext(ctx, r.make, c.target)
	command.Stdout = io.MultiWriter(log, r.out)
	command.Stderr = command.Stdout
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) } // make removes its cluster first
	if err := command.Run(); err != nil {
		return fmt.Errorf("FAILED (%w): see %s", err, log.Name())
	}
	return nil
}

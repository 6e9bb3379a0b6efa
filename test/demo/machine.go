package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

const (
	// exampleManifests is relative to the root of the repository.
	exampleManifests = "examples/thumbnailer/manifests"
	// pollInterval is the time between two checks of something that is awaited.
	pollInterval = 100 * time.Millisecond
)

// machine runs the tools of the repository.
type machine struct {
	options
	out  *report
	root string // of the repository
	// keyboard is nil unless a person can answer.
	keyboard io.Reader
}

func (m *machine) findRoot(ctx context.Context) error {
	file, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	if err == nil {
		m.root = filepath.Dir(strings.TrimSpace(string(file)))
		_, err = os.Stat(m.path(exampleManifests))
	}
	if err != nil {
		return fmt.Errorf("find the repository: run the demo in its root: %w", err)
	}
	return nil
}

// path returns the absolute path of a file of the repository.
func (m *machine) path(relative string) string { return filepath.Join(m.root, relative) }

// command returns a command that runs in a folder of the repository.
func (m *machine) command(ctx context.Context, folder, name string, arguments ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, name, arguments...)
	command.Dir = m.path(folder)
	command.Env = append(os.Environ(), "IMAGE_PREFIX="+m.prefix, "IMAGE_TAG="+m.tag)
	command.Cancel = func() error { return command.Process.Signal(syscall.SIGTERM) } // so that it ends its children
	command.WaitDelay = 10 * time.Second
	return command
}

// step runs a command and reports how long it took. Output that the command has no writer for is shown only if it fails.
func (m *machine) step(ctx context.Context, what string, command *exec.Cmd) error {
	done := m.out.step(what)
	var output bytes.Buffer
	command.Stderr = &output
	if command.Stdout == nil {
		command.Stdout = &output
	}
	if err := command.Run(); err != nil {
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		return fmt.Errorf("%s: %w\n%s", what, err, strings.TrimSpace(output.String()))
	}
	done()
	return nil
}

// poll calls look until nothing is missing, or ctx ends.
func poll(ctx context.Context, what string, look func(context.Context) (missing string, err error)) error {
	ticker := time.NewTicker(pollInterval)
	defer ticker.Stop()
	for {
		missing, err := look(ctx)
		if err == nil && missing == "" {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %s: %w", what, missing, errors.Join(context.Cause(ctx), err))
		case <-ticker.C:
		}
	}
}

package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/workpull/operator/internal/testing/programs"
	"github.com/workpull/operator/internal/testing/testresult"
)

// runner runs tests until they passed, or failed too often.
type runner struct {
	out         io.Writer
	flags       []string // of go test
	again, most int
}

// run runs the packages' tests and records their events in a file.
func (r runner) run(record string, packages []string) (err error) {
	if err := os.MkdirAll(filepath.Dir(record), 0o755); err != nil {
		return fmt.Errorf("make the folder for the results: %w", err)
	}
	file, err := os.Create(record)
	if err != nil {
		return fmt.Errorf("record the results: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()

	results, err := r.goTest(file, packages)
	if err != nil {
		return err
	}
	failures, final := results.failures()
	if final != nil {
		return final
	}
	if r.again > 0 && len(failures) > r.most {
		return fmt.Errorf("%d tests failed, too many to run again: %v", len(failures), failures)
	}
	var failed []error
	for _, u := range failures {
		if err := r.retry(file, u); err != nil {
			failed = append(failed, err)
		}
	}
	return errors.Join(failed...)
}

// retry runs what failed again, alone, until it passes or has had its tries. A
// whole package has one: if a test of it hangs, each try costs the time-out.
func (r runner) retry(record io.Writer, u unit) error {
	tries := r.again
	if u.test == "" {
		tries = min(tries, 1)
	}
	for try := 1; try <= tries; try++ {
		fmt.Fprintf(r.out, "\n%s failed: running it again, %d of at most %d times\n", u, try, tries)
		flags := []string{"-count=1"}
		if u.test != "" {
			flags = append(flags, "-run=^"+u.test+"$")
		}
		results, err := r.goTest(record, []string{u.pkg}, flags...)
		if err != nil {
			return err
		}
		left, final := results.failures()
		if final != nil {
			return final
		}
		if len(left) == 0 {
			return nil
		}
	}
	if tries == 0 {
		return fmt.Errorf("%s failed", u)
	}
	return fmt.Errorf("%s failed %d times in a row", u, tries+1)
}

// goTest runs go test once, records its events and prints those that matter. The
// flags take precedence over the runner's.
func (r runner) goTest(record io.Writer, packages []string, flags ...string) (results, error) {
	// What follows -args is for the test binary.
	own := slices.Index(r.flags, "-args")
	if own < 0 {
		own = len(r.flags)
	}
	args := slices.Concat([]string{"test", "-json"}, packages, r.flags[:own], flags, r.flags[own:])
	command := exec.Command("go", args...)
	command.Stderr = os.Stderr
	command.Env = append(os.Environ(), programs.RunVariable+"="+rand.Text())
	stdout, err := command.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("run the tests: %w", err)
	}
	if err := command.Start(); err != nil {
		return nil, fmt.Errorf("run the tests: %w", err)
	}
	results, printer := results{}, printer{out: r.out, held: map[string]*output{}}
	err = testresult.Read(io.TeeReader(stdout, record), func(e testresult.Event) error {
		results.add(e)
		printer.add(e)
		return nil
	})
	if err != nil {
		_ = command.Process.Kill() // nobody reads its output any more
	}
	ended := command.Wait()
	if err != nil {
		return nil, err
	}
	var exit *exec.ExitError
	if ended != nil && !errors.As(ended, &exit) {
		return nil, fmt.Errorf("run the tests: %w", ended)
	}
	if ended != nil && results.fine() {
		return nil, fmt.Errorf("go test ended with %w and named no test that failed", ended)
	}
	return results, nil
}

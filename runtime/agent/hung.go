package agent

import (
	"errors"
	"fmt"
	"os"

	"github.com/workpull/operator/runtime/worker"
)

// hungFile is the path of a file that outlasts the agent's container, or "". If nothing has killed a
// hung handler, the agent writes this file, and exits at each later start. The operator then replaces the
// pod, as it does after any crash loop.
type hungFile string

// check returns an error if an earlier agent has found the handler hung.
func (f hungFile) check() error {
	cause, err := os.ReadFile(string(f))
	if err != nil {
		return nil //nolint:nilerr // without a readable file, nothing says that the handler is hung
	}
	return fmt.Errorf("%s; the pod takes no jobs, and waits to be replaced", cause)
}

// record writes the file if exit says that the handler is hung, or is broken and was not killed. It returns exit.
func (f hungFile) record(exit error) error {
	if f == "" || !errors.Is(exit, worker.ErrHung) && !errors.Is(exit, worker.ErrNotKilled) {
		return exit
	}
	if err := os.WriteFile(string(f), []byte(exit.Error()), 0o600); err != nil {
		return fmt.Errorf("%w; delete the pod, because the agent cannot have it replaced: %w", exit, err)
	}
	return exit
}

package stock

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/queue/pebble"
)

// backupPage is the manual of backup and restore.
const backupPage = "docs/operate/queues.md"

// volume finds the embedded queue: in the settings of the command's own pod, or at --queue-dir.
type volume struct {
	environment map[string]string
	dir         string
}

func (v *volume) flag(command *cobra.Command) {
	command.Flags().StringVar(&v.dir, "queue-dir", "", "folder of the embedded queue (default: "+podenv.QueueDir+")")
}

// find sets dir, or explains why there is no embedded queue.
func (v *volume) find() error {
	if v.dir != "" {
		return nil
	}
	switch kind := v.environment[podenv.Queue]; {
	case kind == podenv.QueuePostgres:
		return errors.New("this producer's queue is in PostgreSQL: use pg_dump and pg_restore on the schema workpull (" + backupPage + ")")
	case kind == podenv.QueueMemory:
		return errors.New("this producer's queue is in memory, which has no backup or restore: use a Producer with spec.queue.embedded or spec.queue.postgres")
	case v.environment[podenv.QueueDir] == "":
		return fmt.Errorf("setting %s (--queue-dir) is missing: run this in the pod of a Producer with an embedded queue", podenv.QueueDir)
	}
	v.dir = v.environment[podenv.QueueDir]
	return nil
}

// maintain runs do while no other backup or restore of the queue runs.
func (v *volume) maintain(do func(*pebble.Maintenance) error) error {
	if err := v.find(); err != nil {
		return err
	}
	m, err := pebble.Maintain(v.dir)
	if err != nil {
		return advise(err)
	}
	return advise(errors.Join(do(m), m.Close()))
}

// change is maintain that reports its success.
func (v *volume) change(do func(*pebble.Maintenance) error, report io.Writer, done string) error {
	err := v.maintain(do)
	if err == nil {
		fmt.Fprintln(report, done)
	}
	return err
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/runtime/podenv"
)

// backupPage is the manual of backup and restore.
const backupPage = "docs/operate/backup.md"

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

// advise adds the remedy to an error, where one is known.
func advise(err error) error {
	var advice string
	switch {
	case errors.Is(err, context.Canceled):
		return errInterrupted
	case errors.Is(err, pebble.ErrBusy):
		advice = "wait for it to end, which takes up to a minute if its kubectl was interrupted"
	case errors.Is(err, pebble.ErrEmptyArchive):
		advice = "run kubectl exec with -i, and check that the file is not empty"
	case errors.Is(err, pebble.ErrRestorePending):
		advice = "restart the producer to apply it, or run workpull restore --cancel"
	case errors.Is(err, pebble.ErrNoSpace):
		advice = "enlarge the volume, run workpull restore --delete-replaced, or restore into a new Producer"
	case errors.Is(err, pebble.ErrFormat):
		advice = "restore it with the release that wrote it, or a later one"
	case errors.Is(err, pebble.ErrDamagedArchive), errors.Is(err, pebble.ErrCorrupt):
		advice = "use another backup"
	default:
		return err
	}
	return fmt.Errorf("%w: %s", err, advice)
}

// checkMount refuses a folder in which a restore would not take effect. Mounts is the content of
// /proc/self/mountinfo. The fourth field of a line is the source's path, the fifth the mount point.
func checkMount(mounts, dir string) error {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return err
	}
	var source, point string
	for line := range strings.Lines(mounts) {
		f := strings.Fields(line)
		if len(f) > 4 && len(f[4]) >= len(point) && strings.HasPrefix(dir+"/", strings.TrimSuffix(f[4], "/")+"/") {
			source, point = f[3], f[4]
		}
	}
	switch {
	case point == dir:
		return fmt.Errorf("the queue's folder %s is a mount point, which a restore cannot replace: keep the queue in a subfolder of its volume", dir)
	case strings.Contains(source, "/kubernetes.io~empty-dir/"):
		return errors.New("this queue is ephemeral, so the restore would be deleted with the pod: restore into a Producer with spec.queue.embedded.volumeClaimTemplate")
	}
	return nil
}

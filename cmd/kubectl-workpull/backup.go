package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/queue/pebble"
)

func backupCommand() *cobra.Command {
	c := new(connection)
	command := &cobra.Command{
		Use:   "backup PRODUCER FILE",
		Short: "Save the embedded queue in a file",
		Long: `Save the unfinished and dead jobs and the periodic entries of an embedded queue in
a tar file. The producer keeps running. The file is written only when the backup is
complete and checked.`,
		Example: "  kubectl workpull backup mails mails.tar",
		Args:    takes(2, 2),
	}
	command.Flags().Bool("replaced", false, "save the queue that the last restore replaced")
	command.Flags().Bool("damaged", false, "save the readable jobs of a corrupt queue, and count the others")
	command.MarkFlagsMutuallyExclusive("replaced", "damaged")
	return c.attach(command, nil, func(ctx context.Context, arguments []string) error { return c.backup(ctx, arguments[0], arguments[1]) })
}

func (c *connection) backup(ctx context.Context, producer, path string) error {
	// A rename would replace a device or a pipe.
	if info, err := os.Stat(path); path == "-" || path == "" || err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%q is not a regular file: want a path such as %s.tar", path, producer)
	}
	p, err := c.producer(ctx, producer)
	if err != nil {
		return err
	}
	ctx = untilSignal(ctx)
	file, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	saved := &metered{transfer: file.Write, printer: c.printer, what: "MiB saved"}
	if err := c.runStock(ctx, p, c.passOn("backup", "replaced", "damaged"), nil, saved); err != nil || saved.err != nil {
		return cmp.Or(saved.err, err)
	}
	if _, err := pebble.VerifyBackup(io.NewSectionReader(file, 0, int64(saved.bytes))); err != nil {
		return fmt.Errorf("the backup has not arrived whole, so %s was not written: %w", path, err)
	}
	if err := file.Sync(); err != nil {
		return err
	}
	if err := file.Close(); err != nil { // Windows renames no open file
		return err
	}
	return os.Rename(file.Name(), path)
}

func restoreCommand() *cobra.Command {
	c := new(connection)
	command := &cobra.Command{
		Use:   "restore PRODUCER [FILE]",
		Short: "Replace the embedded queue by a backup, at the producer's next start",
		Long: `Unpack a backup, plain or gzipped, beside the embedded queue. The producer switches
to it at its next start. Jobs that finished after the backup then run again. Jobs
that were accepted after it are only in the replaced queue.`,
		Example: "  kubectl workpull restore mails mails.tar\n  kubectl delete pod mails-producer-0",
		Args:    takes(1, 2),
	}
	command.Flags().Bool("verify", false, "only check that the file is complete and unchanged")
	command.Flags().Bool("cancel", false, "cancel a restore that waits for the next start")
	command.Flags().Bool("delete-replaced", false, "delete the queue that the last restore replaced")
	command.MarkFlagsMutuallyExclusive("verify", "cancel", "delete-replaced")
	return c.attach(command, nil, c.restore)
}

func (c *connection) restore(ctx context.Context, arguments []string) error {
	var archive io.Reader
	switch withoutFile := len(c.passOn("restore", "cancel", "delete-replaced")) > 1; {
	case withoutFile && len(arguments) > 1:
		return fmt.Errorf("unexpected argument %q: --cancel and --delete-replaced take no file", arguments[1])
	case withoutFile:
	case len(arguments) == 1:
		return errors.New("the file is missing: want kubectl workpull restore PRODUCER FILE")
	default:
		file, err := os.Open(arguments[1])
		if err != nil {
			return err
		}
		defer file.Close()
		info, err := file.Stat()
		if err != nil {
			return err
		}
		if info.IsDir() || info.Mode().IsRegular() && info.Size() == 0 {
			return fmt.Errorf("%s is empty or a folder: want a file that kubectl workpull backup wrote", arguments[1])
		}
		archive = &metered{transfer: file.Read, printer: c.printer, what: "MiB sent", total: int(info.Size())}
	}
	p, err := c.producer(ctx, arguments[0])
	if err != nil {
		return err
	}
	command := c.passOn("restore", "verify", "cancel", "delete-replaced")
	if replaces := len(command) == 1; replaces && len(p.Sources) > 0 {
		c.note("Warning: %s has sources, whose relays delete each message that becomes a job. Jobs from between the backup and the producer's next start "+
			"will be only in the replaced queue. Remove spec.sources until that start, so that new messages wait.", p.Name)
	}
	return c.runStock(untilSignal(ctx), p, command, archive, nil)
}

// metered shows the progress of the reads or the writes of a file.
type metered struct {
	transfer     func([]byte) (int, error)
	printer      *printer
	what         string
	bytes, total int
	err          error // client-go only logs that of a write
}

func (m *metered) Read(p []byte) (int, error)  { return m.do(p) }
func (m *metered) Write(p []byte) (int, error) { return m.do(p) }

func (m *metered) do(p []byte) (n int, _ error) {
	if m.err == nil {
		n, m.err = m.transfer(p)
	}
	m.bytes += n
	m.printer.progress(m.bytes>>20, m.total>>20, m.what)
	return n, m.err
}

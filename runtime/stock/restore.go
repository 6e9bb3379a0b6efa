package stock

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/queue/pebble"
)

func restoreCommand(environment map[string]string) *cobra.Command {
	var verify, cancel, deleteReplaced bool
	queue := volume{environment: environment}
	command := &cobra.Command{
		Use:   "restore",
		Short: "Restore the embedded queue from a backup on standard input",
		Long: `Restore the embedded queue from a file that workpull backup wrote, plain or gzipped.

The command unpacks the backup next to the queue and checks it. The producer switches to it at
its next start. For the Producer NAME:

  kubectl exec -i NAME-producer-0 -- /workpull restore < NAME.tar
  kubectl delete pod NAME-producer-0

Jobs that finished after the backup run again. Jobs that were accepted after the backup are only
in the replaced queue, which stays on the volume until --delete-replaced or the next restore.`,
		Args: func(command *cobra.Command, arguments []string) error {
			if len(arguments) > 0 {
				return misuse(command, fmt.Errorf("unexpected argument %q: the backup comes from standard input, so redirect it with < FILE", arguments[0]))
			}
			return nil
		},
		RunE: func(command *cobra.Command, _ []string) (err error) {
			report := command.ErrOrStderr()
			switch {
			case cancel:
				return queue.change((*pebble.Maintenance).CancelRestore, report, "Canceled the restore. The producer keeps its queue.")
			case deleteReplaced:
				return queue.change((*pebble.Maintenance).DeleteReplaced, report, "Deleted the replaced queue.")
			}
			in := command.InOrStdin()
			if interactive(in) {
				return errors.New("standard input is a terminal: run kubectl exec with -i and without -t, and redirect the input from a backup")
			}
			archive := newStream(command.Context(), "standard input", in.Read)
			if verify {
				err = verifyBackup(archive, report)
			} else {
				err = restore(archive, &queue, report)
			}
			if err != nil {
				return unreadInput{err, archive}
			}
			return nil
		},
	}
	queue.flag(command)
	command.Flags().BoolVar(&verify, "verify", false, "only check that the backup is complete and unchanged")
	command.Flags().BoolVar(&cancel, "cancel", false, "cancel a restore that waits for the producer's next start")
	command.Flags().BoolVar(&deleteReplaced, "delete-replaced", false, "delete the queue that the last restore replaced")
	command.MarkFlagsMutuallyExclusive("verify", "cancel", "delete-replaced")
	command.SetFlagErrorFunc(misuse)
	return command
}

func interactive(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// misuse returns an error of the command line. kubectl may be sending a backup already.
func misuse(command *cobra.Command, err error) error {
	in := command.InOrStdin()
	if interactive(in) {
		return err
	}
	return unreadInput{err, newStream(command.Context(), "standard input", in.Read)}
}

func verifyBackup(archive io.Reader, report io.Writer) error {
	info, err := pebble.VerifyBackup(archive)
	if err != nil {
		return advise(err)
	}
	fmt.Fprintf(report, "The backup %s is intact.\n", describe(info))
	return nil
}

func restore(archive *stream, queue *volume, report io.Writer) error {
	return queue.maintain(func(m *pebble.Maintenance) error {
		if mounts, err := os.ReadFile("/proc/self/mountinfo"); err == nil { // only Linux has the file
			if err := checkMount(string(mounts), queue.dir); err != nil {
				return err
			}
		}
		replaced, err := m.HasReplaced()
		if err != nil {
			return err
		}
		info, err := m.Restore(archive.ctx, archive)
		if err != nil {
			return err
		}
		fmt.Fprintf(report, "The backup %s is ready.\n", describe(info))
		if replaced {
			fmt.Fprintln(report, "Warning: the restart deletes the queue that the last restore replaced. To keep its jobs, first save it with workpull backup --replaced.")
		}
		fmt.Fprintf(report, "%s\n%s\n", nextStep(queue),
			"The present queue then stays on the volume until workpull restore --delete-replaced.")
		return nil
	})
}

func nextStep(queue *volume) string {
	if own := queue.environment[podenv.QueueDir]; own != "" && !samePath(own, queue.dir) {
		return fmt.Sprintf("It replaces the queue in %s when a producer starts on that folder. This pod's producer uses %s.", queue.dir, own)
	}
	const step = "It replaces the queue when the producer restarts"
	pod, namespace := queue.environment[podenv.PodName], queue.environment[podenv.PodNamespace]
	if pod == "" || namespace == "" {
		return step + "."
	}
	return fmt.Sprintf("%s. Restart it now:\n\n  kubectl delete pod -n %s %s\n", step, namespace, pod)
}

func samePath(a, b string) bool {
	a, errA := filepath.Abs(a)
	b, errB := filepath.Abs(b)
	return errA == nil && errB == nil && a == b
}

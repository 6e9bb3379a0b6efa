package stock

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/codes"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/runtime/control"
)

func backupCommand(environment map[string]string, out io.Writer) *cobra.Command {
	var replaced, damaged bool
	var producer address
	queue := volume{environment: environment}
	command := &cobra.Command{
		Use:   "backup",
		Short: "Write a backup of the embedded queue to standard output",
		Long: `Write a backup of the embedded queue to standard output, as a tar file. The producer keeps
running. The backup holds every unfinished job that was accepted before the command started,
the periodic entries, and the outcomes of tagged jobs.

Run it in the producer's pod, without -t. For the Producer NAME:

  kubectl exec service/NAME -- /workpull backup > NAME.tar

workpull restore reads the file.`,
		Args: func(_ *cobra.Command, arguments []string) error {
			if len(arguments) > 0 {
				return fmt.Errorf("unexpected argument %q: the backup goes to standard output, so redirect it with > FILE", arguments[0])
			}
			return nil
		},
		RunE: func(command *cobra.Command, _ []string) error {
			if terminal(out) != nil {
				return errors.New("standard output is a terminal: run kubectl exec without -t and redirect the output to a file")
			}
			return queue.maintain(func(m *pebble.Maintenance) (err error) {
				archive := newStream(command.Context(), "standard output", out.Write)
				source := path.Join(environment[podenv.PodNamespace], environment[podenv.Producer])
				var info pebble.BackupInfo
				switch {
				case damaged:
					var found pebble.Salvage
					if found, err = m.BackupDamaged(command.Context(), archive, source); err == nil {
						fmt.Fprintln(command.ErrOrStderr(), describeLoss(found))
					}
					info = found.BackupInfo
				case replaced:
					info, err = m.BackupReplaced(archive, source)
				default:
					err = producer.ask(command, func(ctx context.Context, client *control.Client) (err error) {
						info, err = m.Backup(archive, source, func(token string) (int, error) { return checkpoint(ctx, client, token) })
						return err
					})
				}
				if err == nil {
					fmt.Fprintf(command.ErrOrStderr(), "Wrote a backup %s.\n", describe(info))
				}
				return err
			})
		},
	}
	producer.flag(command, environment)
	queue.flag(command)
	command.Flags().BoolVar(&replaced, "replaced", false, "back up the queue that the last restore replaced")
	command.Flags().BoolVar(&damaged, "damaged", false, "save the readable jobs of a corrupt queue, and count the others")
	command.MarkFlagsMutuallyExclusive("replaced", "damaged")
	return command
}

func describeLoss(found pebble.Salvage) string {
	text := fmt.Sprintf("Readable jobs: %d. Lost jobs: at least %d.", found.Jobs, found.Lost)
	if found.Records+found.LostRecords > 0 {
		text += fmt.Sprintf(" Readable records of periodic entries, tags and finished jobs: %d. Lost records: at least %d.", found.Records, found.LostRecords)
	}
	if len(found.Damaged) > 0 {
		text += " Damaged files: " + display.Plain(strings.Join(found.Damaged, ", "), 2*shownText) + "."
	}
	return text
}

// checkpoint asks the producer for a checkpoint, which exists until the client is closed.
func checkpoint(ctx context.Context, client *control.Client, token string) (int, error) {
	jobs, err := client.Checkpoint(ctx, token)
	if err == nil {
		return jobs, nil
	}
	switch code, reason := answer(err); code {
	case codes.Unavailable:
		return 0, noState{err}
	case codes.Canceled:
		return 0, errInterrupted
	case codes.FailedPrecondition:
		return 0, fmt.Errorf("the producer cannot back up its queue: %s", reason)
	}
	return 0, err
}

// describe continues "a backup": of shop/jobs from 2026-01-02T03:04:05Z (3 jobs, 0.1 MiB).
func describe(info pebble.BackupInfo) string {
	var source, jobs string
	if info.Source != "" {
		source = "of " + display.Plain(info.Source, 2*shownText) + " "
	}
	switch {
	case info.Jobs == 1:
		jobs = "1 job, "
	case info.Jobs >= 0:
		jobs = fmt.Sprintf("%d jobs, ", info.Jobs)
	}
	return fmt.Sprintf("%sfrom %s (%s%.1f MiB)", source, info.Created.Format(time.RFC3339), jobs, float64(info.Bytes)/(1<<20))
}

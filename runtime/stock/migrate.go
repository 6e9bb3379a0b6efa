package stock

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/runtime/internal/queueurl"
	"github.com/workpull/operator/runtime/node"
)

func migrateCommand(environment map[string]string, out io.Writer) *cobra.Command {
	var roles []string
	var url string
	urlFlag := node.FlagName(podenv.QueueURL)
	command := &cobra.Command{
		Use:   "migrate",
		Short: "Create or upgrade the schema of the PostgreSQL queue",
		Long: `Create or upgrade the schema workpull in a PostgreSQL database. A producer does that itself if
its role may. Otherwise run this command as the database's owner, and name the producer's role:

  ` + podenv.QueueURL + `=postgres://owner@db/jobs workpull migrate --grant workpull

The password is in the URL, in PGPASSWORD or in the file of PGPASSFILE. The command may be repeated,
and producers keep running.

Exit status: 0 on success, 2 for an invalid URL, 1 otherwise.`,
		Args: func(_ *cobra.Command, arguments []string) error {
			if len(arguments) > 0 { // not quoted: it may be a URL with a password
				return errors.New("migrate takes no arguments: put the URL in " + podenv.QueueURL + ", and a role after --grant")
			}
			return nil
		},
		RunE: func(command *cobra.Command, _ []string) error {
			var file string
			if !command.Flags().Changed(urlFlag) {
				url, file = environment[podenv.QueueURL], environment[podenv.QueueURLFile]
			}
			if command.Flags().Changed("grant") && (len(roles) == 0 || slices.Contains(roles, "")) {
				return errors.New("--grant is empty: name the producer's role, such as --grant workpull")
			}
			url, err := queueurl.First(url, file)
			if err != nil {
				return err
			}
			if login := queueurl.Login(url, file, slog.New(slog.NewTextHandler(command.ErrOrStderr(), nil))); login != nil {
				url = login.URL()
			}
			m, err := postgres.MigrateAndGrant(command.Context(), url, roles...)
			if err != nil {
				return err
			}
			switch m.From {
			case 0:
				fmt.Fprintf(out, "Created version %d of the schema workpull in the database %q.\n", m.To, m.Database)
			case m.To:
				fmt.Fprintf(out, "The schema workpull in the database %q is up to date, at version %d.\n", m.Database, m.To)
			default:
				fmt.Fprintf(out, "Migrated the schema workpull in the database %q from version %d to %d.\n", m.Database, m.From, m.To)
			}
			for _, role := range roles {
				fmt.Fprintf(out, "Granted role %q the privileges of a producer.\n", role)
			}
			return nil
		},
	}
	command.Flags().StringSliceVar(&roles, "grant", nil, "give this `role` the privileges of a producer; may be repeated")
	command.Flags().StringVar(&url, urlFlag, "", "`URL` of the database, in place of "+podenv.QueueURL)
	return command
}

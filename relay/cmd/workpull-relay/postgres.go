package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/relay/internal/outbox"
	"github.com/workpull/operator/relay/internal/relay"
)

const (
	shortestPoll, longestPoll = 10 * time.Millisecond, time.Minute
	maxURLFile                = 64 << 10
)

var errURL = errors.New("cannot use the database's URL")

func postgresCommand() *cobra.Command {
	var config outbox.Config
	var url, urlFile string
	command := &cobra.Command{
		Use:     "postgres",
		Short:   "Turn each row of a PostgreSQL table into a job",
		Example: "  workpull-relay postgres --database-url postgres://localhost/shop --producer http://127.0.0.1:8080",
	}
	flags := command.Flags()
	flags.StringVar(&url, "database-url", "", "`URL` of the database that has the table")
	flags.StringVar(&urlFile, "database-url-file", "", "`file` with that URL, which is read for each new connection")
	flags.StringVar(&config.Table, "table", outbox.DefaultTable, "`name` of the table, with or without its schema")
	flags.DurationVar(&config.PollInterval, "poll-interval", time.Second, "longest time until the relay finds a row without a notification")
	return sourceCommand(command, func(logger *slog.Logger) (relay.Source, error) {
		switch {
		case (url == "") == (urlFile == ""):
			return nil, errors.New("wanted exactly one of --database-url and --database-url-file")
		case config.PollInterval < shortestPoll || config.PollInterval > longestPoll:
			return nil, fmt.Errorf("--poll-interval is %s; wanted from 10ms to 1m", config.PollInterval)
		}
		config.Logger, config.Database = logger, func() (*pgurl.Config, error) { return readDatabase(url, urlFile) }
		config.LargestRow = fitContainer()
		_, err := config.Database()
		// A wrong URL in a file does not end the relay. The file can be corrected, and a kubelet would delay the restart by minutes.
		if urlFile != "" && errors.Is(err, errURL) {
			err = nil
		}
		return outbox.New(config), cmp.Or(err, outbox.CheckName(config.Table))
	})
}

// readDatabase parses a URL, or the one in a file.
func readDatabase(url, path string) (*pgurl.Config, error) {
	if path != "" {
		file, err := os.Open(path)
		var text []byte
		if err == nil {
			defer file.Close()
			text, err = io.ReadAll(io.LimitReader(file, maxURLFile))
		}
		if err != nil { // without the path, which may be a URL in the wrong flag
			return nil, fmt.Errorf("the file with the database's URL cannot be read: %w", cmp.Or(errors.Unwrap(err), err))
		}
		url = string(text)
	}
	database, err := pgurl.Parse(url)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errURL, err)
	}
	return database, nil
}

func tableCommand() *cobra.Command {
	var name string
	command := &cobra.Command{
		Use:     "table",
		Short:   "Print the SQL that creates an outbox",
		Example: "  workpull-relay table | psql postgres://localhost/shop",
		Args:    noArguments,
		RunE: func(command *cobra.Command, _ []string) error {
			definition, err := outbox.Definition(name)
			fmt.Fprint(command.OutOrStdout(), definition)
			return err
		},
	}
	command.Flags().StringVar(&name, "table", outbox.DefaultTable, "`name` of the table, with or without its schema")
	return command
}

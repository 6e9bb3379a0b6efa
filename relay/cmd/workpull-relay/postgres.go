package main

import (
	"cmp"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/pgurl"
	"github.com/workpull/operator/relay/internal/outbox"
	"github.com/workpull/operator/relay/internal/relay"
)

const shortestPoll, longestPoll = 10 * time.Millisecond, time.Minute

func postgresCommand() *cobra.Command {
	var config outbox.Config
	command := &cobra.Command{
		Use:     "postgres",
		Short:   "Turn each row of a PostgreSQL table into a job",
		Example: "  workpull-relay postgres --database-url postgres://localhost/shop --producer http://127.0.0.1:8080",
	}
	flags := command.Flags()
	url := newURLFlags(flags, "database", "`URL` of the database that has the table", pgurl.Parse)
	flags.StringVar(&config.Table, "table", outbox.DefaultTable, "`name` of the table, with or without its schema")
	flags.DurationVar(&config.PollInterval, "poll-interval", time.Second, "longest time until the relay finds a row without a notification")
	return sourceCommand(command, func(logger *slog.Logger) (relay.Source, error) {
		if config.PollInterval < shortestPoll || config.PollInterval > longestPoll {
			return nil, fmt.Errorf("--poll-interval is %s; wanted from 10ms to 1m", config.PollInterval)
		}
		if text, err := url.text(); err == nil {
			pgurl.WarnIfUnverified(text, logger)
		}
		config.Logger, config.Database, config.LargestRow = logger, url.read, fitContainer()
		return outbox.New(config), cmp.Or(url.check(), outbox.CheckName(config.Table))
	})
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

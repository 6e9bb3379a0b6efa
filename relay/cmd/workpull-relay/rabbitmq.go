package main

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/relay/internal/rabbitmq"
	"github.com/workpull/operator/relay/internal/relay"
)

func rabbitMQCommand() *cobra.Command {
	var config rabbitmq.Config
	command := &cobra.Command{
		Use:     "rabbitmq",
		Short:   "Turn each message of a RabbitMQ queue into a job",
		Example: "  workpull-relay rabbitmq --broker-url amqp://localhost --queue mails --producer http://127.0.0.1:8080",
	}
	url := newURLFlags(command.Flags(), "broker", "`URL` of the broker, such as amqp://user:password@host:5672/vhost", rabbitmq.ParseAddress)
	command.Flags().StringVar(&config.Queue, "queue", "", "`name` of the queue, which must exist")
	return sourceCommand(command, func(logger *slog.Logger) (relay.Source, error) {
		switch {
		case config.Queue == "":
			return nil, errors.New("--queue is missing; wanted the name of a queue, such as mails")
		case len(config.Queue) > rabbitmq.LongestName:
			return nil, fmt.Errorf("--queue has %d bytes; wanted at most %d", len(config.Queue), rabbitmq.LongestName)
		}
		config.Logger, config.Address, config.LargestMessage = logger, url.read, fitContainer()
		return rabbitmq.New(config), url.check()
	})
}

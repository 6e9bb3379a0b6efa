package main

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/relay/internal/relay"
	"github.com/workpull/operator/relay/internal/sqs"
)

func sqsCommand(getenv func(string) string) *cobra.Command {
	const example = "https://sqs.eu-west-1.amazonaws.com/123456789012/mails"
	command := &cobra.Command{
		Use:     "sqs",
		Short:   "Turn each message of an Amazon SQS queue into a job",
		Example: "  workpull-relay sqs --queue-url " + example + " --producer http://127.0.0.1:8080",
	}
	url := command.Flags().String("queue-url", "", "`URL` of a standard queue, such as "+example)
	return sourceCommand(command, func(logger *slog.Logger) (relay.Source, error) {
		if *url == "" {
			return nil, errors.New("--queue-url is missing; wanted the queue's URL, such as " + example)
		}
		address, err := sqs.ParseAddress(*url, cmp.Or(getenv("AWS_REGION"), getenv("AWS_DEFAULT_REGION")))
		if err != nil {
			return nil, fmt.Errorf("cannot use the queue's URL: %w", err)
		}
		return sqs.New(sqs.Config{Address: address, LargestMessage: fitContainer(), Logger: logger}), nil
	})
}

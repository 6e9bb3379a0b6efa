package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// otherWords returns hidden commands for the words of kubectl and of other queues. Each only names the right command.
// The nearest spelling would be bad advice, such as retire for retry.
func otherWords() (commands []*cobra.Command) {
	for words, advice := range map[string]string{
		"retry requeue rerun replay revive":       "redrive, which runs dead jobs again, or submit --like for a copy",
		"get list ls find search queue queues":    "jobs for jobs, top for Producers, or result for a job's result",
		"describe show inspect info why":          "explain, which describes a job or a pool",
		"status stats ps watch workers producers": "top for Producers and workers, explain for a job, or rollout status",
		"lane lanes kinds":                        "top PRODUCER, which shows its lanes and kinds",
		"pools pods":                              "top PRODUCER, which shows its pools and workers",
		"dead failed errors dlq":                  "jobs --state dead",
		"history done finished":                   "jobs --state done",
		"add enqueue push send post publish":      "submit",
		"create apply":                            "submit for jobs, or kubectl apply for Producers and pools",
		"delete remove rm drop kill abort purge":  "cancel, which drops jobs, or erase, which also removes their data",
		"stop suspend":                            "pause for workers, or cancel for jobs",
		"unpause unsuspend continue":              "resume",
		"run start serve up local":                "dev for local mode, submit for a job, or resume for a paused pool",
		"drain cordon evict":                      "retire for some pods, or pause for a pool",
		"wait output":                             "result --wait, which prints a job's result",
		"cron schedule schedules unschedule":      "periodic for periodic jobs, or submit --run-at for one job",
		"tag tags outcomes progress":              "jobs --by tag, or jobs --tag TAG with or without --outcomes",
		"tail":                                    "logs --follow",
		"dashboard web page open":                 "ui, which serves the dashboard",
	} {
		for word := range strings.FieldsSeq(words) {
			commands = append(commands, &cobra.Command{
				Use: word, Short: "Use kubectl workpull " + advice, Hidden: true, DisableFlagParsing: true,
				RunE: func(*cobra.Command, []string) error {
					return fmt.Errorf("unknown command %q: want kubectl workpull %s", word, advice)
				},
			})
		}
	}
	return commands
}

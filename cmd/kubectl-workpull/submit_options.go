package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/dev/manifest"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/plugin/submit"
)

// optionFlag is a flag that sets an option of each job.
type optionFlag struct {
	joboption.Option
	name, usage string
}

var optionFlags = []optionFlag{
	{joboption.Timeout(), "job-timeout", "`duration` after which an attempt fails, such as 30s"},
	{joboption.RunAt(), "run-at", "earliest start: a `time` such as 2027-03-01T09:00:00Z, or a duration from now, such as 2d"},
	{joboption.StartBy(), "start-by", "`time`, or duration from now, after which a job no longer starts; a running one goes on"},
	{joboption.Deadline(), "deadline", "`time`, or duration from now, at which a job that has not ended is canceled"},
	{joboption.MaxAttempts(), "max-attempts", "`number` of failed attempts after which a job is dead"},
	{joboption.Priority(), "priority", "`priority` among waiting jobs: high, normal or low"},
	{joboption.Group(), "group", "`name` of the group, such as a tenant; groups take turns"},
	{joboption.Lane(), "lane", "`name` of the lane; without it, the kind decides"},
	{joboption.UniqueKey(), "unique-key", "`key` of which one job runs at a time; a new job replaces the waiting one of its kind and group"},
	{joboption.Tag(), "tag", "`tag` by which jobs are listed, counted, canceled and waited for"},
	{joboption.After(), "after", "run only when no job with this `tag` is unfinished"},
}

// parseOptions turns durations into times, so that all requests of a run have the same.
func parseOptions(flags *pflag.FlagSet, options []optionFlag, now time.Time) (o job.Options, _ error) {
	for _, option := range options {
		if flag := flags.Lookup(option.name); flag.Changed {
			text, ok := flag.Value.String(), false
			if slices.Contains([]string{"job-timeout", "run-at", "start-by", "deadline"}, option.name) {
				text = recurrence.InHours(text)
			}
			if o, ok = option.Parse(o, text, now); !ok {
				return o, fmt.Errorf("--%s is %.64q: want %s", option.name, flag.Value, strings.Replace(option.Wanted, "s, m or h", "s, m, h or d", 1))
			}
		}
	}
	if err := joboption.CheckAfter(o, now); err != nil {
		return o, fmt.Errorf("%w: want the tag of other, earlier jobs in --after; submit takes a delay in --run-at", err)
	}
	return o, nil
}

func (f *submitFlags) checkDeadline(now time.Time) error {
	if err := joboption.CheckDeadline(f.jobOptions, now); err != nil {
		return fmt.Errorf("%w: want %s", err, joboption.WantedDeadline)
	}
	return nil
}

// checkLane refuses an unknown --lane once, and not for each line of a file.
func (f *submitFlags) checkLane(p *site.Producer, s *job.Status) error {
	if lane, known := f.jobOptions.Lane, site.LaneNames(s); lane != "" && len(known) > 0 && !slices.Contains(known, lane) {
		return manifest.UnknownLane(p.Name, lane, known)
	}
	return nil
}

// checkLate refuses a passed deadline once, and not for each line of a file. It lets a command through
// that may repeat an earlier one, whose jobs were accepted in time.
func (f *submitFlags) checkLate(record *submit.Record) error {
	if earlier, _ := record.Accepted(); earlier > 0 || len(f.data) > 0 && f.flags.Changed("id") {
		return nil
	}
	if err := f.checkDeadline(time.Now()); err != nil {
		return errors.Join(err, record.Close(false))
	}
	return nil
}

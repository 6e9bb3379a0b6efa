package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/jobfile"
)

// entryFlags describe the entry of periodic --set.
type entryFlags struct {
	flags                                  *pflag.FlagSet
	schedule                               job.Schedule
	every, deadline, kind, data, mediaType string
	headers                                []string
}

// entryOptions are the options that an entry gives to its runs as they are.
var entryOptions = slices.DeleteFunc(slices.Clone(optionFlags), func(o optionFlag) bool {
	return o.name == "run-at" || o.name == "start-by" || o.name == "deadline" || o.name == "unique-key"
})

func (e *entryFlags) bind(command *cobra.Command) {
	e.flags = pflag.NewFlagSet("entry", pflag.ContinueOnError)
	e.flags.SortFlags = false
	e.flags.StringVar(&e.schedule.Cron, "cron", "", "`expression` of five fields, such as '0 2 * * *', or a name such as @daily")
	e.flags.StringVar(&e.schedule.TimeZone, "time-zone", "", "`zone` of --cron, such as Europe/Berlin (default: UTC)")
	e.flags.StringVar(&e.every, "every", "", "`duration` between two runs, such as 15s, 6h or 7d")
	e.flags.StringVar(&e.kind, "kind", "", "`kind` of each run, which chooses the handler's function")
	e.flags.StringVarP(&e.data, "data", "d", "", "`payload` of each run, or @PATH for the bytes of a file, or @- for stdin")
	e.flags.StringVar(&e.mediaType, "content-type", "", "media `type` of the payload (default: detected as JSON, text or binary)")
	e.flags.StringArrayVar(&e.headers, "header", nil, "`name=value` of a header that the handler gets with each run; can be repeated")
	e.flags.String("start-by", "", "`duration` from its due time after which a run no longer starts")
	e.flags.StringVar(&e.deadline, "deadline", "", "`duration` from its due time after which a run that has not ended is canceled")
	for _, option := range entryOptions {
		e.flags.String(option.name, "", option.usage)
	}
	command.Flags().AddFlagSet(e.flags)
	offer(command, "priority", "high", "normal", "low")
	offer(command, "cron", "@hourly", "@daily", "@weekly", "@monthly", "@yearly")
}

// given returns the name of a flag that the user has set, or "".
func (e *entryFlags) given() (name string) {
	e.flags.VisitAll(func(f *pflag.Flag) {
		if f.Changed && name == "" {
			name = f.Name
		}
	})
	return name
}

// read returns the body of PUT /v1/periodic/{name}.
func (e *entryFlags) read(c *connection) (_ []byte, err error) {
	var entry struct {
		job.Schedule
		job.Options
		StartBy  job.Duration   `json:"startBy,omitzero"`
		Deadline job.Duration   `json:"deadline,omitzero"`
		Header   jobfile.Header `json:"header,omitempty"`
	}
	if entry.Schedule, err = e.parseSchedule(); err != nil {
		return nil, err
	}
	if entry.StartBy, err = e.duration("start-by"); err != nil {
		return nil, err
	}
	if entry.Deadline, err = e.duration("deadline"); err != nil {
		return nil, err
	}
	if entry.Options, err = parseOptions(e.flags, entryOptions, time.Now()); err != nil {
		return nil, err
	}
	if entry.Header, err = jobfile.ParseHeader(e.headers); err != nil {
		return nil, err
	}
	if entry.Kind = e.kind; e.flags.Changed("kind") && strings.TrimSpace(e.kind) == "" {
		return nil, errors.New("--kind is empty: want a value, or no such flag")
	}
	text, err := json.Marshal(entry)
	if err != nil || !e.flags.Changed("data") && e.mediaType == "" {
		return text, err
	}
	payload, err := c.readData(e.data, e.mediaType)
	return slices.Concat([]byte("{"), payload, []byte(","), text[1:]), err
}

func (e *entryFlags) parseSchedule() (s job.Schedule, err error) {
	s = e.schedule
	if s.Every, err = e.duration("every"); err != nil {
		return s, err
	}
	if _, err := recurrence.Parse(s); err != nil {
		return s, fmt.Errorf("%w: want either --cron, such as '0 2 * * *', with an optional --time-zone, or --every, such as 15s", err)
	}
	return s, nil
}

// duration returns the value of a flag, or 0 without it.
func (e *entryFlags) duration(name string) (job.Duration, error) {
	flag := e.flags.Lookup(name)
	d, _ := time.ParseDuration(recurrence.InHours(flag.Value.String())) // 0 after an error
	if flag.Changed && (d < time.Second || d > job.MaxAhead) {
		return 0, fmt.Errorf("--%s is %.64q: want a duration from 1s to 366d with its unit, such as 30m", name, flag.Value)
	}
	return job.Duration(d), nil
}

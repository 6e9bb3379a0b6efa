package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
)

// selection has the flags that select jobs. They mean the same in jobs, redrive, cancel and erase.
type selection struct {
	state, prefix, group, tag, kind, lane, reason, pattern string
	from, to                                               string // only in jobs and erase
	flags                                                  *pflag.FlagSet
}

func (s *selection) bind(command *cobra.Command, states ...string) {
	s.flags = command.Flags()
	s.flags.StringVar(&s.state, "state", "", "jobs in this `state`: "+strings.Join(states, ", "))
	s.flags.StringVar(&s.prefix, "prefix", "", "jobs whose id begins with this `text`")
	s.flags.StringVar(&s.group, "group", "", "jobs of the group with this `name`")
	s.flags.StringVar(&s.tag, "tag", "", "jobs with this `tag`")
	s.flags.StringVar(&s.kind, "kind", "", "jobs whose header kind is this `text`")
	s.flags.StringVar(&s.lane, "lane", "", "jobs in the lane with this `name`")
	s.flags.StringVar(&s.reason, "reason", "", "jobs whose last error contains this `text`; selects dead jobs, unless --state is delayed")
	s.flags.StringVar(&s.pattern, "pattern", "", "like --reason, but exactly the jobs of one `line` of jobs --by reason")
	offer(command, "state", states...)
}

func (s *selection) bindTimes() {
	s.flags.StringVar(&s.from, "from", "", "jobs that were accepted, last ran or ended from this `time` on, such as 2h, 3d, 14:00 or '2027-03-01 14:00'")
	s.flags.StringVar(&s.to, "to", "", "like --from, but up to this `time`")
}

var selectionFlags = []string{"state", "prefix", "group", "tag", "kind", "lane", "reason", "pattern"}

// filter returns the selection. If only has states, it must have one of them, and dead is the default.
func (s *selection) filter(only []job.State) (job.Filter, error) {
	for _, name := range append([]string{"from", "to"}, selectionFlags...) {
		if f := s.flags.Lookup(name); f != nil && f.Changed && strings.TrimSpace(f.Value.String()) == "" { // probably a variable that is not set
			return job.Filter{}, fmt.Errorf("--%s is empty: want a value, or no such flag", name)
		}
	}
	f := job.Filter{
		State: job.State(strings.ToLower(s.state)), Prefix: s.prefix, Group: strings.TrimSpace(s.group), Kind: s.kind, Lane: strings.TrimSpace(s.lane),
		Tag: strings.TrimSpace(s.tag), Reason: s.reason, Pattern: s.pattern,
	}
	var badFrom, badTo error
	now := time.Now()
	f.From, badFrom = display.ParsePast("from", s.from, now)
	if f.To, badTo = display.ParsePast("to", s.to, now); badFrom != nil || badTo != nil {
		return f, fmt.Errorf("--%w", cmp.Or(badFrom, badTo))
	}
	if f.State == "done" { // the word of the plug-in's own output
		f.State = job.Confirmed
	}
	if only != nil || f.Reason != "" || f.Pattern != "" {
		f.State = cmp.Or(f.State, job.Dead)
	}
	if err := f.Validate(); err != nil {
		return f, err
	}
	if only != nil && !slices.Contains(only, f.State) {
		wanted := string(only[0])
		for _, state := range only[1:] {
			wanted += " or " + string(state)
		}
		return f, fmt.Errorf("--state is %s: want %s", f.State, wanted)
	}
	return f, nil
}

func (s *selection) given() bool {
	return slices.ContainsFunc(selectionFlags, s.flags.Changed) || s.from+s.to != ""
}

func (s *selection) hasText() bool {
	return s.prefix+s.group+s.tag+s.kind+s.lane+s.reason+s.pattern != ""
}

// noMatch says that a filter selects no job, and names likely causes.
func (s *selection) noMatch(f job.Filter) string {
	subject := strings.TrimSpace(strings.TrimPrefix(string(f.State), string(job.All)) + " job")
	if f.Timed() {
		subject += display.Optional(" from %s", display.Exact(f.From)) + display.Optional(" up to %s", display.Exact(f.To))
	}
	if !s.hasText() && f.State == "" && !f.Timed() {
		return "There is no unfinished or dead job. --state done and --state dropped list the finished ones."
	}
	if !s.hasText() {
		return "There is no " + subject + "."
	}
	text := "No " + subject + " matches. Upper and lower case differ."
	switch {
	case strings.Contains(f.Reason+f.Prefix+f.Group+f.Tag+f.Kind+f.Lane, "*"):
		text += " * is no wildcard. For a line of jobs --by reason, use --pattern."
	case strings.Contains(f.Reason, "…"):
		text += " If the list has shortened the error, give all that it shows, or a part that has no … in it."
	case strings.Contains(f.Pattern, "…"):
		text += " If the list has shortened the line, jobs --by reason -o json has the whole pattern."
	case f.Pattern != "":
		text += " --pattern wants a whole line of jobs --by reason, and --reason takes a part."
	}
	if f.State == "" && !f.Timed() {
		text += " jobs lists finished ones only with --from, or with --state all, done or dropped."
	}
	if s.state == "" && f.State == job.Dead {
		text += " Jobs that wait for a retry need --state delayed."
		if f.Reason == "" && f.Pattern == "" {
			text += " Scheduled jobs need --state scheduled."
		}
	}
	return text
}

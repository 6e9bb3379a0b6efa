package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// patternWidth is the length up to which a line of --by reason is whole, so that --pattern takes it.
const patternWidth = 160

type jobsFlags struct {
	connection
	selection selection
	by        string
	limit     int
	outcomes  bool
}

func jobsCommand() *cobra.Command {
	f := new(jobsFlags)
	command := &cobra.Command{
		Use:   "jobs PRODUCER",
		Short: "List jobs, or count them by reason, group, tag, kind, lane or revision",
		Long: `List unfinished and dead jobs, the oldest first, or count them by reason, group,
tag, kind, lane or revision.

--state done and --state dropped list finished jobs, the latest first. The HTTP
API calls a done job confirmed, and --state takes that word too. They come from
the producer's history, which by default has up to seven days. TOOK is the time
from a job's acceptance to its end. --state all, --from and --to list the
finished jobs after the unfinished ones.

--by kind and --by lane also sum up the finished jobs: their failed attempts,
and the median and 95th percentile of their waits and runs. --by kind,revision
compares these between the releases of a pool.

With --tag, the command also says how far the jobs of that tag have come, and
--by tag prints these numbers, including the done and dropped jobs. --outcomes
lists every job of the tag with its result or its last error.`,
		Example: `  kubectl workpull jobs mails --state running
  kubectl workpull jobs mails --state dead --by reason
  kubectl workpull jobs mails --state done --prefix offer-
  kubectl workpull jobs mails --group acme --from 'yesterday 13:30' --to 'yesterday 15:00'
  kubectl workpull jobs mails --by kind,revision --from 3d
  kubectl workpull jobs mails --by group
  kubectl workpull jobs mails --lane newsletters --by kind
  kubectl workpull jobs scans --tag scan-7 --by tag
  kubectl workpull jobs scans --tag scan-7 --outcomes
  kubectl workpull jobs mails --reason smtp --limit 0 -o json | jq -r .id`,
		Args: takes(1, 1),
	}
	f.selection.bind(command, "scheduled", "waiting", "running", "delayed", "dead", "confirmed", "dropped", "all")
	f.selection.bindTimes()
	command.Flags().StringVar(&f.by, "by", "", "count jobs by this `field`: group, tag, reason for dead or delayed jobs, or any of kind, lane and revision, with commas")
	command.Flags().BoolVar(&f.outcomes, "outcomes", false, "with --tag, list all its jobs with their results, in the order of their acceptance")
	command.Flags().IntVar(&f.limit, "limit", job.DefaultLimit, "highest number of lines; 0 for all")
	offer(command, "by", "reason", "group", "tag", "kind", "lane", "kind,revision")
	f.bePatient(command)
	return f.attach(command, nothing, f.run)
}

func (f *jobsFlags) run(ctx context.Context, arguments []string) error {
	grouping, sums := job.Grouping{By: strings.Split(f.by, ",")}, f.flags.Changed("by") && f.by != "reason" && fieldOf(f.by) == nil
	switch {
	case sums && grouping.Validate() != nil:
		return fmt.Errorf("--by is %q: want reason, group, tag, kind, lane or revision, or several of the last three, as in kind,revision", f.by)
	case f.limit < 0:
		return fmt.Errorf("--limit is %d: want a number of lines, or 0 for all", f.limit)
	case f.limit == 0:
		f.limit = math.MaxInt
	}
	var only []job.State
	if f.by == "reason" {
		only = []job.State{job.Dead, job.Delayed}
	}
	filter, err := f.selection.filter(only)
	if err != nil {
		return err
	}
	if f.outcomes && (f.by != "" || !onlyTag(filter)) {
		return errors.New("--outcomes lists the jobs of one tag: want --tag with it, and otherwise at most --state and --limit")
	}
	p, err := f.producer(ctx, arguments[0])
	if err != nil {
		return err
	}
	switch {
	case f.by == "reason":
		return f.countReasons(ctx, p, filter)
	case sums:
		return f.printStats(ctx, p, filter, grouping)
	case f.by != "":
		return f.countBy(ctx, p, filter)
	case f.outcomes:
		err = f.listOutcomes(ctx, p, filter)
	default:
		err = f.list(ctx, p, filter)
	}
	if err != nil || filter.Tag == "" {
		return err
	}
	return f.noteTag(ctx, p, filter.Tag)
}

// list prints each page as it comes, so a million jobs take no more memory than a thousand.
func (f *jobsFlags) list(ctx context.Context, p *site.Producer, filter job.Filter) error {
	columns, shown, reach := columnsOf(filter), 0, ""
	filter.Limit = min(f.limit, job.MaxLimit-1) + 1 // one more shows whether the list is cut
	for page, err := range p.Pages(ctx, filter) {
		if err != nil {
			return err
		}
		reach = display.CompleteSince(page.Since)
		jobs := page.Jobs[:min(len(page.Jobs), f.limit-shown)]
		var headings []string
		if shown == 0 && len(jobs) > 0 {
			headings = columns
		}
		addIfAny := func(name, after string, has func(job.Info) bool) {
			if !slices.Contains(columns, name) && slices.ContainsFunc(jobs, has) {
				columns = slices.Insert(columns, slices.Index(columns, after)+1, name)
				headings = columns
			}
		}
		addIfAny("PRIORITY", "ID", func(j job.Info) bool { return j.Priority != "" })
		addIfAny("KEY", "ID", func(j job.Info) bool { return site.ShownKey(j) != "" })
		addIfAny("AFTER", "ID", func(j job.Info) bool { return j.After != "" })
		addIfAny("TAG", "ID", func(j job.Info) bool { return j.Tag != "" })
		addIfAny("GROUP", "ID", func(j job.Info) bool { return j.Group != "" })
		addIfAny("LANE", "ID", func(j job.Info) bool { return j.Lane != "" })
		addIfAny("KIND", "ID", func(j job.Info) bool { return j.Kind != "" })
		addIfAny("PROGRESS", "POD", func(j job.Info) bool { return j.Progress != nil })
		f.table(headings, func(row func(...string)) {
			for i := range jobs {
				f.object(&jobs[i])
				row(cellsOf(&jobs[i], columns)...)
			}
		})
		if shown += len(jobs); len(jobs) < len(page.Jobs) {
			f.note("These are the first %s. --limit 0 lists all.", display.Counted(shown, "job"))
			return nil
		}
		if err := f.writeErr(); err != nil {
			return err
		}
		if len(jobs) == 0 && page.Next != "" {
			f.progress(shown, 0, "found; searching")
		}
	}
	if shown == 0 {
		f.note("%s", f.selection.noMatch(filter))
	}
	f.noteReach(reach)
	return nil
}

func (f *jobsFlags) noteReach(sentence string) {
	if sentence != "" {
		f.note("%s", sentence)
	}
}

func columnsOf(f job.Filter) []string {
	if f.AllStates() {
		return []string{"ID", "STATE", "ACCEPTED", "TOOK", "POD", "REASON"}
	}
	switch f.State {
	case job.Scheduled:
		return []string{"ID", "DUE", "AT"}
	case job.Waiting:
		return []string{"ID", "AGE", "ATTEMPT"}
	case job.Running:
		return []string{"ID", "FOR", "ATTEMPT", "POD"}
	case job.Delayed:
		return []string{"ID", "DUE", "ATTEMPT", "POD", "REASON"}
	case job.Dead:
		return []string{"ID", "FAILED", "ATTEMPT", "POD", "REASON"}
	case job.Confirmed:
		return []string{"ID", "ENDED", "TOOK", "ATTEMPT", "POD"}
	case job.Dropped:
		return []string{"ID", "STATE", "ENDED", "TOOK", "REASON"}
	default:
		return []string{"ID", "STATE", "AGE", "ATTEMPT", "POD", "REASON"}
	}
}

func cellsOf(j *job.Info, columns []string) []string {
	all := map[string]string{
		"ID": display.Cell(j.ID, idWidth), "STATE": display.State(*j), "AGE": display.Since(j.Accepted), "FOR": display.Since(j.Started),
		"DUE": display.In(j.Due), "AT": display.Exact(j.Due), "FAILED": display.Ago(j.LastFailure()), "ATTEMPT": strconv.Itoa(j.Attempt),
		"POD": display.Cell(j.Pod, idWidth), "REASON": display.Brief(j.Reason, reasonWidth), "PRIORITY": display.Cell(string(j.Priority), idWidth),
		"GROUP": display.Cell(j.Group, idWidth), "ENDED": display.Ago(j.Confirmed), "TOOK": display.Took(j), "ACCEPTED": display.Exact(j.Accepted),
		"PROGRESS": display.Progress(j.Progress, progressWidth), "KIND": display.Cell(j.Kind, idWidth), "LANE": display.Cell(laneOf(j), idWidth),
		"TAG": display.Cell(j.Tag, idWidth), "AFTER": display.Cell(j.After, idWidth), "KEY": display.Cell(site.ShownKey(*j), idWidth),
	}
	cells := make([]string, len(columns))
	for i, name := range columns {
		cells[i] = all[name]
	}
	return cells
}

func (f *jobsFlags) countReasons(ctx context.Context, p *site.Producer, filter job.Filter) error {
	all, err := p.Reasons(ctx, filter, f.limit, func(n int) { f.progress(n, 0, "jobs counted") })
	if err != nil {
		return err
	}
	if len(all.Reasons) == 0 {
		f.note("%s", f.selection.noMatch(filter))
		return nil
	}
	shortened := false
	f.table([]string{"COUNT", "LAST", "EXAMPLE", "REASON"}, func(row func(...string)) {
		for _, r := range all.Reasons {
			f.object(r)
			pattern, cut := display.Pattern(r, patternWidth)
			shortened = shortened || cut
			row(strconv.Itoa(r.Count), display.Ago(r.Last), display.Cell(r.ID, idWidth), pattern)
		}
	})
	if shortened && !f.json {
		f.note("Long reasons are shortened. explain shows the whole reason of an example, and -o json has the whole patterns for --pattern.")
	}
	if all.Others > 0 {
		f.note("Other reasons: %s.", display.Counted(all.Others, "job"))
	}
	if !f.json && !filter.Timed() { // redrive takes no times
		f.note("Try the first again: %s", f.command(redriveWords(p.Name, filter, all.Reasons[0].Pattern)...))
	}
	return nil
}

// redriveWords returns the command that redrives the jobs that were counted for a pattern. For a
// pattern that cannot be pasted, it has a placeholder.
func redriveWords(producer string, f job.Filter, pattern string) []string {
	words := []string{"redrive", producer}
	if f.State != job.Dead {
		words = append(words, "--state", string(f.State))
	}
	if f.Prefix != "" {
		words = append(words, "--prefix", f.Prefix)
	}
	if f.Group != "" {
		words = append(words, "--group", f.Group)
	}
	if f.Tag != "" {
		words = append(words, "--tag", f.Tag)
	}
	if f.Kind != "" {
		words = append(words, "--kind", f.Kind)
	}
	if f.Lane != "" {
		words = append(words, "--lane", f.Lane)
	}
	if display.Plain(pattern, 2*reasonWidth) != pattern {
		return append(words, "--reason", "a part of its reason")
	}
	if f.Reason != "" {
		words = append(words, "--reason", f.Reason)
	}
	return append(words, "--pattern", pattern)
}

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// mostCounted bounds the count before a confirmation, which takes 2 s for so many jobs.
const mostCounted = 10_000

// changeFlags are those of redrive, cancel and erase.
type changeFlags struct {
	connection
	selection selection
	change    httpapi.Change
	done      string      // the past participle of change
	only      []job.State // the states that can be changed, or nil for all
	yes       bool
	cobra     *cobra.Command
}

func redriveCommand() *cobra.Command {
	f := &changeFlags{change: httpapi.Redrive, done: "redriven", yes: true, only: []job.State{job.Dead, job.Delayed, job.Scheduled}}
	f.cobra = &cobra.Command{
		Use:   "redrive PRODUCER [ID...]",
		Short: "Run dead jobs again, or delayed and scheduled jobs now",
		Long: `Run dead jobs again, with all their attempts restored. A job that is past its
deadline stays dead. With --state delayed or scheduled, run those jobs now.
Give the ids of the jobs, or select them by flags as in kubectl workpull jobs.`,
		Example: `  kubectl workpull redrive mails --reason smtp
  kubectl workpull redrive mails --state dead
  kubectl workpull redrive mails --kind welcome
  kubectl workpull redrive mails --state scheduled --prefix offer-
  kubectl workpull redrive mails mail-7 mail-8`,
		Args: f.takes,
	}
	f.selection.bind(f.cobra, "dead", "delayed", "scheduled")
	f.bePatient(f.cobra)
	return f.attach(f.cobra, jobIDs(f.only...), f.run)
}

func cancelCommand() *cobra.Command {
	f := &changeFlags{change: httpapi.Cancel, done: "canceled"}
	f.cobra = &cobra.Command{
		Use:   "cancel PRODUCER [ID...]",
		Short: "Delete jobs, and stop those that are running",
		Long: `Delete jobs that are not running, and tell the handlers of running jobs to stop.
This cannot be undone. Give the ids of the jobs, or select them by flags as in
kubectl workpull jobs. For a selection, the command shows the number of jobs and
asks first. A job that waits for a tag runs when the jobs of that tag are
canceled, so cancel it first if it must not.`,
		Example: `  kubectl workpull cancel mails mail-7
  kubectl workpull cancel mails --reason 'no recipient'
  kubectl workpull cancel mails --group acme
  kubectl workpull cancel scans --tag scan-7
  kubectl workpull cancel mails --lane newsletters --state waiting
  kubectl workpull cancel mails --prefix newsletter- --yes`,
		Args: f.takes,
	}
	f.selection.bind(f.cobra, "scheduled", "waiting", "running", "delayed", "dead")
	f.cobra.Flags().BoolVarP(&f.yes, "yes", "y", false, "cancel the selected jobs without asking")
	f.bePatient(f.cobra)
	return f.attach(f.cobra, jobIDs(""), f.run)
}

// takes wants either ids or a selection.
func (f *changeFlags) takes(command *cobra.Command, arguments []string) error {
	if len(arguments) <= 1 && !f.selection.given() {
		return errors.New("no job is selected: want the Producer and ids, or --reason, --pattern, --prefix, --group, --tag, --kind, --lane or --state; --state dead selects all dead jobs")
	}
	if len(arguments) > 1 && f.selection.given() {
		return fmt.Errorf("there is a selection and the id %q: want one of the two, and quotes around a text with spaces", arguments[1])
	}
	return takes(1, -1)(command, arguments)
}

func (f *changeFlags) run(ctx context.Context, arguments []string) error {
	ids := arguments[1:]
	filter, err := f.selection.filter(f.only)
	switch {
	case err != nil:
		return err
	case filter.State.Finished():
		return fmt.Errorf("a %s job cannot be changed: want scheduled, waiting, running, delayed or dead", filter.State)
	case filter.State == job.All:
		return errors.New("--state is all, but finished jobs cannot be changed: want one state, or another selection without --state")
	case slices.Contains(ids, ""):
		return errors.New("an id is empty: want the id of a job")
	}
	p, err := f.producer(ctx, arguments[0])
	if err != nil {
		return err
	}
	if len(ids) > 0 {
		err = f.changeEach(ctx, p, ids)
	} else {
		err = f.changeAll(ctx, p, filter)
	}
	if f.unanswered.Load() && (err == nil && len(ids) == 0 || errors.Is(err, errReported)) {
		f.note("A request without an answer may have %s jobs too.", f.done)
	}
	return err
}

func (f *changeFlags) changeEach(ctx context.Context, p *site.Producer, ids []string) (refused error) {
	for _, id := range ids {
		j, err := p.Change(ctx, f.change, id)
		switch refusal, ok := errors.AsType[*httpapi.Refusal](err); {
		case ok && !refusal.Temporary():
			refused = errReported
			f.object(refusedJob{ID: id, Refusal: refusal})
			f.note("error: %s", describeRefusal(refusal))
		case err != nil:
			return fmt.Errorf("%s %q: %w", f.change, id, err)
		case j.Canceling:
			f.object(j)
			f.text("%s is running, and its handler is told to stop", display.Cell(id, idWidth))
		default:
			f.object(j)
			f.text("%s %s", display.Cell(id, idWidth), f.done)
		}
	}
	return refused
}

// refusedJob is a refusal with -o json. Line is the job's line in a file.
type refusedJob struct {
	Line int    `json:"line,omitempty"`
	ID   string `json:"id"`
	*httpapi.Refusal
}

func describeRefusal(r *httpapi.Refusal) string { return display.Cell(r.Error(), 500) }

func (f *changeFlags) changeAll(ctx context.Context, p *site.Producer, filter job.Filter) error {
	if !f.yes {
		if agreed, err := f.confirm(ctx, p, &filter); !agreed {
			return err
		}
	}
	ctx = untilSignal(ctx)
	outcome := f.outcome(filter.State)
	briefly, _, _ := strings.Cut(outcome, ";")
	changed, err := p.ChangeAll(ctx, f.change, filter, func(n int) { f.progress(n, 0, "jobs "+briefly) })
	skipped, uncounted := 0, error(nil)
	if err == nil {
		skipped, uncounted = p.Skipped(ctx, f.change, filter)
	}
	if changed > 0 || err == nil {
		f.object(struct {
			job.Changes
			Skipped int `json:"skipped,omitempty"`
		}{job.Changes{Changed: changed}, skipped})
	}
	if changed > 0 {
		f.text("%s %s", display.Counted(changed, "job"), outcome)
	}
	switch {
	case errors.Is(err, errInterrupted), err != nil && changed > 0:
		return fmt.Errorf("%w; more jobs may be %s, and the same command does the rest", err, f.done)
	case uncounted != nil:
		return uncounted
	case skipped > 0:
		return fmt.Errorf("skipped %s whose deadline or start-by time has passed: such a job cannot run again, and kubectl workpull cancel drops it", display.Counted(skipped, "dead job"))
	case err == nil && changed == 0:
		return f.nothingSelected(filter)
	}
	return err
}

// outcome says what has happened to the changed jobs of a selection. The producer does not say how many of them were running.
func (f *changeFlags) outcome(selected job.State) string {
	switch {
	case f.change == httpapi.Cancel && selected == job.Running:
		return "told to stop; a handler can still finish first"
	case f.change == httpapi.Cancel && selected == "":
		return "canceled; any that were running are told to stop, and can still finish first"
	}
	return f.done
}

// nothingSelected is an error if a text matches no job, because that is mostly a mistake. It is
// none if a request without an answer may have changed the jobs.
func (f *changeFlags) nothingSelected(filter job.Filter) error {
	if f.note("%s", f.selection.noMatch(filter)); f.selection.hasText() && !f.unanswered.Load() {
		return errReported
	}
	return nil
}

// count returns the number of selected jobs, or a number that they exceed. It narrows a filter of dead
// jobs to those that it has counted, so that a job that dies during the question stays.
func (f *changeFlags) count(ctx context.Context, p *site.Producer, filter *job.Filter) (count int, more bool, _ error) {
	progress := func(n int) { f.progress(n, 0, "jobs counted") }
	if filter.State == job.Dead {
		all, err := p.Reasons(ctx, *filter, 0, progress)
		filter.Until = all.Began
		return all.Total(), false, err
	}
	large := *filter
	large.Limit = job.MaxLimit
	for page, err := range p.Pages(ctx, large) {
		if count += len(page.Jobs); err != nil || count >= mostCounted {
			return count, page.Next != "", err
		}
		progress(count)
	}
	return count, false, nil
}

// confirm names the number of selected jobs, and asks the user.
func (f *changeFlags) confirm(ctx context.Context, p *site.Producer, filter *job.Filter) (agreed bool, err error) {
	count, more, err := f.count(ctx, p, filter)
	if err != nil {
		return false, err
	}
	if count == 0 {
		f.object(job.Changes{})
		return false, f.nothingSelected(*filter)
	}
	err = f.ask("Cancel", f.counted(p, count, more, filter.State))
	return err == nil, err
}

// counted names the selected jobs in a question.
func (f *changeFlags) counted(p *site.Producer, count int, more bool, state job.State) string {
	jobs := fmt.Sprintf("%s of %s %s", display.Counted(count, strings.TrimSpace(strings.TrimPrefix(string(state), string(job.All))+" job")), p.Name, f.site)
	if more {
		jobs = "at least " + jobs
	}
	return jobs
}

// ask returns an error unless the user agrees.
func (f *changeFlags) ask(verb, jobs string) error {
	in := f.cobra.InOrStdin()
	if !isTerminal(in) {
		return fmt.Errorf("this would %s %s: add --yes to do it", f.change, jobs)
	}
	f.write(f.report, display.Lines(verb+" "+jobs+"? This cannot be undone. [y/N] "))
	answer, _ := bufio.NewReader(io.LimitReader(in, 100)).ReadString('\n') // no answer is no
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer != "y" && answer != "yes" {
		return fmt.Errorf("no job was %s", f.done)
	}
	return nil
}

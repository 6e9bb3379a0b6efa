package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

type eraseFlags struct{ changeFlags }

func eraseCommand() *cobra.Command {
	f := &eraseFlags{changeFlags{change: httpapi.Erase, done: "erased"}}
	f.cobra = &cobra.Command{
		Use:   "erase PRODUCER [ID...]",
		Short: "Remove the bodies, results, logs and summaries of jobs",
		Long: `Cancel the unfinished jobs, and remove the bodies, results, logs and summaries of
all. With --group, also remove the group's periodic entries. Their ids stay known,
and a join sees them as erased. Later backups lack their data. This cannot be undone.

Give the ids of the jobs, or select them by flags as in kubectl workpull jobs. A
selection has the jobs of all states. The command shows their number and asks first.`,
		Example: `  kubectl workpull erase exports --group customer-17 --yes
  kubectl workpull erase exports --kind draft --to 2d
  kubectl workpull erase exports export-4712`,
		Args: f.takes,
	}
	f.selection.bind(f.cobra, "scheduled", "waiting", "running", "delayed", "dead", "done", "dropped")
	f.selection.bindTimes()
	f.cobra.Flags().BoolVarP(&f.yes, "yes", "y", false, "erase the selected jobs without asking")
	f.bePatient(f.cobra)
	return f.attach(f.cobra, jobIDs(""), f.run)
}

func (f *eraseFlags) run(ctx context.Context, arguments []string) error {
	filter, err := f.selection.filter(nil)
	if err == nil && slices.Contains(arguments[1:], "") {
		err = errors.New("an id is empty: want the id of a job")
	}
	if err != nil {
		return err
	}
	p, err := f.producer(ctx, arguments[0])
	switch {
	case err != nil:
		return err
	case len(arguments) > 1:
		return f.changeEach(ctx, p, arguments[1:])
	}
	if filter.State = cmp.Or(filter.State, job.All); !f.yes {
		if err := f.confirmErasure(ctx, p, &filter); err != nil {
			return err
		}
	}
	return f.eraseAll(untilSignal(ctx), p, filter)
}

// confirmErasure asks even if no job is counted, because a set or a periodic entry can outlast the history.
func (f *eraseFlags) confirmErasure(ctx context.Context, p *site.Producer, filter *job.Filter) error {
	count, more, err := f.count(ctx, p, filter)
	if err != nil {
		return err
	}
	jobs := f.counted(p, count, more, filter.State)
	if filter.Group != "" {
		jobs += ", and any periodic entries of their group"
	}
	return f.ask("Erase", jobs)
}

func (f *eraseFlags) eraseAll(ctx context.Context, p *site.Producer, filter job.Filter) error {
	erased, err := p.EraseAll(ctx, filter, func(n int) { f.progress(n, 0, "jobs erased") })
	if erased.Next = ""; err == nil || erased.Changed > 0 {
		f.object(erased)
		f.text("%s erased", display.Counted(erased.Changed, "job"))
	}
	if erased.Entries > 0 {
		f.text("%s removed", display.Counted(erased.Entries, "periodic job"))
	}
	for _, text := range display.Erasure(erased) {
		f.note("Warning: %s", text)
	}
	switch refusal, refused := errors.AsType[*httpapi.Refusal](err); {
	case refused && !refusal.Temporary():
		return err
	case err != nil:
		return fmt.Errorf("%w; the same command does the rest", err)
	case len(erased.KeptEntries) > 0:
		return errReported
	case erased.Changed+erased.Entries == 0: // this is no error, so that the command can be repeated
		f.note("%s", f.selection.noMatch(filter))
	}
	return nil
}

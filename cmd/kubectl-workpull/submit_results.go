package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/plugin/submit"
	"github.com/workpull/operator/runtime/producer"
)

func (f *submitFlags) checkResultsPath() error {
	switch extension := strings.ToLower(filepath.Ext(f.results)); {
	case !f.flags.Changed("results"):
	case strings.TrimSpace(f.results) == "" || f.results == "-":
		return fmt.Errorf("--results is %q: want the path of a file, because the next run reads it to continue", f.results)
	case slices.Contains([]string{".xlsx", ".parquet", ".gz"}, extension):
		return fmt.Errorf("--results ends with %s, but the command writes plain CSV, TSV or JSON lines: want a name such as out.csv or out.jsonl", extension)
	case isFile(f.out, f.results), isFile(f.report, f.results):
		return fmt.Errorf("--results is %q, which also gets the command's own output: want a file of its own, without > or 2>", f.results)
	case isFile(f.out, f.journal()), isFile(f.report, f.journal()):
		return fmt.Errorf("--results needs %s, which also gets the command's own output: want another file after > or 2>", f.describeJournal())
	case submit.IsTable(f.results) && f.isInput(f.results):
		return fmt.Errorf("--results is %q, which is the input: want another file, because the next run reads the input again", f.results)
	case f.restart:
		return errors.New("--results continues its file, which --restart would have to erase: want a new file, and another --id-prefix for new jobs")
	case slices.Contains([]string{".xls", ".xlsb", ".xlsm", ".ods", ".numbers"}, extension):
		f.note("Warning: %s gets JSON lines, which a spreadsheet cannot open. For a table, use a name such as out.csv.", f.results)
	}
	return nil
}

// journal returns the path of the file that gets a line of JSON for each row that ends.
func (f *submitFlags) journal() string {
	if submit.IsTable(f.results) {
		return submit.JournalOf(f.results)
	}
	return f.results
}

// describeJournal names the journal for a user, who may know only the table.
func (f *submitFlags) describeJournal() string {
	if submit.IsTable(f.results) {
		return fmt.Sprintf("%s (the journal from which %s is written)", f.journal(), f.results)
	}
	return f.results
}

// isInput reports whether -f reads the file with that path.
func (f *submitFlags) isInput(path string) bool {
	if f.files[0] == "-" {
		return isFile(f.in(), path)
	}
	input, _ := os.Stat(f.files[0])
	named, _ := os.Stat(path)
	return os.SameFile(input, named)
}

// isFile reports whether a stream is the file with that path.
func isFile(stream any, path string) bool {
	file, ok := stream.(*os.File)
	if !ok {
		return false
	}
	open, _ := file.Stat()
	named, _ := os.Stat(path)
	return os.SameFile(open, named) // false if either is nil
}

// collect submits the rows that the journal lacks, and adds their results to it. Then it writes the table, if --results is one.
func (f *submitFlags) collect(ctx context.Context, p *site.Producer) (err error) {
	if err := submit.CheckResults(ctx, &p.Client); err != nil {
		return fmt.Errorf("nothing was submitted, because --results must read the results: %w", err)
	}
	var table *submit.Table
	if submit.IsTable(f.results) {
		if table, err = submit.NewTable(f.results); err != nil {
			return fmt.Errorf("nothing was submitted: %w", err)
		}
		defer table.Close()
		f.options.CopyRow = table.Add
	}
	spool, err := f.read()
	if err != nil {
		return err
	}
	defer spool.Close()
	if err := spool.CheckKeysDiffer(); err != nil {
		return fmt.Errorf("nothing was submitted, because a row that a later one replaces has no result:\n%w", err)
	}
	if table != nil {
		if err := table.Complete(f.shape); err != nil {
			return fmt.Errorf("nothing was submitted: %w", err)
		}
	}
	status, err := p.Status(ctx)
	if err == nil {
		err = f.checkLane(p, status)
	}
	if err != nil {
		return err
	}
	t := &submit.Totals{Jobs: spool.Jobs}
	results, err := submit.OpenResults(f.journal(), spool, t.Count)
	if err != nil && table != nil {
		return fmt.Errorf("nothing was submitted, because the journal from which %s is written cannot be continued: %w", f.results, err)
	}
	if err != nil {
		return fmt.Errorf("nothing was submitted: %w", err)
	}
	if t.Earlier = t.Accepted; t.Accepted+t.Refused > 0 {
		f.note("%s has %d of these rows already, which are not sent again.", f.describeJournal(), t.Accepted+t.Refused)
	} else if err := f.checkDeadline(time.Now()); err != nil && results.Delayed() == 0 {
		return errors.Join(err, results.Close())
	}
	if results.Changed > 0 {
		f.note("Submitting %s again that had no result and whose content, id or flags have changed.", display.Counted(results.Changed, "row"))
	}
	for _, id := range results.Superseded {
		f.warn(whereIs(0, id), []string{"the old job of a changed row may still be retried. Cancel it: " + f.jobCommand("cancel", p, id)})
	}
	f.noteRateLimit(status, t.Jobs-t.Accepted-t.Refused)
	ctx = untilSignal(ctx)
	defer context.AfterFunc(ctx, f.noteStop)()
	waiting, cancel := f.limit.bound(ctx)
	defer cancel()
	c, began := &submit.Collection{
		Client: &p.Client, Spool: spool, Results: results, Ledger: f.openLedger(spool, p, status),
		Keeping: keeping(status), ToTheEnd: f.limit.toTheEnd(), Options: f.jobOptions, RefuseChanged: f.refuseChanged,
	}, time.Now()
	if first := c.Keeping.FirstWindow(); first < min(t.Jobs, submit.Keeping{}.Window()) {
		f.note("At first %d jobs are submitted at a time, and up to %d while their results are small, so that these fit the memory queue. "+
			"A durable queue allows more.", first, c.Keeping.Window())
	}
	dead := f.follow(c, t)
	pending, stop := f.explainWaits(ctx, p)
	c.Pending = pending
	err = errors.Join(c.Run(waiting), results.Close())
	stop()
	if err == nil && t.Accepted+t.Refused < t.Jobs {
		err = errors.New("the latest jobs have all failed and wait for their retries, so the other rows were not submitted")
	}
	f.closeLedger(c.Ledger, err != nil || t.Delayed > 0)
	f.endWarnings()
	f.object(t)
	if err != nil {
		return fmt.Errorf("%s has %d of %d rows%s: %w; run the same command to continue, before the results of the submitted jobs expire",
			f.describeJournal(), t.Accepted+t.Refused, t.Jobs, f.unwritten(), err)
	}
	if table != nil {
		if err := f.writeTable(ctx, table); err != nil {
			return err
		}
	}
	return f.summarizeResults(p, t, dead, began)
}

// unwritten says what has become of the table in a run that has stopped early.
func (f *submitFlags) unwritten() string {
	if !submit.IsTable(f.results) {
		return ""
	}
	if _, err := os.Stat(f.results); err != nil {
		return ", and the table is not written yet"
	}
	return ", and the table is out of date"
}

func (f *submitFlags) writeTable(ctx context.Context, table *submit.Table) error {
	notes, err := table.Write(ctx)
	if err != nil && !errors.Is(err, submit.ErrInTheWay) {
		err = fmt.Errorf("%w; run the same command to write the table", err)
	}
	if err != nil {
		return fmt.Errorf("%s has all rows%s: %w", f.describeJournal(), f.unwritten(), err)
	}
	for _, note := range notes {
		f.note("%s", note)
	}
	return nil
}

func keeping(s *producer.Status) submit.Keeping {
	maxPending, _ := strconv.Atoi(s.Settings[podenv.MaxPending]) // 0 is unknown
	return submit.Keeping{Retention: time.Duration(s.ResultRetention), MaxBytes: s.MaxResultBytes, InMemory: s.Queue == podenv.QueueMemory, MaxPending: maxPending}
}

// deadRows counts the dead rows of earlier runs whose id no longer has the same dead job.
type deadRows struct {
	reopened int
	staying  int // among those; no redrive can give them a result
}

// follow counts and prints what happens in a collection.
func (f *submitFlags) follow(c *submit.Collection, t *submit.Totals) *deadRows {
	shown, dead := 0, new(deadRows)
	c.Progress = func() { f.progress(t.Accepted+t.Refused, t.Jobs, "rows ended") }
	c.Answered = func(line int, id string, o submit.Answer) {
		if len(o.Warnings) > 0 {
			f.warn(whereIs(line, id), o.Warnings)
		}
		t.CountAnswer(o)
	}
	c.Renamed = func(line int, id string, o submit.Answer) {
		f.warn(whereIs(line, id), []string{o.Mismatch() + ", so the row gets another id"})
		if t.Renamed++; o.Match == submit.UnknownSetting {
			t.NotCompared++
		}
	}
	c.Reopened = func(rows int) { t.Accepted, t.Dead, dead.reopened = t.Accepted-rows, t.Dead-rows, rows }
	c.StaysDead = func(line int, id, problem string) {
		f.warn(whereIs(line, id), []string{problem + ", so the row stays dead"})
		t.Count(submit.End{State: job.Dead})
		dead.staying++
	}
	c.Lost = func(string) {
		f.waiting("Warning: the producer has lost jobs or results that were not fetched yet. They are submitted again.", "")
	}
	c.Ended = func(e submit.End) {
		if t.Count(e); e.Reason == "" {
			return
		}
		f.object(e)
		if shown++; shown <= mostShown {
			f.text("  row %d  %s  %s  %s", e.Row, display.Cell(cmp.Or(e.Job, e.ID), idWidth), e.State, display.Brief(e.Reason, 2*reasonWidth))
		}
	}
	return dead
}

func (f *submitFlags) summarizeResults(p *site.Producer, t *submit.Totals, dead *deadRows, began time.Time) error {
	f.text("%s%s", ends(t, began), ifAny(t.Refused, "refused"))
	if t.Known > 0 && t.Earlier == 0 {
		f.note("%d of them had an id that the producer knew, and made no new job. Another --id-prefix makes new jobs.", t.Known)
	}
	f.noteReplacing(t)
	if f.noteNotCompared(t); t.Renamed > 0 {
		f.note(`%s ran under another id, which is in the field "job" of %s. --refuse-changed refuses such rows.`, display.Counted(t.Renamed, "row"), f.describeJournal())
	}
	if redriven := dead.reopened - dead.staying; redriven > 0 {
		f.note("Collected %s again, after a redrive.", display.Counted(redriven, "dead row"))
	}
	failed, redrivable := t.Jobs-t.Done+t.Missing, t.Dead-dead.staying
	if redrivable > 0 {
		f.note("After you redrive the dead jobs, the same command gets their results.")
	}
	if f.adviseDelayed(p, t); failed > redrivable+t.Delayed {
		f.note("To run a row again that no redrive can reach, copy it to a new input file, with the header if there is one. " +
			"Submit that file with a new --id-prefix and another name after --results.")
	}
	if failed > 0 {
		f.note("If a row without a result is wrong, correct it in the input and run the same command.")
		f.note(`error: %s has a "reason" in place of a result for %s.`, f.results, display.Counted(failed, "row"))
		return errReported
	}
	return nil
}

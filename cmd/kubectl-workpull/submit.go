package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/client"
	"github.com/workpull/operator/internal/jobfile"
	"github.com/workpull/operator/internal/site"
	"github.com/workpull/operator/internal/submit"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
)

// mostShown is how many warnings and dead jobs of a run are printed for people.
const mostShown = 10

var errLost = errors.New("the producer has restarted and its queue is in memory, so jobs that count as done may be lost")

type submitFlags struct {
	connection
	files, data       []string
	options           jobfile.Options
	prefix, mediaType string
	wait, restart     bool
	in                func() io.Reader
}

func submitCommand() *cobra.Command {
	f := new(submitFlags)
	command := &cobra.Command{
		Use:   "submit PRODUCER (-f FILE | -d PAYLOAD)",
		Short: "Submit one job, or the jobs of a file",
		Long: `Submit one job, or the jobs of a file of any size: CSV with a header, JSON lines,
a JSON array, or lines of POST /v1/batch. A row of CSV becomes a JSON object of
strings. A file with a bad line submits nothing.

The command waits for room in the backlog. After a cut, run it again: it continues
where it stopped. The exit status is 1 if a job is refused, or with --wait is dead.`,
		Example: `  kubectl workpull submit mails -d '{"to":"ann"}' --wait
  kubectl workpull submit mails -f mails.csv --id order --id-prefix mail-
  ls photos | kubectl workpull submit thumbnails -f - --format lines`,
		Args: takes(1, 1),
	}
	f.in = command.InOrStdin
	flags := command.Flags()
	flags.StringArrayVarP(&f.files, "filename", "f", nil, "`path` of a file with jobs, plain or gzipped, or - for stdin")
	flags.StringArrayVarP(&f.data, "data", "d", nil, "`payload` of one job, or @PATH for the bytes of a file, or @- for stdin")
	flags.StringVar(&f.options.ID, "id", "", "with -f, the `column` or field that has each job's id; with -d, the id")
	flags.StringVar(&f.prefix, "id-prefix", "", "`text` to put before each id")
	flags.BoolVar(&f.wait, "wait", false, "wait until each job is done or dead")
	flags.BoolVar(&f.restart, "restart", false, "begin at the first job, although an earlier run of these jobs was cut")
	flags.StringVar(&f.options.Format, "format", "", "`format` of the file: csv, json, batch or lines (default: detected)")
	flags.StringVar(&f.options.Encoding, "encoding", "", "`name` of the file's encoding, such as windows-1252 (default: UTF-8 or UTF-16)")
	flags.StringVar(&f.options.Delimiter, "delimiter", "", "`character` between the cells of CSV, or tab (default: detected)")
	flags.IntVar(&f.options.HeaderLine, "header-line", 0, "`number` of the line that has the header of CSV (default: detected)")
	flags.StringVar(&f.mediaType, "content-type", "", "media `type` of the payload of -d (default: JSON or text, if it is that)")
	offer(command, "format", "csv", "json", "batch", "lines")
	return f.attach(command, nothing, f.run)
}

func (f *submitFlags) check() error {
	switch n := len(f.files) + len(f.data); {
	case n == 0:
		return errors.New("there is nothing to submit: want -f FILE, -f - for stdin, or -d PAYLOAD")
	case n > 1:
		return errors.New("there is more than one -f or -d: want one for each command")
	case f.flags.Changed("id") && strings.TrimSpace(f.options.ID) == "":
		return errors.New("--id is empty: want a value, or no such flag")
	case len(f.files) > 0 && f.flags.Changed("content-type"):
		return errors.New("--content-type is for -d: the lines of a batch file have their own contentType")
	case len(f.data) > 0 && f.options != jobfile.Options{ID: f.options.ID}:
		return errors.New("--format, --encoding, --delimiter and --header-line are for -f: -d submits its bytes as they are")
	}
	return nil
}

func (f *submitFlags) run(ctx context.Context, arguments []string) error {
	if err := f.check(); err != nil {
		return err
	}
	p, err := f.producer(ctx, arguments[0]) // first, because a large file takes long
	if err != nil {
		return err
	}
	spool, err := f.read()
	if err != nil {
		return err
	}
	defer spool.Close()
	record := submit.NewRecord(spool)
	if len(f.files) > 0 {
		if err := record.Open(spool, p.Key, f.restart); err != nil {
			f.note("Warning: after a cut, this run cannot be continued: %v", err)
		}
	}
	ctx = untilSignal(ctx)
	defer context.AfterFunc(ctx, func() { f.note("Stopping after the current request. Press Ctrl-C again to stop at once.") })()
	run := &submit.Run{Client: &p.Client, Spool: spool, Record: record}
	cut := f.send(ctx, p, run)
	f.object(run.Totals)
	if err := errors.Join(cut, record.Close(cut != nil && !errors.Is(cut, errLost))); err != nil {
		return err
	}
	if run.Totals.Refused+run.Totals.Dead > 0 {
		return errReported
	}
	return nil
}

// send submits the jobs, waits for them if it should, and prints what has happened.
func (f *submitFlags) send(ctx context.Context, p *site.Producer, run *submit.Run) error {
	began, t, warnings := time.Now(), &run.Totals, 0
	before, err := p.Status(ctx)
	if err != nil {
		return err
	}
	run.Progress = func() { f.progress(t.Accepted+t.Refused, t.Jobs, "submitted") }
	run.Answered = func(line int, id string, o client.Outcome) {
		where := cell(id, idWidth)
		if line > 0 {
			where = fmt.Sprint("line ", line)
		}
		for _, warning := range o.Warnings {
			if warnings++; warnings <= mostShown {
				f.note("Warning: %s: %s", where, cell(warning, 500))
			}
		}
		if o.Status == http.StatusConflict { // the producer's advice has routes
			o.Wanted = "a new id, or kubectl workpull redrive for a dead job"
		}
		switch {
		case o.Problem != "":
			f.object(refusedJob{Line: line, ID: id, Refusal: &o.Refusal})
			f.text("  %s  %d  %s", where, o.Status, describeRefusal(&o.Refusal))
		case line == 0 && o.Known:
			f.object(map[string]any{"id": id, "known": true})
			f.text("%s is known already, so there is no new job", where)
		case line == 0:
			f.object(map[string]any{"id": id})
			f.text("%s accepted", where)
		}
	}
	err = run.Send(ctx)
	if warnings > mostShown {
		f.note("Warning: there are %d more warnings.", warnings-mostShown)
	}
	if len(f.files) > 0 {
		f.summarize(t, err == nil)
	}
	switch _, final := errors.AsType[client.Final](err); {
	case err == nil, final && t.Accepted == 0:
	case len(f.files) > 0:
		return fmt.Errorf("%w; run the same command to continue", err)
	default:
		return fmt.Errorf("%w; the job may be accepted, so try again with --id %s", err, shellWord(f.options.ID))
	}
	if err != nil || !f.wait || t.Accepted == 0 {
		return err
	}
	if err := f.await(ctx, p, run, began); err != nil {
		return fmt.Errorf("%w; the jobs are still submitted", err)
	}
	if after, err := p.Status(ctx); err == nil && after.Queue == podenv.QueueMemory && (!after.Since.Equal(before.Since) || after.Lost != before.Lost) {
		return errLost
	}
	return nil
}

func (f *submitFlags) summarize(t *submit.Totals, complete bool) {
	text := fmt.Sprint(t.Accepted, " accepted")
	if t.Refused > 0 {
		text += fmt.Sprintf(", %d refused", t.Refused)
	}
	if !complete {
		text += fmt.Sprintf(", %d left", t.Jobs-t.Accepted-t.Refused)
	}
	f.text("%s", text)
	if t.Earlier > 0 {
		f.note("%d of them were accepted in an earlier run that was cut, and were not sent again. --restart sends all.", t.Earlier)
	}
	if t.Known > 0 {
		f.note("%d of them had an id that the producer knew, and made no new job. Another --id-prefix makes new jobs.", t.Known)
	}
	if complete && t.Refused > 0 && t.Accepted > 0 {
		f.note("Submit only the refused lines again, because the producer forgets the ids of finished jobs.")
	}
}

func (f *submitFlags) await(ctx context.Context, p *site.Producer, run *submit.Run, began time.Time) error {
	t := &run.Totals
	run.Progress = func() { f.progress(t.Done+t.Dead, t.Accepted, "ended") }
	run.Died = func(j job.Info) {
		if f.object(j); t.Dead <= mostShown {
			f.text("  %s  dead  %s", cell(j.ID, idWidth), cell(j.Reason, reasonWidth))
		}
	}
	if err := run.Wait(ctx); err != nil {
		return err
	}
	if t.Dead == 0 {
		f.text("%d done in %s", t.Done, since(began))
		return nil
	}
	f.text("%d done in %s, %d dead", t.Done, since(began), t.Dead)
	f.note("See why: %s", f.command("jobs", p.Name, "--by", "reason"))
	return nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/jobfile"
	"github.com/workpull/operator/internal/site"
	"github.com/workpull/operator/internal/submit"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/runtime/producer"
)

// mostShown is how many warnings, and how many jobs that are not done, of a run are printed for people.
const mostShown = 10

// freshRecord is how long the same command continues a run that was cut. Later it may be tomorrow's run of the same file.
const freshRecord = 12 * time.Hour

type submitFlags struct {
	connection
	files, data           []string
	options               jobfile.Options
	prefix, mediaType     string
	jobOptions            job.Options
	wait, resume, restart bool
	in                    func() io.Reader
}

func submitCommand() *cobra.Command {
	f := new(submitFlags)
	command := &cobra.Command{
		Use:   "submit PRODUCER (-f FILE | -d PAYLOAD)",
		Short: "Submit one job, or the jobs of a file",
		Long: `Submit one job, or the jobs of a file of any size: CSV with a header, JSON lines,
a JSON array, or lines of POST /v1/batch. A row of CSV becomes a JSON object of
strings. If a line cannot be read, nothing is submitted. The options of a batch
line win over flags such as --priority.

The command waits for room in the backlog. After a cut, run it again: it continues
where it stopped. The exit status is 1 if a job is refused, or with --wait is not
done. With -d and --wait, it prints the command that gets the job's result.`,
		Example: `  kubectl workpull submit mails -d '{"to":"ann"}' --wait
  kubectl workpull submit mails -f mails.csv --id order --id-prefix mail-
  kubectl workpull submit mails -f offers.csv --run-at 8h --deadline 12h --priority low
  kubectl workpull submit mails -f invoices.csv --group-by tenant
  ls photos | kubectl workpull submit thumbnails -f - --format lines`,
		Args: takes(1, 1),
	}
	f.in = command.InOrStdin
	flags := command.Flags()
	flags.StringArrayVarP(&f.files, "filename", "f", nil, "`path` of a file with jobs, plain or gzipped, or - for stdin")
	flags.StringArrayVarP(&f.data, "data", "d", nil, "`payload` of one job, or @PATH for the bytes of a file, or @- for stdin")
	flags.StringVar(&f.options.ID, "id", "", "with -f, the `column` or field that has each job's id; with -d, the id")
	flags.StringVar(&f.prefix, "id-prefix", "", "`text` to put before each id")
	for _, option := range optionFlags {
		flags.String(option.name, "", option.usage)
	}
	flags.StringVar(&f.options.GroupBy, "group-by", "", "with -f, the `column` or field that has each job's group")
	flags.BoolVar(&f.wait, "wait", false, "wait until each job has ended")
	flags.BoolVar(&f.resume, "continue", false, "continue a run that was cut more than 12 hours ago, or without the role Read")
	flags.BoolVar(&f.restart, "restart", false, "begin at the first job, although an earlier run of these jobs was cut")
	flags.StringVar(&f.options.Format, "format", "", "`format` of the file: csv, json, batch or lines (default: detected)")
	flags.StringVar(&f.options.Encoding, "encoding", "", "`name` of the file's encoding, such as windows-1252 (default: UTF-8 or UTF-16)")
	flags.StringVar(&f.options.Delimiter, "delimiter", "", "`character` between the cells of CSV, or tab (default: detected)")
	flags.IntVar(&f.options.HeaderLine, "header-line", 0, "`number` of the line that has the header of CSV (default: detected)")
	flags.StringVar(&f.mediaType, "content-type", "", "media `type` of the payload of -d (default: JSON or text, if it is that)")
	offer(command, "priority", "high", "normal", "low")
	offer(command, "format", "csv", "json", "batch", "lines")
	command.MarkFlagsMutuallyExclusive("continue", "restart")
	command.MarkFlagsMutuallyExclusive("group", "group-by")
	f.bePatient(command)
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
	case f.flags.Changed("group-by") && (strings.TrimSpace(f.options.GroupBy) == "" || len(f.data) > 0):
		return errors.New("--group-by names no column or field of a file: want one with -f, or --group NAME for all jobs")
	case len(f.files) > 0 && f.flags.Changed("content-type"):
		return errors.New("--content-type is for -d: the lines of a batch file have their own contentType")
	case len(f.data) > 0 && f.options != jobfile.Options{ID: f.options.ID}:
		return errors.New("--format, --encoding, --delimiter and --header-line are for -f: -d submits its bytes as they are")
	}
	return f.parseOptions(time.Now())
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
	before, err := f.status(ctx, p)
	if err != nil {
		return err
	}
	if err := f.checkRelease(ctx, p); err != nil {
		return err
	}
	record, err := f.openRecord(spool, p, before)
	if err == nil {
		err = f.checkLate(record)
	}
	if err != nil {
		return err
	}
	f.noteRateLimit(before, spool.Jobs)
	ctx = untilSignal(ctx)
	defer context.AfterFunc(ctx, func() { f.note("Stopping after the current request. Press Ctrl-C again to stop at once.") })()
	run, began := &submit.Run{Client: &p.Client, Spool: spool, Record: record, Options: f.jobOptions}, time.Now()
	if err = f.send(ctx, run); err == nil && f.wait && run.Totals.Accepted > 0 {
		err = f.await(ctx, p, run, before, began)
	}
	f.object(run.Totals)
	if err := errors.Join(err, record.Close(err != nil)); err != nil {
		return err
	}
	if t := run.Totals; t.Refused > 0 || t.Done < t.Ended() {
		return errReported
	}
	return nil
}

// status returns the producer's status. It is empty if the caller lacks the role Read.
func (f *submitFlags) status(ctx context.Context, p *site.Producer) (*producer.Status, error) {
	status, err := p.Status(ctx)
	switch {
	case !httpapi.Refused(err, http.StatusForbidden):
		return status, err
	case f.wait:
		return nil, fmt.Errorf("nothing was submitted, because --wait must read the jobs: %w", err)
	}
	return new(producer.Status), nil
}

// noteRateLimit names the rate limit if some of so many new jobs must wait for it.
func (f *submitFlags) noteRateLimit(s *producer.Status, jobs int) {
	if limit := s.RateLimit; limit.Jobs > 0 && (limit.WaitSeconds > 0 || s.Waiting-s.Blocked+jobs > limit.Jobs) {
		f.note("%s", site.Limit(s, job.RateLimited))
	}
}

// queueKey changes when a producer may have lost its jobs.
func queueKey(p *site.Producer, s *producer.Status) string {
	if p.Ephemeral || s.Queue == podenv.QueueMemory {
		return fmt.Sprint(p.Key, s.Since.UnixNano(), s.Lost)
	}
	return p.Key
}

// openRecord returns the record of a file's jobs, which an earlier run may have begun.
func (f *submitFlags) openRecord(spool *submit.Spool, p *site.Producer, status *producer.Status) (*submit.Record, error) {
	record := submit.NewRecord(spool)
	if len(f.files) == 0 {
		return record, nil
	}
	dir, err := p.Dir, error(nil)
	if dir == "" {
		dir, err = os.UserCacheDir()
	}
	if err == nil {
		err = record.Open(spool, filepath.Join(dir, "kubectl-workpull"), queueKey(p, status), f.restart)
	}
	if err != nil {
		f.note("Warning: after a cut, this run cannot be continued: %v", err)
	}
	// An empty status does not show whether a restart has lost the accepted jobs.
	if jobs, last := record.Accepted(); jobs > 0 && (time.Since(last) > freshRecord || status.Producer == "") && !f.resume {
		return nil, errors.Join(record.Close(true), fmt.Errorf("a run of the same jobs was cut %s, after %d of %d: "+
			"add --continue to skip those, or --restart to send all", display.Ago(last), jobs, spool.Jobs))
	}
	return record, nil
}

// send submits the jobs, and prints what has happened.
func (f *submitFlags) send(ctx context.Context, run *submit.Run) error {
	t, warnings := &run.Totals, 0
	run.Progress = func() { f.progress(t.Accepted+t.Refused, t.Jobs, "submitted") }
	run.Answered = func(line int, id string, o httpapi.Outcome) {
		where := display.Cell(id, idWidth)
		if line > 0 {
			where = fmt.Sprintf("line %d  %s", line, where)
		}
		for _, warning := range o.Warnings {
			if warnings++; warnings <= mostShown {
				f.note("Warning: %s: %s", where, display.Cell(warning, 500))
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
	err := run.Send(ctx)
	if warnings > mostShown {
		f.note("Warning: there are %d more warnings.", warnings-mostShown)
	}
	if len(f.files) > 0 {
		f.summarize(t, err == nil)
	}
	if at := f.jobOptions.RunAt; time.Until(at) > 0 && t.Accepted > t.Known+t.Earlier {
		f.note("--run-at is %s.", display.Exact(at))
	}
	denied := httpapi.Refused(err, http.StatusUnauthorized) || httpapi.Refused(err, http.StatusForbidden)
	switch _, final := errors.AsType[httpapi.Final](err); {
	case err == nil, final && t.Accepted == 0, denied && t.Accepted == 0 && !f.unanswered.Load():
	case len(f.files) > 0:
		return fmt.Errorf("%w; run the same command to continue", err)
	default:
		return fmt.Errorf("%w; the job may be accepted, so try again with --id %s", err, shellWord(f.options.ID))
	}
	return err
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

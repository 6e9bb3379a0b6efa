package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/jobfile"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/plugin/submit"
	"github.com/workpull/operator/runtime/producer"
)

// mostShown is how many warnings, and how many jobs that are not done, of a run are printed for people.
const mostShown = 10

type submitFlags struct {
	connection
	limit                             waitLimit
	files, data, headers              []string
	kind                              string
	header                            jobfile.Header
	naming                            submit.Naming
	dryRun, allowEmpty, refuseChanged bool
	options                           jobfile.Options
	shape                             jobfile.Shape // of the file, once it is read
	mediaType, results                string
	jobOptions                        job.Options
	wait, resume, restart             bool
	like                              string
	changes                           []string
	copied                            *httpapi.Copy // the job of --like, unless -d replaces its body
	warnings                          int           // of the producer, so far
}

func submitCommand() *cobra.Command {
	f := new(submitFlags)
	command := &cobra.Command{
		Use:   "submit PRODUCER (-f FILE | -d PAYLOAD | --like ID)",
		Short: "Submit one job, or the jobs of a file",
		Long: `Submit one job, or the jobs of a file of any size: CSV with a header, JSON lines,
a JSON array, or lines of POST /v1/batch. A row of CSV becomes a JSON object of
strings. If a line cannot be read, nothing is submitted. Options in a line of
POST /v1/batch override flags such as --priority.

The command waits for room in the backlog. If it is interrupted, run it again,
and it continues where it stopped. The exit status is 1 if a job is refused, as
when its id belongs to other work, or if a job that it waits for is not done.
With -d and --wait, it shows the job's result, or the command that gets it.

--wait and --results stop when only distant retries are left, and name those
jobs. With --timeout 0, they wait until each job has ended.

--results out.csv (or .tsv) writes the input's rows again, each with its state,
its result and the reason of a failure. With another name, such as out.jsonl,
it writes a line of JSON for each job that ends. The same command then skips the
rows that have ended, runs the failed rows that you have corrected, and gets the
results of those that you have redriven.
--dry-run shows how a file is read, and needs no PRODUCER.

A job with --after waits only for the jobs that have that tag already, so submit
it last. A job with --unique-key replaces the waiting job with the same key.

--like submits a copy of an earlier job whose body is kept. The copy has its
headers and options, but no tag and no times. --set, -d and other flags change it.`,
		Example: `  kubectl workpull submit mails -d '{"to":"ann"}' --wait
  kubectl workpull submit -f prompts.csv --dry-run
  kubectl workpull submit pictures -f prompts.csv --results out.csv
  kubectl workpull submit mails -f mails.csv --kind welcome --id order --id-prefix mail-
  kubectl workpull submit mails -f offers.csv --run-at 8h --deadline 12h --priority low
  kubectl workpull submit mails -f invoices.csv --group-by tenant
  kubectl workpull submit scans -f pages.csv --tag scan-7
  kubectl workpull submit scans -d '{"scan":7}' --kind assemble --after scan-7
  kubectl workpull submit search -d '{"doc":7}' --unique-key reindex-7 --run-at 10s
  kubectl workpull submit exports --like export-4712 --set format=csv
  ls photos | kubectl workpull submit thumbnails -f - --format lines`,
		Args: func(command *cobra.Command, arguments []string) error {
			if f.dryRun && f.like == "" {
				return takes(0, 1)(command, arguments)
			}
			return takes(1, 1)(command, arguments)
		},
	}
	flags := command.Flags()
	flags.StringArrayVarP(&f.files, "filename", "f", nil, "`path` of a file with jobs, plain or gzipped, or - for stdin")
	flags.StringArrayVarP(&f.data, "data", "d", nil, "`payload` of one job, or @PATH for the bytes of a file, or @- for stdin")
	flags.StringVar(&f.like, "like", "", "`id` of an earlier job to copy")
	flags.StringArrayVar(&f.changes, "set", nil, "with --like, `field=value` to change in a JSON body, such as page.size=20; can be repeated")
	flags.StringVar(&f.options.ID, "id", "", "with -f, the `column` or field that has each job's id; with -d, the id")
	flags.StringVar(&f.naming.Prefix, "id-prefix", "", "`text` to put before each id")
	flags.BoolVar(&f.naming.Stable, "stable-ids", false, "make ids from the payloads alone, so that they stay when the file is edited")
	flags.BoolVar(&f.refuseChanged, "refuse-changed", false, "with --results, refuse a row that would run under another id")
	flags.StringVar(&f.kind, "kind", "", "`kind` of each job, which chooses the handler's function and the lane")
	flags.StringArrayVar(&f.headers, "header", nil, "`name=value` of a header that the handler gets with each job; can be repeated")
	for _, option := range optionFlags {
		flags.String(option.name, "", option.usage)
	}
	flags.StringVar(&f.options.GroupBy, "group-by", "", "with -f, the `column` or field that has each job's group")
	flags.BoolVar(&f.wait, "wait", false, "wait until each job has ended")
	flags.StringVar(&f.results, "results", "", "with -f, the `path` of a file that gets the result of each row: a table if it ends with .csv or .tsv, or else JSON lines")
	f.limit.addTo(flags)
	flags.BoolVar(&f.dryRun, "dry-run", false, "check the input and show its first jobs, but submit nothing")
	flags.BoolVar(&f.allowEmpty, "allow-empty", false, "succeed if the file has no jobs")
	flags.BoolVar(&f.resume, "continue", false, "continue an interrupted run; needed if the command cannot tell that this is safe")
	flags.BoolVar(&f.restart, "restart", false, "begin at the first job, even if an earlier run of these jobs was interrupted")
	flags.StringVar(&f.options.Format, "format", "", "`format` of the file: csv, json, batch or lines (default: detected)")
	flags.StringVar(&f.options.Encoding, "encoding", "", "`name` of the file's encoding, such as windows-1252 (default: UTF-8 or UTF-16)")
	flags.StringVar(&f.options.Delimiter, "delimiter", "", "`character` between CSV cells, or the word tab (default: detected)")
	flags.IntVar(&f.options.HeaderLine, "header-line", 0, "`number` of the line with the CSV header (default: detected)")
	flags.StringSliceVar(&f.options.Columns, "columns", nil, "`names` for the columns of a CSV file that has no header, such as name,city")
	flags.BoolVar(&f.options.Trim, "trim", false, "remove the spaces at the ends of CSV cells")
	flags.BoolVar(&f.options.KeepEmptyRows, "keep-empty-rows", false, "submit CSV rows whose cells are all empty")
	flags.StringVar(&f.mediaType, "content-type", "", "media `type` of the payload of -d (default: detected as JSON, text or binary)")
	offer(command, "priority", "high", "normal", "low")
	offer(command, "format", "csv", "json", "batch", "lines")
	command.MarkFlagsMutuallyExclusive("continue", "restart")
	command.MarkFlagsMutuallyExclusive("id", "stable-ids")
	command.MarkFlagsMutuallyExclusive("group", "group-by")
	f.bePatient(command)
	return f.attach(command, nothing, f.run)
}

// parseHeader returns the headers of each job, among which its kind travels.
func (f *submitFlags) parseHeader() (jobfile.Header, error) {
	header, err := jobfile.ParseHeader(f.headers)
	switch _, twice := header[joboption.KindHeader]; {
	case err != nil || !f.flags.Changed("kind"):
		return header, err
	case twice:
		return nil, errors.New("--kind and --header both name the kind: want only --kind")
	case strings.TrimSpace(f.kind) == "":
		return nil, errors.New("--kind is empty: want a value, or no such flag")
	}
	return jobfile.ParseHeader(append(f.headers, joboption.KindHeader+"="+f.kind))
}

func (f *submitFlags) check() (err error) {
	if err := f.checkLike(); err != nil {
		return err
	}
	switch n := len(f.files) + len(f.data); {
	case n == 0 && f.like == "":
		return errors.New("there is nothing to submit: want -f FILE, -f - for stdin, -d PAYLOAD, or --like ID")
	case n > 1:
		return errors.New("there is more than one -f or -d: want one for each command")
	case f.flags.Changed("id") && strings.TrimSpace(f.options.ID) == "":
		return errors.New("--id is empty: want a value, or no such flag")
	case f.flags.Changed("group-by") && (strings.TrimSpace(f.options.GroupBy) == "" || len(f.files) == 0):
		return errors.New("--group-by names no column or field of a file: want one with -f, or --group NAME for all jobs")
	case len(f.files) > 0 && f.flags.Changed("content-type"):
		return errors.New("--content-type is for -d: the lines of a batch file have their own contentType")
	}
	for _, name := range []string{"format", "encoding", "delimiter", "header-line", "columns", "trim", "keep-empty-rows", "stable-ids", "results"} {
		if flag := f.flags.Lookup(name); len(f.files) == 0 && flag.Value.String() != flag.DefValue {
			return fmt.Errorf("--%s is for -f: -d submits its bytes as they are, as one job", name)
		}
	}
	if err := f.limit.check(f.wait || f.results != "", "--wait or --results with it, or --job-timeout to limit each attempt"); err != nil {
		return err
	}
	if f.header, err = f.parseHeader(); err != nil {
		return err
	}
	if err := f.checkResultsPath(); err != nil {
		return err
	}
	if f.jobOptions, err = parseOptions(f.flags, optionFlags, time.Now()); err != nil {
		return err
	}
	return f.checkDeadline(time.Time{})
}

func (f *submitFlags) run(ctx context.Context, arguments []string) error {
	if err := f.check(); err != nil {
		return err
	}
	if f.dryRun && f.like == "" {
		return f.preview()
	}
	p, err := f.producer(ctx, arguments[0]) // first, because a large file takes long
	if err == nil && f.like != "" {
		err = f.followLike(ctx, p)
	}
	switch {
	case err != nil:
		return err
	case f.dryRun:
		return f.preview()
	case f.results != "":
		return f.collect(ctx, p)
	}
	return f.submit(ctx, p)
}

// submit sends the jobs, and waits for them if it should.
func (f *submitFlags) submit(ctx context.Context, p *site.Producer) error {
	spool, err := f.read()
	if err != nil {
		return err
	}
	defer spool.Close()
	before, err := f.status(ctx, p)
	if err != nil {
		return err
	}
	record, err := f.openRecord(ctx, spool, p, before)
	if err == nil {
		err = f.checkLate(record)
	}
	if err != nil {
		return err
	}
	f.noteRateLimit(before, spool.Jobs)
	ctx = untilSignal(ctx)
	defer context.AfterFunc(ctx, f.noteStop)()
	ctx, cancel := f.limit.bound(ctx)
	defer cancel()
	run, began := &submit.Run{
		Client: &p.Client, Spool: spool, Record: record, Ledger: f.openLedger(spool, p, before),
		Options: f.jobOptions, ToTheEnd: f.limit.toTheEnd(),
	}, time.Now()
	if err = f.send(ctx, p, run); err == nil && f.wait && run.Totals.Accepted > 0 {
		err = f.await(ctx, p, run, before, began)
	}
	cut := err != nil || run.Totals.Delayed > 0
	f.closeLedger(run.Ledger, cut)
	f.object(run.Totals)
	if err := errors.Join(err, record.Close(cut)); err != nil {
		return err
	}
	if t := run.Totals; t.Refused+t.Delayed+t.Missing > 0 || t.Done < t.Ended() {
		return errReported
	}
	return nil
}

func (f *submitFlags) noteStop() {
	f.note("Stopping after the current request. Press Ctrl-C again to stop at once.")
}

// status returns the producer's status. It is empty if the caller lacks the role Read.
func (f *submitFlags) status(ctx context.Context, p *site.Producer) (*producer.Status, error) {
	status, err := p.Status(ctx)
	switch {
	case err == nil:
		return status, f.checkLane(p, status)
	case !httpapi.Refused(err, http.StatusForbidden):
		return status, err
	case f.wait:
		return nil, fmt.Errorf("nothing was submitted, because --wait must read the jobs: %w", err)
	}
	return new(producer.Status), nil
}

// noteRateLimit names the rate limit if some of so many new jobs must wait for it. With lanes, it is not known here
// which limit they have.
func (f *submitFlags) noteRateLimit(s *producer.Status, jobs int) {
	if limit := s.RateLimit; len(site.Lanes(s)) == 0 && limit.Jobs > 0 && (limit.WaitSeconds > 0 || s.Waiting-s.Blocked+jobs > limit.Jobs) {
		f.note("%s", site.RateLimit(s, nil))
	}
}

// queueKey changes when a producer may have lost its jobs.
func queueKey(p *site.Producer, s *producer.Status) string {
	if p.Ephemeral || s.Queue == podenv.QueueMemory {
		return fmt.Sprint(p.Key, s.Since.UnixNano(), s.Lost)
	}
	return p.Key
}

// recordDir returns the folder for what the plug-in notes about a producer's jobs.
func recordDir(p *site.Producer) (dir string, err error) {
	if dir = p.Dir; dir == "" {
		dir, err = os.UserCacheDir()
	}
	return filepath.Join(dir, "kubectl-workpull"), err
}

// knownFor returns about how long a producer knows the id of a finished job.
func knownFor(status *producer.Status) time.Duration {
	const window = 5 * time.Minute // the default of deduplicationWindow, which the status of a durable queue lacks
	return max(window, time.Duration(status.ResultRetention))
}

func (f *submitFlags) openLedger(spool *submit.Spool, p *site.Producer, status *producer.Status) *submit.Ledger {
	ledger := &submit.Ledger{Spool: spool, Queue: queueKey(p, status), Window: knownFor(status), Now: time.Now}
	if dir, err := recordDir(p); err == nil && !f.naming.Random {
		ledger.Share(dir)
	}
	if f.results != "" {
		ledger.Accompany(f.journal())
	}
	return ledger
}

func (f *submitFlags) closeLedger(ledger *submit.Ledger, cut bool) {
	if err := ledger.Close(cut); err != nil {
		f.note("Warning: a later run may be unable to compare its jobs with these: %v", err)
	}
}

// openRecord returns the record of a file's jobs, which an earlier run may have begun.
func (f *submitFlags) openRecord(ctx context.Context, spool *submit.Spool, p *site.Producer, status *producer.Status) (*submit.Record, error) {
	record := submit.NewRecord(spool)
	if len(f.files) == 0 {
		return record, nil
	}
	dir, err := recordDir(p)
	if err == nil {
		err = record.Open(spool, dir, queueKey(p, status), f.restart)
	}
	if err != nil {
		f.note("Warning: this run cannot be continued if it is interrupted: %v", err)
	}
	jobs, last := record.Accepted()
	if jobs == 0 || f.resume {
		return record, nil
	}
	doubt := ""
	switch {
	case time.Since(last) > submit.FreshRun, status.Producer == "": // an empty status does not show a restart
	case status.Since.After(last) && !knowsLastJob(ctx, p, spool, record, last.Add(-knownFor(status))): // its queue may be new, or restored from a backup
		doubt = ", and the producer has restarted and may have lost them"
	default:
		return record, nil
	}
	return nil, errors.Join(record.Close(true), fmt.Errorf("a run of the same jobs was interrupted %s, after %d of %d%s: "+
		"add --continue to skip those, or --restart to send all", display.Ago(last), jobs, spool.Jobs, doubt))
}

// knowsLastJob reports whether a producer is shown to have the last job of a record, and so to have had the earlier ones.
// A job that has finished before the given time is from another run with the same ids.
func knowsLastJob(ctx context.Context, p *site.Producer, spool *submit.Spool, record *submit.Record, since time.Time) bool {
	id, err := record.LastID(spool)
	if err != nil {
		return false
	}
	j, err := p.Get(ctx, id)
	return err == nil && (!j.State.Finished() || j.Confirmed.After(since))
}

// whereIs names a job. The line is 0 for the job of -d.
func whereIs(line int, id string) string {
	if line == 0 {
		return display.Cell(id, idWidth)
	}
	return fmt.Sprintf("line %d  %s", line, display.Cell(id, idWidth))
}

// warn prints the producer's warnings about a job, unless the run has had many.
func (f *submitFlags) warn(where string, warnings []string) {
	for _, warning := range warnings {
		if f.warnings++; f.warnings <= mostShown {
			f.note("Warning: %s: %s", where, display.Cell(warning, 500))
		}
	}
}

func (f *submitFlags) endWarnings() {
	if f.warnings > mostShown {
		f.note("Warning: there are %d more warnings.", f.warnings-mostShown)
	}
}

// send submits the jobs, and prints what has happened.
func (f *submitFlags) send(ctx context.Context, p *site.Producer, run *submit.Run) error {
	t := &run.Totals
	run.Progress = func() { f.progress(t.Accepted+t.Refused, t.Jobs, "submitted") }
	run.Answered = func(line int, id string, o submit.Answer) {
		where := whereIs(line, id)
		f.warn(where, o.Warnings)
		if o.Match == submit.UnknownSetting {
			f.warn(where, []string{o.Mismatch()})
		}
		if o.Status == http.StatusConflict && !o.IDTaken { // the producer's advice has routes
			o.Wanted = "a new id, or kubectl workpull redrive for a dead job"
		}
		switch {
		case o.Problem != "":
			f.object(refusedJob{Line: line, ID: id, Refusal: &o.Refusal})
			f.text("  %s  %d  %s", where, o.Status, describeRefusal(&o.Refusal))
		case line == 0 && t.Known > 0:
			f.object(map[string]any{"id": id, "known": true})
			f.text("%s is known already, so there is no new job", where)
		case line == 0 && o.Replaced != "":
			f.object(map[string]any{"id": id, "replaced": o.Replaced})
			f.text("%s accepted, and has replaced the waiting job %s", where, display.Cell(o.Replaced, idWidth))
		case line == 0 && o.Kept != "":
			f.object(map[string]any{"id": id, "kept": o.Kept})
			f.text("%s accepted, and has not replaced the job %s with its unique key", where, display.Cell(o.Kept, idWidth))
		case line == 0:
			f.object(map[string]any{"id": id})
			f.text("%s accepted", where)
		}
	}
	_, stop := f.explainWaits(ctx, p)
	err := run.Send(ctx)
	stop()
	f.endWarnings()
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
		return fmt.Errorf("%w; the job may be accepted, so try again with --id %s", err, display.ShellWord(f.options.ID))
	}
	return err
}

func (f *submitFlags) noteNotCompared(t *submit.Totals) {
	if t.NotCompared > 0 {
		f.note("Warning: %s had the id of a job with the same body, whose headers were not compared.", display.Counted(t.NotCompared, "row"))
	}
}

func (f *submitFlags) noteReplacing(t *submit.Totals) {
	if t.Replacing > 0 {
		f.note("%d of them replaced a waiting job with the same unique key.", t.Replacing)
	}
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
		f.note("%d of them were accepted in an earlier run that was interrupted, and were not sent again. --restart sends all.", t.Earlier)
	}
	if t.Known > 0 {
		f.note("%d of them had an id that the producer knew, and made no new job. Another --id-prefix makes new jobs.", t.Known)
	}
	f.noteReplacing(t)
	f.noteNotCompared(t)
	if complete && t.Refused > 0 && t.Accepted > 0 {
		f.note("Submit only the refused lines again, because the producer forgets the ids of finished jobs.")
	}
}

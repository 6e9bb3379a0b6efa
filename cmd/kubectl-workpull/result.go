package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/plugin/submit"
)

type resultFlags struct {
	connection
	wait  bool
	limit waitLimit
}

func resultCommand() *cobra.Command {
	f := new(resultFlags)
	command := &cobra.Command{
		Use:   "result PRODUCER ID",
		Short: "Print the result of a job",
		Long: `Write the exact bytes of a job's result to stdout. A terminal gets only text.
--wait stops when the job's next attempt is distant, unless you add --timeout.

The exit status is 1 if the job is unknown, dead, dropped, expired or has not
ended, or if its result is not kept. It is 0 for a job that is done and has
returned nothing.`,
		Example: `  kubectl workpull result mails mail-4712 | jq .
  kubectl workpull result thumbnails photo-7 --wait > photo-7.png`,
		Args: takes(2, 2),
	}
	command.Flags().BoolVar(&f.wait, "wait", false, "wait until the job has ended")
	f.limit.addTo(command.Flags())
	complete := func(ctx context.Context, c *connection, arguments []string, begun string) []string {
		if len(arguments) > 1 {
			return nil
		}
		return jobIDs("")(ctx, c, arguments, begun)
	}
	f.bePatient(command)
	return f.attach(command, complete, f.run)
}

func (f *resultFlags) run(ctx context.Context, arguments []string) error {
	id := arguments[1]
	if id == "" {
		return errors.New("the id is empty: want the id of a job")
	}
	if err := f.limit.check(f.wait, "--wait with it"); err != nil {
		return err
	}
	p, err := f.producer(ctx, arguments[0])
	if err != nil {
		return err
	}
	result, err := f.fetch(ctx, p, id)
	if refusal, ok := errors.AsType[*httpapi.Refusal](err); ok {
		f.object(refusedJob{ID: id, Refusal: refusal})
	}
	if early, ok := errors.AsType[*httpapi.NotEndedError](err); ok {
		if f.object(early.Job); f.wait {
			return fmt.Errorf("job %q is delayed: %s\n%s", id, display.Brief(submit.DescribeDelay(&early.Job), failureWidth), f.delayAdvice(p, &early.Job))
		}
		return fmt.Errorf("%w: add --wait%s", err, display.Optional("; it is due %s", display.In(early.Job.Due)))
	}
	switch {
	case err != nil:
		return err
	case len(result.Body) == 0:
		f.object(map[string]any{"id": id})
		f.note("%s is done, and has no result.", display.Cell(id, idWidth))
	case f.json:
		f.object(map[string]any{"id": id, "contentType": result.ContentType, "base64": result.Body})
	case !isTerminal(f.out):
		f.write(f.out, string(result.Body))
	case display.IsText(result.Body):
		f.text("%s", result.Body)
	default:
		return fmt.Errorf("the result has %s of binary data (%s), which a terminal cannot show: add > FILE",
			display.Counted(len(result.Body), "byte"), display.Cell(result.ContentType, idWidth))
	}
	return nil
}

// fetch returns a *httpapi.NotEndedError for a job that it does not wait for.
func (f *resultFlags) fetch(ctx context.Context, p *site.Producer, id string) (job.Result, error) {
	if !f.wait {
		return p.Result(ctx, id)
	}
	pending, stop := f.explainWaits(ctx, p)
	defer stop()
	ctx, cancel := f.limit.bound(ctx)
	defer cancel()
	var distant *httpapi.NotEndedError
	result, err := p.AwaitResult(ctx, id, func(j job.Info) {
		if pending(j); !f.limit.toTheEnd() && submit.Distant(&j) {
			distant = &httpapi.NotEndedError{Job: j}
			cancel()
		}
	})
	if distant != nil {
		return result, distant
	}
	return result, err
}

// shownResultBytes is the size of the largest result that is printed without being asked for.
const shownResultBytes = 2000

// adviseResult prints a job's result if that is a short text, or else the command for it, if the producer keeps results.
// It prints and returns why a result is missing, which only a request for it shows. Without a quick answer, the command is printed.
func (c *connection) adviseResult(ctx context.Context, p *site.Producer, j job.Info) (missing *httpapi.Refusal) {
	if j.Result == "" && j.ResultError == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, topTimeout)
	defer cancel()
	once := p.Client
	once.Patience, once.Waiting = 0, nil
	switch result, err := once.Result(ctx, j.ID); {
	case httpapi.Refused(err, http.StatusGone), httpapi.Refused(err, http.StatusNotImplemented):
		c.note("Note: %s.", display.Cell(err.Error(), 500))
		missing, _ = errors.AsType[*httpapi.Refusal](err)
	case err == nil && len(result.Body) == 0:
		c.note("It has no result.")
	case err == nil && len(result.Body) <= shownResultBytes && display.IsText(result.Body):
		c.note("Result: %s", strings.ReplaceAll(display.Lines(strings.TrimSpace(string(result.Body))), "\n", "\n  "))
	default:
		c.note("Get its result: %s", c.jobCommand("result", p, j.ID))
	}
	return missing
}

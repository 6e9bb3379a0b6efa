package main

import (
	"context"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/plugin/submit"
	"github.com/workpull/operator/runtime/producer"
)

// await waits for the accepted jobs, and prints how they have ended. Before is the status before they were sent.
func (f *submitFlags) await(ctx context.Context, p *site.Producer, run *submit.Run, before *producer.Status, began time.Time) error {
	t := &run.Totals
	var confirmed, delayed job.Info
	run.Progress = func() { f.progress(t.Ended(), t.Accepted, "ended") }
	run.Ended = func(j job.Info) {
		if j.State == job.Confirmed {
			confirmed = j
		} else if f.object(j); t.Dead+t.Dropped+t.Expired+t.Replaced <= mostShown {
			reason := ""
			if j.State == job.Dead {
				reason = "  " + display.Brief(j.Reason, reasonWidth)
			} else if j.Detail == job.Replaced {
				reason = fmt.Sprintf(" by a later job with the unique key %q", j.UniqueKey)
			}
			f.text("  %s  %s%s", display.Cell(j.ID, idWidth), display.State(j), reason)
		}
	}
	run.Delayed = func(j job.Info) {
		if f.object(j); t.Delayed <= mostShown {
			f.text("  %s  delayed  %s", display.Cell(j.ID, idWidth), display.Brief(submit.DescribeDelay(&j), failureWidth))
		}
		delayed = j
	}
	run.Disruptions = func(ctx context.Context) (string, error) {
		status, err := p.Status(ctx)
		if err != nil {
			return "", err
		}
		return disruptions(run, status), nil
	}
	pending, stop := f.explainWaits(ctx, p)
	run.Pending = pending
	run.Progress()
	err, doubt := run.Wait(ctx, disruptions(run, before)), ""
	stop()
	if err == nil && t.Unknown > 0 {
		doubt, err = settleUnknown(ctx, p, before, run)
	}
	if err != nil {
		return fmt.Errorf("%w; the jobs are still submitted", err)
	}
	f.text("%s", ends(t, began))
	if t.Unknown > 0 {
		f.note("error: the end of %s is unknown: %s", display.Counted(t.Unknown, "job"), doubt)
	}
	if t.Dead > 0 {
		f.note("See why: %s", f.command("jobs", p.Name, "--by", "reason"))
	}
	switch {
	case len(f.data) == 0:
		f.adviseDelayed(p, t)
	case t.Delayed > 0:
		f.note("error: the job has not ended, and stays in the queue.\n%s", f.delayAdvice(p, &delayed))
	default:
		if refusal := f.adviseResult(ctx, p, confirmed); refusal != nil {
			t.Missing++
			f.object(refusedJob{ID: confirmed.ID, Refusal: refusal})
			f.note("error: the job is done, but its result is missing.")
		}
	}
	return nil
}

// delayAdvice says how to go on with one job whose next attempt is distant.
func (c *connection) delayAdvice(p *site.Producer, j *job.Info) string {
	return fmt.Sprintf("Run it now: %s\nWait until its end: %s", c.jobCommand("redrive", p, j.ID), c.jobCommand("result", p, j.ID, "--wait", "--timeout", "0"))
}

// adviseDelayed says how to go on with the jobs of a file whose next attempts are distant.
func (f *submitFlags) adviseDelayed(p *site.Producer, t *submit.Totals) {
	if t.Delayed > 0 {
		f.note("The command has stopped waiting for %s, whose retries go on. Run it again to continue, and add --timeout 0 to wait until the end.\n"+
			"Run the delayed jobs now: %s", display.Counted(t.Delayed, "job"), f.command("redrive", p.Name, "--state", "delayed"))
	}
}

// ends says how the jobs have ended.
func ends(t *submit.Totals, began time.Time) string {
	return fmt.Sprintf("%d done in %s%s%s%s%s%s%s", t.Done, display.Since(began),
		ifAny(t.Dead, "dead"), ifAny(t.Dropped, "dropped"), ifAny(t.Expired, "expired"), ifAny(t.Replaced, "replaced"),
		ifAny(t.Unknown, "unknown"), ifAny(t.Delayed, "delayed"))
}

func disruptions(run *submit.Run, s *producer.Status) string {
	return fmt.Sprint(s.Since.UnixNano(), s.Session, s.Lost, drops(run, s))
}

// drops counts the jobs that a producer has dropped, and that may be from this run. The jobs of other
// clients can expire all day. A job that was accepted before the run has unknown options.
func drops(run *submit.Run, s *producer.Status) uint64 {
	if run.HasDeadlines() || run.Totals.Known+run.Totals.Earlier > 0 {
		return s.Canceled + s.Expired
	}
	return s.Canceled
}

// settleUnknown counts the unknown jobs as done if the producer's totals prove that, or else returns what is missing. A
// producer forgets only finished jobs. So they are done if it has counted every end since they were sent, and has dropped no others.
func settleUnknown(ctx context.Context, p *site.Producer, before *producer.Status, run *submit.Run) (doubt string, _ error) {
	after, err := p.Status(ctx)
	if err != nil {
		return "", err
	}
	t := &run.Totals
	dropped, seen := drops(run, after)-drops(run, before), uint64(t.Dropped+t.Expired+t.Replaced)
	switch {
	case queueKey(p, after) != queueKey(p, before):
		return "the producer has restarted with an empty queue, so jobs may be lost", nil
	case after.Lost > before.Lost:
		return "the producer's queue has gone back in time, so jobs may be lost", nil
	case !after.Since.Equal(before.Since) || after.Session != before.Session:
		return "the producer has restarted, and no longer knows whether they were done or dropped", nil
	case t.Earlier > 0:
		return "an earlier command has sent jobs, and the producer no longer knows whether they were done or dropped", nil
	case dropped > seen:
		return fmt.Sprintf("jobs were canceled or have expired meanwhile, or were replaced, and the producer no longer knows which; at most %d of them are from this run", dropped-seen), nil
	}
	t.Done, t.Unknown = t.Done+t.Unknown, 0
	return "", nil
}

// ifAny returns a further count of a summary, unless it is 0.
func ifAny(jobs int, state string) string {
	if jobs == 0 {
		return ""
	}
	return fmt.Sprintf(", %d %s", jobs, state)
}

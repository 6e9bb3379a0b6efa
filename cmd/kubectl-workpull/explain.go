package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
	"github.com/workpull/operator/runtime/producer"
)

type explainFlags struct {
	connection
	body bool
}

func explainCommand() *cobra.Command {
	f := new(explainFlags)
	command := &cobra.Command{
		Use:   "explain (PRODUCER [ID] | pool/POOL)",
		Short: "Say what has happened to a job, or why a pool has its number of workers",
		Long: `Say what has happened to a job, with its progress, its headers and its timeline.
Without an id, say why each pool of the Producer has its number of workers, and
show the WorkerBudgets of these pools and the sources of the Producer.`,
		Example: `  kubectl workpull explain mails mail-4712
  kubectl workpull explain mails mail-4712 --body > mail.json
  kubectl workpull explain pool/mailers`,
		Args: takes(1, 2),
	}
	command.Flags().BoolVar(&f.body, "body", false, "print only the job's payload")
	complete := func(ctx context.Context, c *connection, arguments []string, begun string) []string {
		if len(arguments) == 1 {
			return jobIDs("")(ctx, c, arguments, begun)
		}
		return poolNames(ctx, c, arguments, begun)
	}
	f.bePatient(command)
	return f.attach(command, complete, f.run)
}

func (f *explainFlags) run(ctx context.Context, arguments []string) error {
	switch {
	case len(arguments) == 1 && f.body:
		return errors.New("--body needs a job: want PRODUCER ID")
	case len(arguments) == 1:
		p, pools, err := f.pools(ctx, arguments[0])
		for _, pool := range pools {
			f.object(pool)
			f.text("%s", describePool(pool))
			if chosen := time.Duration(pool.IdleTimeoutSeconds) * time.Second; chosen > 0 {
				f.text("  The operator chose an idle timeout of %s, from the times that pods take to start and jobs take to run.", display.Span(chosen))
			}
		}
		if err == nil && len(pools) == 0 {
			f.note("%s", noPools(p))
		}
		if len(pools) > 0 && !f.json {
			f.explainLimits(ctx, pools[0].Producer)
		}
		f.explainBudgets(pools)
		if p != nil && len(p.Sources) > 0 {
			f.text("%s", describeSources(reading{Producer: p.Name, Sources: p.Sources}))
		}
		return err
	case arguments[1] == "":
		return errors.New("the id is empty: want the id of a job")
	}
	p, err := f.producer(ctx, arguments[0])
	if err != nil {
		return err
	}
	if f.body {
		return f.printBody(ctx, p, arguments[1])
	}
	return f.explainJob(ctx, p, arguments[1])
}

// explainLimits says which failures and limits hold a Producer's jobs back. It says nothing if the producer does not answer,
// because the pools must be explained then too.
func (f *explainFlags) explainLimits(ctx context.Context, name string) {
	ctx, cancel := context.WithTimeout(ctx, topTimeout)
	defer cancel()
	p, err := f.site.Producer(ctx, name)
	if err != nil {
		return
	}
	p.Patience, p.Waiting = 0, nil
	status, _ := p.Status(ctx)
	for _, limit := range slices.Concat(display.Troubles(status), site.FailingEntries(status), site.Holds(status)) {
		f.text("%s", limit)
	}
}

func noPools(p *site.Producer) string {
	return "No WorkerPool has the Producer " + p.Name + " in spec.producerRef."
}

// printBody writes the exact bytes, unless a terminal would get them.
func (f *explainFlags) printBody(ctx context.Context, p *site.Producer, id string) error {
	body, err := p.Body(ctx, id)
	switch {
	case err != nil:
		return err
	case f.json:
		f.object(map[string]any{"id": id, "base64": body})
	case isTerminal(f.out):
		f.text("%s", body)
	default:
		f.write(f.out, string(body))
	}
	return nil
}

func (f *explainFlags) explainJob(ctx context.Context, p *site.Producer, id string) error {
	j, err := p.Get(ctx, id)
	if httpapi.Refused(err, http.StatusNotFound) && len(p.Sources) > 0 {
		f.note("The job may still be in a source, where it waits or was set aside:%s", describeSources(reading{Producer: p.Name, Sources: p.Sources}))
	}
	if err != nil {
		return err
	}
	header := f.header(ctx, p, j.ID)
	timeline, err := p.Timeline(ctx, j.ID)
	if err != nil {
		f.note("Note: the job's timeline cannot be read: %s.", err)
	}
	f.object(struct {
		job.Info
		Header   map[string]string `json:"header,omitzero"`
		Timeline []job.Step        `json:"timeline,omitempty"`
	}{j, header, timeline.Steps})
	if f.json {
		return nil
	}
	status, err := p.Status(ctx)
	if err != nil {
		return err
	}
	f.text("%s %s", display.Cell(j.ID, idWidth), display.Job(&j, site.JobSettings(status, &j)))
	if j.Progress != nil {
		f.text("  progress: %s", display.Progress(j.Progress, math.MaxInt))
	}
	if limit := cmp.Or(site.Limit(status, &j), site.Awaited(ctx, p, &j)); limit != "" {
		f.text("%s", limit)
	}
	for _, name := range slices.Sorted(maps.Keys(header)) {
		f.text("  header %s: %s", name, display.Plain(header[name], math.MaxInt))
	}
	f.printTimeline(p, timeline)
	if whole := jobtext.Reason(j.Reason); whole != "" && (len(timeline.Steps) == 0 || display.Brief(j.Reason, reasonWidth) != whole) {
		f.text("The whole reason:\n  %s", strings.ReplaceAll(display.Lines(whole), "\n", "\n  "))
	}
	switch {
	case j.Detail == job.Erased:
	case j.State == job.Confirmed:
		_ = f.adviseResult(ctx, p, j) // a missing result is explained, as a dead job is
	case j.State == job.Scheduled:
		f.note("Run it now: %s", f.jobCommand("redrive", p, id))
	case j.State == job.Dead && httpapi.PastDeadline(&j):
		f.note("Drop it: %s", f.jobCommand("cancel", p, id))
	case j.State == job.Dead:
		f.note("Try again: %s", f.jobCommand("redrive", p, id))
	case j.Detail == job.AwaitsTag:
		f.note("See those jobs: %s", f.command("jobs", p.Name, "--tag", j.After))
	case j.Detail == job.NoRoom:
		f.note("See the jobs of its tag: %s", f.command("jobs", p.Name, "--tag", j.Tag))
	case j.Detail == job.KeyRunning:
		f.note("See the running jobs: %s", f.command("jobs", p.Name, "--state", "running"))
		f.note("If none has its key, an earlier job with that key waits for a worker: %s", f.command("jobs", p.Name, "--state", "waiting"))
	case j.ReplacedBy != "":
		f.note("See that job: %s", f.jobCommand("explain", p, j.ReplacedBy))
	case j.Detail == job.GroupFull:
		f.note("See what its group runs: %s", f.command("jobs", p.Name, "--group", j.Group, "--state", "running"))
	case j.Detail == job.LanePaused:
		f.note("Resume its lane: %s", f.command("resume", p.Name, "--lane", laneOf(&j)))
	case j.Detail == job.LaneFull:
		f.note("See what its lane runs: %s", f.command("jobs", p.Name, "--lane", laneOf(&j), "--state", "running"))
	case j.State == job.Waiting && !slices.Contains([]job.Detail{job.Stored, job.Buffered, job.RateLimited, job.Confirming, job.NoPool, job.LaneResting}, j.Detail):
		f.explainBacklog(ctx, p, status, site.Lane(status, j.Lane))
	}
	return nil
}

func (f *explainFlags) printTimeline(p *site.Producer, t job.Timeline) {
	f.table(nil, func(row func(...string)) {
		for _, s := range t.Steps {
			row("  "+display.Exact(s.From), display.StepTime(s), display.Step(s), display.Optional("%s", s.Pod), display.Optional("%s", s.Revision), briefOrNone(s.Reason))
		}
	})
	if slices.ContainsFunc(t.Steps, func(s job.Step) bool { return s.HasLog }) {
		f.note("See what its failed attempts printed: %s", f.jobCommand("logs", p, t.ID))
	}
}

func briefOrNone(reason string) string {
	if reason == "" {
		return ""
	}
	return display.Brief(reason, reasonWidth)
}

// explainBacklog describes the jobs and the workers of a lane, or for nil those of the producer.
func (f *explainFlags) explainBacklog(ctx context.Context, p *site.Producer, status *producer.Status, lane *job.LaneStatus) {
	subject, waiting, running := p.Name, status.Waiting, status.Running
	if lane != nil {
		subject, waiting, running = "The lane "+lane.Name, lane.Waiting, lane.Running
	}
	f.text("%s has %d waiting and %s.", subject, waiting, display.Counted(running, "running job"))
	f.explainRivals(status, lane)
	f.explainDraining(workersOf(status, lane))
	f.explainPools(ctx, p, lane)
}

// explainRivals names the other lane that has the most of a lane's slots.
func (f *explainFlags) explainRivals(status *producer.Status, lane *job.LaneStatus) {
	var most job.LaneStatus
	for _, other := range status.Lanes {
		if lane != nil && other.Name != lane.Name && slices.Equal(other.Pools, lane.Pools) && other.Running > max(most.Running, lane.Running) {
			most = other
		}
	}
	if most.Running > 0 {
		f.text("The lane %s holds %s of the same pools.", most.Name, display.Counted(most.Running, "slot"))
	}
}

// workersOf returns the slots that serve a lane, or all for nil.
func workersOf(status *producer.Status, lane *job.LaneStatus) []producer.WorkerStatus {
	return slices.DeleteFunc(slices.Clone(status.Workers), func(w producer.WorkerStatus) bool { return !site.Serves(w.Pool, lane) })
}

// header returns a job's headers, or nil if they are not kept or cannot be read.
func (f *explainFlags) header(ctx context.Context, p *site.Producer, id string) map[string]string {
	header, err := p.JobHeader(ctx, id)
	if err != nil {
		f.note("Note: %s.", err)
	}
	return header
}

// explainDraining lists the oldest jobs of workers that take no new ones.
func (f *explainFlags) explainDraining(slots []producer.WorkerStatus) {
	slots = slices.DeleteFunc(slots, func(s producer.WorkerStatus) bool { return !s.Draining || s.Running == "" })
	if len(slots) == 0 {
		return
	}
	f.text("Some workers take no jobs, because they are stopping or their handler is unavailable or hung. They still run:")
	slices.SortFunc(slots, func(a, b producer.WorkerStatus) int { return a.Started.Compare(b.Started) })
	f.table(nil, func(row func(...string)) {
		for _, s := range slots[:min(len(slots), mostShown)] {
			cells := []string{"  " + display.Cell(s.Running, idWidth), "for " + display.Since(s.Started), display.Cell(s.Pod, idWidth)}
			if s.Progress != nil {
				cells = append(cells, display.Progress(s.Progress, progressWidth))
			}
			row(cells...)
		}
	})
}

// explainPools says why a job has no worker. It says nothing if the pools cannot be read.
func (f *explainFlags) explainPools(ctx context.Context, p *site.Producer, lane *job.LaneStatus) {
	pools, err := f.poolsOf(ctx, p, lane)
	for _, pool := range pools {
		f.text("%s", describePool(pool))
	}
	if err == nil && len(pools) == 0 {
		f.text("%s", noPools(p))
	}
	f.explainBudgets(pools)
}

// poolsOf returns the pools that serve a lane, or for nil all pools of the Producer.
func (c *connection) poolsOf(ctx context.Context, p *site.Producer, lane *job.LaneStatus) ([]site.Pool, error) {
	pools, err := c.site.Pools(ctx)
	return slices.DeleteFunc(pools, func(pool site.Pool) bool { return pool.Producer != p.Name || !site.Serves(pool.Name, lane) }), err
}

func (f *explainFlags) explainBudgets(pools []site.Pool) {
	if text := describeBudgets(pools); text != "" {
		f.text("%s", text)
	}
}

// describePool says how many workers a pool has, and why.
func describePool(p site.Pool) string {
	text := fmt.Sprintf("%s has %s and wants %d", p.Name, display.Counted(p.Ready, "ready worker"), p.Desired)
	joint := ", with"
	for _, part := range []struct {
		pods  int
		state string
	}{{p.Starting, "starting"}, {p.Stopping, "stopping"}, {p.Failed, "failing"}} {
		if part.pods > 0 {
			text += fmt.Sprintf("%s %d %s", joint, part.pods, part.state)
			joint = " and"
		}
	}
	switch {
	case p.Suspended:
		text += ". It is paused by spec.suspend, until kubectl workpull resume."
	case p.Decision != "":
		text += ". " + p.Decision
	default:
		text += "."
	}
	for _, problem := range p.Problems {
		text += "\n  " + display.Cell(problem, 1000)
	}
	return text
}

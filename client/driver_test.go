package client_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/internal/testing/testchild"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/worker"
	"github.com/workpull/operator/runtime/worker/workertest"
)

// A driver makes calls with one client. The drivers for Python and TypeScript are processes, in
// testdata. They read one call a line from stdin, and write one outcome a line to stdout, as JSON.
type driver func(call) outcome

// call is one call of a client. Calls with the same URL, token and token file share a client, which has the settings of the first.
type call struct {
	URL       string `json:"url"`
	Token     string `json:"token,omitempty"`
	TokenFile string `json:"tokenFile,omitempty"`
	// Node ignores CAFile, and gets the CA at its start.
	CAFile string `json:"caFile,omitempty"`
	// The times are in seconds. An absent one has its default.
	RetryFor       float64           `json:"retryFor,omitempty"`
	RequestTimeout float64           `json:"requestTimeout,omitempty"`
	Headers        map[string]string `json:"headers,omitempty"`

	// Fake asks for a FakeClient, whose handler plays a script. It also has the method runAll.
	Fake bool `json:"fake,omitempty"`
	// Handler, if set, is the job in whose handler the call is made. With Late, the handler has returned by then.
	Handler *newJob `json:"handler,omitempty"`
	Late    bool    `json:"late,omitempty"`
	// Background makes the driver answer at once, and forget the call's outcome.
	Background bool `json:"background,omitempty"`
	// Join is that argument of outcomes.
	Join string `json:"join,omitempty"`

	// Method is the call's name in TypeScript. With gather, asyncio and TypeScript submit all jobs at once.
	Method string `json:"method"`
	// ID is a job's id, an entry's name, the prefix of listPeriodic or the tag of outcomes.
	ID string `json:"id"`
	// Jobs has one job for submit and schedule.
	Jobs []newJob `json:"jobs"`
	// Limit bounds a call of result, in seconds.
	Limit float64 `json:"limit,omitempty"`
	// RunAt is the Unix time for reschedule.
	RunAt     int64     `json:"runAt,omitempty"`
	Selection selection `json:"selection"`
	Schedule  schedule  `json:"schedule"`
}

// schedule is a client.Schedule with its durations in seconds.
type schedule struct {
	Cron     string  `json:"cron,omitempty"`
	TimeZone string  `json:"timeZone,omitempty"`
	Every    float64 `json:"every,omitempty"`
	StartBy  float64 `json:"startBy,omitempty"`
	Deadline float64 `json:"deadline,omitempty"`
}

// selection is a client.Selection with the names of the other clients.
type selection struct {
	State  job.State `json:"state,omitempty"`
	Prefix string    `json:"prefix,omitempty"`
	Group  string    `json:"group,omitempty"`
	Kind   string    `json:"kind,omitempty"`
	Lane   string    `json:"lane,omitempty"`
	Tag    string    `json:"tag,omitempty"`
	// A driver gives From as a duration ago if its client takes one, and To as its language's time.
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
}

// newJob has one of JSON, Text and Base64. A driver converts each field to its language's own type.
type newJob struct {
	ID          string            `json:"id,omitempty"`
	JSON        any               `json:"json,omitempty"`
	Text        string            `json:"text,omitempty"`
	Base64      []byte            `json:"base64,omitzero"`
	ContentType string            `json:"contentType,omitempty"`
	Headers     map[string]string `json:"headers,omitempty"`
	// RunAt, StartBy and Deadline are Unix times, and Timeout is a duration, all in seconds.
	RunAt       int64   `json:"runAt,omitempty"`
	StartBy     int64   `json:"startBy,omitempty"`
	Deadline    int64   `json:"deadline,omitempty"`
	Timeout     float64 `json:"timeout,omitempty"`
	MaxAttempts int     `json:"maxAttempts,omitempty"`
	Priority    string  `json:"priority,omitempty"`
	Group       string  `json:"group,omitempty"`
	Lane        string  `json:"lane,omitempty"`
	UniqueKey   string  `json:"uniqueKey,omitempty"`
	Tag         string  `json:"tag,omitempty"`
	After       string  `json:"after,omitempty"`
}

// outcome is what a call has returned or thrown.
type outcome struct {
	// Error is empty, refused, unavailable, batch, limit, or other. An invalid argument is among the others.
	Error   string `json:"error"`
	Message string `json:"message"`
	// Status and Wanted are those of a refusal.
	Status int    `json:"status"`
	Wanted string `json:"wanted"`
	// IDTaken is set if the refusal is the client's error for other work under a known id.
	IDTaken bool `json:"idTaken"`

	// ID is that of a receipt, of the job of get, or of the job that submit or submitMany has failed for.
	ID string `json:"id"`
	// State is that of a receipt, of get, of cancel, or of a refusal's job. Reason is that of get, or of a refusal's job.
	State    string   `json:"state"`
	Reason   string   `json:"reason"`
	Known    bool     `json:"known"`
	Replaced string   `json:"replaced"`
	Kept     string   `json:"kept"`
	Warnings []string `json:"warnings"`
	// Comparison is that of a receipt or a refusal.
	Comparison client.Comparison `json:"comparison"`

	// Detail, Progress, Kind, Lane and RunAt are those of get, of reschedule, or of a listed job.
	Detail   job.Detail    `json:"detail"`
	Progress *job.Progress `json:"progress"`
	Kind     string        `json:"kind"`
	Lane     string        `json:"lane"`
	RunAt    time.Time     `json:"runAt"`

	// These are those of get.
	ReplacedBy  string       `json:"replacedBy"`
	Priority    job.Priority `json:"priority"`
	Timeout     string       `json:"timeout"`
	MaxAttempts int          `json:"maxAttempts"`

	// Counts, Changed and Lanes are those of count, of cancelAll and redriveAll, and of status.
	Counts  job.Counts       `json:"counts"`
	Rows    []job.StatsRow   `json:"rows"` // of stats
	Changed int              `json:"changed"`
	Lanes   []job.LaneStatus `json:"lanes"`

	// Steps and Logs are those of timeline and of logs.
	Steps []job.Step `json:"steps"`
	Logs  []job.Log  `json:"logs"`

	// Base64 and ContentType are those of a result.
	Base64      []byte `json:"base64"`
	ContentType string `json:"contentType"`
	// Entries has the entry of schedule or periodic, or those of listPeriodic.
	Entries []job.Periodic `json:"entries"`
	// Jobs has an outcome for each job of list and outcomes, and of submitMany also with the error batch.
	Jobs []outcome `json:"jobs"`
}

// processDriver starts a driver's process.
func processDriver(t *testing.T, command *exec.Cmd) driver {
	in, err := command.StdinPipe()
	require.NoError(t, err)
	out, err := command.StdoutPipe()
	require.NoError(t, err)
	command.Stderr = os.Stderr
	testchild.EndWithParent(command)
	require.NoError(t, command.Start())
	t.Cleanup(func() {
		_ = command.Process.Kill() // it may have ended
		_ = command.Wait()
	})
	calls, outcomes := json.NewEncoder(in), json.NewDecoder(out)
	return func(c call) (o outcome) {
		assert.NoError(t, calls.Encode(c))
		assert.NoError(t, outcomes.Decode(&o))
		return o
	}
}

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

func goDriver(t *testing.T) driver {
	clients := map[[3]string]*client.Client{}
	return func(c call) outcome {
		key := [3]string{c.URL, c.Token, c.TokenFile}
		if clients[key] == nil {
			config := client.Config{RetryFor: seconds(c.RetryFor), RequestTimeout: seconds(c.RequestTimeout), Header: http.Header{}}
			config.Token, config.TokenFile, config.CAFile = c.Token, c.TokenFile, c.CAFile
			for name, value := range c.Headers {
				config.Header.Set(name, value)
			}
			var err error
			if clients[key], err = client.New(c.URL, config); err != nil {
				return outcome{}.with(err)
			}
		}
		ctx, cancel := context.WithTimeout(t.Context(), cmp.Or(seconds(c.Limit), await.Patience))
		if jobs := clients[key]; c.Background {
			go func() { defer cancel(); c.run(ctx, jobs) }()
			return outcome{}
		}
		defer cancel()
		if c.Handler == nil {
			return c.run(ctx, clients[key])
		}
		var run func() outcome
		workertest.Run(ctx, func(ctx context.Context, _ *worker.Job) error {
			if run = sync.OnceValue(func() outcome { return c.run(ctx, clients[key]) }); !c.Late {
				run()
			}
			return nil
		}, worker.Job{ID: c.Handler.ID, Tag: c.Handler.Tag, After: c.Handler.After})
		return run()
	}
}

func (c call) run(ctx context.Context, jobs *client.Client) (o outcome) {
	switch c.Method {
	case "submit":
		return outcomeOf(jobs.Submit(ctx, c.Jobs[0].inGo()))
	case "get":
		return outcomeOfJob(jobs.Get(ctx, c.ID))
	case "reschedule":
		return outcomeOfJob(jobs.Reschedule(ctx, c.ID, time.Unix(c.RunAt, 0)))
	case "status":
		status, err := jobs.Status(ctx)
		return outcome{Lanes: status.Lanes}.with(err)
	case "count":
		counts, err := jobs.Count(ctx, client.Selection(c.Selection))
		return outcome{Counts: counts}.with(err)
	case "stats":
		stats, err := jobs.Stats(ctx, client.Selection(c.Selection), job.Grouping{By: []string{"kind", "lane"}, Step: 1000 * time.Hour})
		return outcome{Rows: stats.Rows}.with(err)
	case "list":
		for j, err := range jobs.List(ctx, client.Selection(c.Selection)) {
			if err != nil {
				return o.with(err)
			}
			o.Jobs = append(o.Jobs, outcomeOfJob(j, nil))
		}
		return o
	case "cancelAll":
		canceled, err := jobs.CancelAll(ctx, client.Selection(c.Selection))
		return outcome{Changed: canceled}.with(err)
	case "redriveAll":
		redriven, err := jobs.RedriveAll(ctx, client.Selection(c.Selection))
		return outcome{Changed: redriven}.with(err)
	case "outcomes":
		outcomes := jobs.Outcomes(ctx, c.ID)
		if c.Join != "" {
			outcomes = jobs.JoinOutcomes(ctx, c.ID, c.Join)
		}
		for j, err := range outcomes {
			if err != nil {
				return o.with(err)
			}
			o.Jobs = append(o.Jobs, outcome{
				ID: j.ID, State: string(j.State), Detail: j.Detail, Kind: j.Kind, Reason: j.Reason, Base64: j.Body, ContentType: j.ContentType,
			})
		}
		return o
	case "schedule":
		s := c.Schedule
		return outcomeOfEntry(jobs.Schedule(ctx, c.ID, c.Jobs[0].inGo(),
			client.Schedule{Cron: s.Cron, TimeZone: s.TimeZone, Every: seconds(s.Every), StartBy: seconds(s.StartBy), Deadline: seconds(s.Deadline)}))
	case "periodic":
		return outcomeOfEntry(jobs.Periodic(ctx, c.ID))
	case "unschedule":
		return o.with(jobs.Unschedule(ctx, c.ID))
	case "runPeriodic":
		id, err := jobs.RunPeriodic(ctx, c.ID)
		return outcome{ID: id}.with(err)
	case "listPeriodic":
		for entry, err := range jobs.ListPeriodic(ctx, c.ID) {
			if err != nil {
				return o.with(err)
			}
			o.Entries = append(o.Entries, entry)
		}
		return o
	case "result":
		result, err := jobs.Result(ctx, c.ID)
		return outcome{Base64: result.Body, ContentType: result.ContentType}.with(err)
	case "cancel":
		state, err := jobs.Cancel(ctx, c.ID)
		return outcome{State: string(state)}.with(err)
	}
	if o, known := c.runOnHistory(ctx, jobs); known {
		return o
	}
	var many []client.Job
	for _, j := range c.Jobs {
		many = append(many, j.inGo())
	}
	receipts, err := jobs.SubmitMany(ctx, many)
	failed := &client.BatchError{Errors: make([]error, len(many))}
	errors.As(err, &failed)
	for i, receipt := range receipts {
		o.Jobs = append(o.Jobs, outcomeOf(receipt, failed.Errors[i]))
	}
	return o.with(err)
}

func (n newJob) inGo() client.Job {
	j := client.Job{ID: n.ID, JSON: n.JSON, Body: n.Base64, ContentType: n.ContentType, Header: n.Headers, Options: job.Options{
		Timeout: job.Duration(seconds(n.Timeout)), MaxAttempts: n.MaxAttempts, Priority: job.Priority(n.Priority), Group: n.Group, Lane: n.Lane,
		UniqueKey: n.UniqueKey, Tag: n.Tag, After: n.After,
	}}
	if n.Text != "" {
		j.Body, j.ContentType = []byte(n.Text), cmp.Or(n.ContentType, "text/plain; charset=utf-8")
	}
	if n.RunAt != 0 {
		j.Options.RunAt = time.Unix(n.RunAt, 0)
	}
	if n.StartBy != 0 {
		j.Options.StartBy = time.Unix(n.StartBy, 0)
	}
	if n.Deadline != 0 {
		j.Options.Deadline = time.Unix(n.Deadline, 0)
	}
	return j
}

func outcomeOfJob(j job.Info, err error) outcome {
	return outcome{
		ID: j.ID, State: string(j.State), Detail: j.Detail, Reason: j.Reason, Progress: j.Progress, Kind: j.Kind, Lane: j.Lane, RunAt: j.RunAt,
		ReplacedBy: j.ReplacedBy, Priority: j.Priority, Timeout: j.Timeout.String(), MaxAttempts: j.MaxAttempts,
	}.with(err)
}

func outcomeOfEntry(entry job.Periodic, err error) outcome {
	return outcome{Entries: []job.Periodic{entry}}.with(err)
}

func outcomeOf(r client.Receipt, err error) outcome {
	return outcome{ID: r.ID, State: string(r.State), Known: r.Known, Replaced: r.Replaced, Kept: r.Kept, Warnings: r.Warnings, Comparison: r.Comparison()}.with(err)
}

func (o outcome) with(err error) outcome {
	refused, isRefused := errors.AsType[*client.RefusedError](err)
	switch _, isBatch := errors.AsType[*client.BatchError](err); {
	case err == nil:
		return o
	case isBatch:
		o.Error = "batch"
	case isRefused:
		o.IDTaken, o.Comparison = errors.Is(err, client.ErrIDTaken), refused.Comparison()
		if o.Error, o.Status, o.Wanted = "refused", refused.Status, refused.Wanted; refused.Job != nil {
			o.State, o.Reason = string(refused.Job.State), refused.Job.Reason
		}
	case errors.Is(err, client.ErrUnavailable):
		o.Error = "unavailable"
	case errors.Is(err, context.DeadlineExceeded):
		o.Error = "limit"
	default:
		o.Error = "other"
	}
	o.Message = err.Error()
	return o
}

func (c call) runOnHistory(ctx context.Context, jobs *client.Client) (o outcome, known bool) {
	var err error
	switch c.Method {
	case "timeline":
		var timeline job.Timeline
		timeline, err = jobs.Timeline(ctx, c.ID)
		o.Steps = timeline.Steps
	case "logs":
		o.Logs, err = jobs.Logs(ctx, c.ID)
	case "submitLike":
		var like client.Job
		if like, err = jobs.Like(ctx, c.ID); err == nil {
			return outcomeOf(jobs.Submit(ctx, like)), true
		}
	case "erase":
		err = jobs.Erase(ctx, c.ID)
	case "eraseAll":
		var erased job.Erasure
		erased, err = jobs.EraseAll(ctx, client.Selection(c.Selection))
		o.Changed = erased.Changed
	case "pauseLane":
		err = jobs.PauseLane(ctx, c.ID)
	case "resumeLane":
		err = jobs.ResumeLane(ctx, c.ID)
	default:
		return o, false
	}
	return o.with(err), true
}

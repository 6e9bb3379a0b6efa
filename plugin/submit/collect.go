package submit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// mostLosses is how often one run submits a row whose job the producer then no longer knows.
const mostLosses = 5

// evicted is in a producer's answer for a result that it has kept, but no longer has.
const evicted = "its result has expired"

// CheckResults returns nil if the producer keeps results, and the caller may read them.
func CheckResults(ctx context.Context, c *httpapi.Client) error {
	_, err := c.Result(ctx, "workpull:none") // no job can have this id
	if httpapi.Refused(err, http.StatusNotFound) {
		return nil
	}
	return err
}

// Collection submits the rows that a file of results lacks, and adds a line for each. It replaces the line of a changed row,
// and of a dead row that has been redriven. Only a window of jobs is open at a time, so that each result is fetched before it expires.
type Collection struct {
	Client  *httpapi.Client
	Spool   *Spool
	Results *Results
	Ledger  *Ledger
	Keeping Keeping
	// ToTheEnd also waits for the jobs whose next attempt is Distant.
	ToTheEnd bool
	// RefuseChanged gives no row another id.
	RefuseChanged bool
	// Renamed gets a row that is sent again with another id, because its own has a job that may be other work.
	Renamed func(line int, id string, a Answer)
	// Reopened gets the number of dead rows whose id no longer has the same dead job. Each then ends again,
	// or goes to StaysDead because no redrive can give it a result.
	Reopened  func(rows int)
	StaysDead func(line int, id, problem string)
	// Options apply to each job that does not have them.
	Options job.Options
	// Answered gets the answer for each job that is sent. Ended gets each line that is written. Lost gets
	// a job that is sent again, because the producer has lost it or its result. Progress is called after each round.
	Answered func(line int, id string, a Answer)
	Ended    func(End)
	Lost     func(id string)
	Progress func()
	// Pending gets each job that is read and has not ended.
	Pending func(job.Info)

	pace    pace
	rows    backlog
	open    []*openJob   // in the order of their submission
	answers chan answers // of the batch in progress, or nil
	losses  map[int]int  // by index
	// resting jobs are in a long backoff, in the order of their last answers. They take no room in the window,
	// so that some bad rows do not hold up a large file.
	resting []*openJob
	closing bool // only distant attempts were left, so a job that shows one again gets its line
	failing int  // new jobs that have shown a distant attempt since a job last ended
}

// openJob is accepted, and has no line yet.
type openJob struct {
	index     int
	inputRow  int // as in End
	id, input string
	tag       string
	rowID     string // empty unless the row is renamed
	isNew     bool   // this run has made the job
	rested    bool   // it has shown a distant attempt, and takes no room in the window
	watch
}

// answers are some outcomes of a batch. The last message of a batch has none, and the batch's error.
type answers struct {
	part     []spooled
	outcomes []Answer
	err      error
}

// Run returns when each row has a line, or when a whole window of new jobs has only failed.
func (c *Collection) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		for cancel(); c.answers != nil; {
			if (<-c.answers).outcomes == nil {
				c.answers = nil
			}
		}
	}()
	c.pace, c.losses = newPace(c.Keeping), map[int]int{}
	c.rows = backlog{
		spool: c.Spool, taken: slices.Clone(c.Results.has), renamed: make([]bool, c.Spool.Jobs), again: true,
		refused: c.Results.refused, refusedTags: map[string]bool{}, lateTags: map[string]bool{},
	}
	defer c.rows.close()
	for i, changed := range c.Results.changed {
		if changed {
			c.rows.putBack(i)
		}
	}
	for i, renamed := range c.Results.delayed {
		c.rows.renamed[i] = renamed
		c.rows.putBack(i)
	}
	if err := c.findRedriven(ctx); err != nil {
		return err
	}
	for pause := time.Duration(0); ; c.Progress() {
		if err := c.submit(ctx); err != nil || len(c.open)+len(c.resting) == 0 && c.answers == nil {
			return err
		}
		if c.wake(); len(c.open)+len(c.resting) == 0 {
			if err := c.receive(<-c.answers); err != nil {
				return err
			}
			continue
		}
		ended, pending, err := c.round(ctx)
		if pause = c.pace.pause(pause, ended, pending); err == nil && len(c.open)+len(c.resting) > 0 {
			err = c.rest(ctx, pause)
		}
		if err != nil {
			return err
		}
	}
}

// wake opens the resting jobs whose turn has come. If only distant attempts are left, it has each job asked for again,
// because it may have ended meanwhile.
func (c *Collection) wake() {
	closes := !c.closing && !c.ToTheEnd && c.answers == nil && !slices.ContainsFunc(c.open, func(j *openJob) bool { return !j.rested })
	for gap := c.pace.longestGap(len(c.resting)); len(c.resting) > 0 && (closes || time.Since(c.resting[0].asked) >= gap); c.resting = c.resting[1:] {
		c.resting[0].watch = watch{}
		c.open = append(c.open, c.resting[0])
	}
	if closes {
		c.closing = true
		for _, j := range c.open {
			j.watch = watch{}
		}
	}
}

// room returns how many jobs the next request may submit.
func (c *Collection) room() int {
	if c.failing >= c.pace.Window() { // in an outage, more jobs would only pile up results that expire before the next run
		return 0
	}
	inWindow := 0
	for _, j := range c.open {
		if !j.rested {
			inWindow++
		}
	}
	return c.pace.batch(inWindow)
}

// rest only submits, for some time.
func (c *Collection) rest(ctx context.Context, pause time.Duration) error {
	for over := time.After(pause); ; {
		if err := c.submit(ctx); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-over:
			return nil
		case a := <-c.answers:
			if err := c.receive(a); err != nil {
				return err
			}
		}
	}
}

// submit takes the answers that have come, and begins the next batch if there is room. It does not wait.
func (c *Collection) submit(ctx context.Context) error {
	for c.answers != nil {
		select {
		case a := <-c.answers:
			if err := c.receive(a); err != nil {
				return err
			}
		default:
			return nil
		}
	}
	part, err := c.rows.take(c.room())
	if len(part) == 0 || err != nil {
		return err
	}
	refusedTags := map[string]bool{} // a copy, because the batch runs beside this goroutine
	for i := range part {
		if after := part[i].Ties.After; c.rows.refusedTags[after] {
			refusedTags[after] = true
		}
	}
	to := make(chan answers, 2) // most batches have one answer
	c.answers = to
	go func() {
		decided := func(outcomes []httpapi.Outcome) error {
			judged, err := c.Ledger.judge(part, outcomes)
			if err == nil {
				to <- answers{part: part, outcomes: judged}
			}
			return err
		}
		to <- answers{err: submitPart(ctx, c.Client, part, c.Options, refusedTags, decided)}
	}()
	return nil
}

func (c *Collection) receive(a answers) error {
	if a.outcomes == nil {
		c.answers = nil
		return a.err
	}
	for _, o := range a.outcomes {
		j := a.part[o.Index]
		open := &openJob{index: j.index, id: j.ID, input: j.input(), tag: j.Ties.Tag, rowID: j.rowID, isNew: !o.Known, watch: watch{asked: time.Now()}}
		if j.EmptyAbove > 0 {
			open.inputRow = j.index + 1 + j.EmptyAbove
		}
		changed := c.Results.changed[j.index] // so its id may still belong to the job of its old version
		_, delayed := c.Results.delayed[j.index]
		switch {
		case delayed && (o.Match == Own || o.Match == UnknownSetting): // its line shows that the id is the row's
			o.Match, o.Known = Own, false
		case c.Results.has[j.index] && !changed && !delayed:
			c.reopen(open, j.Line, o)
			continue
		case o.Match == Own:
		case o.Match == OtherBody && !changed, o.Match == OtherTime, j.rowID != "", c.RefuseChanged:
			o.refuse()
		default:
			c.rows.renamed[j.index] = true
			c.rows.retry(j.index, j.Ties.Tag)
			c.Renamed(j.Line, j.ID, o)
			continue
		}
		c.Answered(j.Line, j.ID, o)
		if o.Problem == "" || o.Job != nil { // the latter is known, and dead or dropped
			c.open = append(c.open, open)
			continue
		}
		o.noteRefusal(&j, c.rows.refusedTags)
		if err := c.end(open, Refused, o.Error(), job.Result{}); err != nil {
			return err
		}
	}
	return nil
}

// round asks for the open jobs that are due, the oldest first, and counts the answers.
func (c *Collection) round(ctx context.Context) (ended, pending int, _ error) {
	waiting := 0 // in a row
	for rest := slices.Clone(c.open); len(rest) > 0; {
		var due []*openJob
		for now := time.Now(); len(rest) > 0 && len(due) < c.pace.fetches(); rest = rest[1:] {
			if c.pace.due(rest[0].watch, waiting >= mostFetches, len(c.open), now) {
				due = append(due, rest[0])
			}
		}
		still, err := c.fetch(ctx, due)
		if err == nil {
			err = c.submit(ctx)
		}
		if err != nil {
			return 0, 0, err
		}
		if len(still) < len(due) && waiting < mostFetches {
			waiting = 0
		}
		for _, j := range still {
			if j.left.IsZero() {
				waiting++
			}
		}
		ended, pending = ended+len(due)-len(still), pending+len(still)
		c.Progress()
	}
	return ended, pending, nil
}

// fetch asks for some jobs at once, and returns those that stay open.
func (c *Collection) fetch(ctx context.Context, jobs []*openJob) (still []*openJob, failure error) {
	results, errs := make([]job.Result, len(jobs)), make([]error, len(jobs))
	began := time.Now()
	var requests sync.WaitGroup
	for i, j := range jobs {
		requests.Go(func() { results[i], errs[i] = c.Client.Result(ctx, j.id) })
	}
	requests.Wait()
	now := time.Now()
	for i, j := range jobs {
		if early, ok := errors.AsType[*httpapi.NotEndedError](errs[i]); ok {
			stays, err := c.keepWaiting(j, &early.Job, now)
			if failure = cmp.Or(failure, err); stays {
				still = append(still, j)
			}
			continue
		}
		if err := c.settle(j, results[i], errs[i]); err != nil {
			failure = cmp.Or(failure, err) // the other results are still written
			continue
		}
		c.pace.noteResult(len(results[i].Body), now.Sub(began)/time.Duration(len(jobs)))
		c.remove(j)
		c.failing = 0
	}
	return still, failure
}

func (c *Collection) remove(j *openJob) {
	at := slices.Index(c.open, j) // mostly near the start
	copy(c.open[1:], c.open[:at])
	c.open = c.open[1:]
}

// keepWaiting takes a job that has not ended, and reports whether it stays open.
func (c *Collection) keepWaiting(j *openJob, info *job.Info, now time.Time) (bool, error) {
	if j.watch = c.pace.watch(j.watch, info, now); !Distant(info) {
		c.Pending(*info)
		return true, nil
	}
	if c.remove(j); j.isNew && !j.rested {
		c.failing++
		c.pace.noteSize(0)
	}
	if c.closing {
		return false, c.end(j, job.Delayed, DescribeDelay(info), job.Result{})
	}
	c.Pending(*info)
	j.rested, c.resting = true, append(c.resting, j)
	return false, nil
}

// settle writes the line of a job that has ended, or has a lost job submitted again.
func (c *Collection) settle(j *openJob, result job.Result, err error) error {
	refusal, _ := errors.AsType[*httpapi.Refusal](err)
	switch {
	case err == nil:
		return c.end(j, job.Confirmed, "", result)
	case httpapi.Refused(err, http.StatusNotFound):
		if c.losses[j.index]++; c.losses[j.index] == mostLosses {
			return fmt.Errorf("the producer has lost job %q %d times: %w", j.id, mostLosses, err)
		}
		c.rows.retry(j.index, j.tag)
		c.Lost(j.id)
		return nil
	case !httpapi.Refused(err, http.StatusGone) || refusal.Job == nil:
		return err
	case refusal.Job.State == job.Dead && refusal.Job.Reason != "":
		return c.end(j, job.Dead, refusal.Job.Reason, result)
	case refusal.Job.Detail == job.Expired, refusal.Job.Detail == job.Replaced:
		return c.end(j, job.Dropped, string(refusal.Job.Detail), result)
	case refusal.Job.State != job.Confirmed:
		return c.end(j, refusal.Job.State, refusal.Problem, result)
	case c.Keeping.InMemory && j.isNew && j.rowID == "" && !c.RefuseChanged && strings.Contains(refusal.Problem, evicted):
		// The results have grown faster than the window could shrink. The producer still knows the id.
		c.rows.renamed[j.index] = true
		c.rows.retry(j.index, j.tag)
		c.Lost(j.id)
		return nil
	}
	return c.end(j, job.Confirmed, refusal.Error(), result) // it names the setting that would have kept the result
}

func (c *Collection) end(j *openJob, state job.State, reason string, result job.Result) error {
	end := End{Row: j.index + 1, ID: j.id, InputRow: j.inputRow, State: state, Reason: reason}
	if j.rowID != "" {
		end.ID, end.Job = j.rowID, j.id
	}
	if err := c.Results.add(end, j.input, result); err != nil {
		return err
	}
	delete(c.losses, j.index)
	c.Ended(end)
	return nil
}

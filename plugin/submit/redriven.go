package submit

import (
	"context"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// deadRow is a row whose line from an earlier run says that it is dead.
type deadRow struct {
	index   int32
	renamed bool
	reason  uint64 // a hash
	again   bool   // its job has been redriven since
	lost    *lostJob
}

// lostJob is the job of a dead row that cannot be redriven.
type lostJob struct {
	line        int
	id, problem string
}

// findRedriven asks for the job of each dead row, and puts back the rows whose job has been redriven. Those are submitted
// again, which makes no job, but has the producer compare its job with the row. The other rows keep their lines.
func (c *Collection) findRedriven(ctx context.Context) error {
	dead := c.Results.dead
	if len(dead) == 0 {
		return nil
	}
	requests, ctx := errgroup.WithContext(ctx)
	requests.SetLimit(mostFetches)
	for j, err := range c.Spool.all() {
		if err != nil {
			requests.Go(func() error { return err })
			break
		}
		if len(dead) == 0 {
			break
		}
		row := &dead[0]
		if int(row.index) != j.index {
			continue
		}
		if dead = dead[1:]; row.renamed {
			j.rename(c.Spool.group)
		}
		id, line := j.ID, j.Line
		requests.Go(func() error {
			info, err := c.Client.Get(ctx, id)
			if httpapi.Refused(err, http.StatusNotFound) {
				row.lost = &lostJob{line, id, "the producer no longer knows the job, which may have run after a redrive"}
				return nil
			}
			if err == nil && info.State == job.Dropped {
				row.lost = &lostJob{line, id, "the job was canceled or dropped"}
				return nil
			}
			if err == nil && info.State == job.Confirmed && time.Since(info.Confirmed) >= c.Keeping.retention() { // its id may be free again
				row.lost = &lostJob{line, id, "the job was done after a redrive, but its result has expired"}
				return nil
			}
			diedAgain := info.Reason != "" && c.Spool.hash(info.Reason) != row.reason
			row.again = err == nil && (info.State != job.Dead || diedAgain)
			return err
		})
		if ctx.Err() != nil {
			requests.Go(func() error { return context.Cause(ctx) })
			break
		}
	}
	if err := requests.Wait(); err != nil {
		return err
	}
	reopened := 0
	for _, row := range c.Results.dead {
		switch {
		case row.lost != nil:
			c.StaysDead(row.lost.line, row.lost.id, row.lost.problem)
		case row.again:
			c.rows.renamed[row.index] = row.renamed
			c.rows.putBack(int(row.index))
		default:
			continue
		}
		reopened++
	}
	c.Reopened(reopened)
	return nil
}

// reopen takes the answer for a redriven row. It never gives the row another id, under which it would run twice.
// The row's line shows that it had this id, so the same body is enough, however old the Ledger's note of its headers is.
func (c *Collection) reopen(j *openJob, line int, a Answer) {
	switch {
	case a.Match != Own && a.Match != UnknownSetting:
		c.StaysDead(line, j.id, a.Mismatch())
	case a.Problem != "" && a.Job == nil:
		c.StaysDead(line, j.id, a.Problem)
	default:
		c.open = append(c.open, j)
	}
}

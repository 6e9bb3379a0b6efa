package submit

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/workpull/operator/internal/sleep"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

const (
	// askOneByOne is the number of jobs up to which asking for each is cheaper than a list of all.
	askOneByOne = 1000
	// listInterval is the pause between two lists. askInterval is the longest time between two requests
	// for one job. It is also how long the producer holds each, so that the progress line stays current.
	listInterval = 2 * time.Second
	askInterval  = time.Second
	// A round waits this long for slow jobs, and longer by roundPerJob for each open job. It then asks for the others
	// without waiting, so that it sees their ends before the producer forgets them.
	roundTime   = time.Minute
	roundPerJob = 10 * time.Millisecond
)

// postponed marks an open job whose next attempt is distant.
const postponed = accepted + 1

// Wait returns when every accepted job has ended, is unknown, or has a distant attempt. It follows Send.
// Before is the value of Disruptions before Send.
func (r *Run) Wait(ctx context.Context, before string) error {
	open := slices.Clone(r.Record.marks)
	if err := r.pass(ctx, open, before); err != nil || r.postponed == 0 {
		return err
	}
	// The postponed jobs may have ended while the command waited for others.
	r.postponed, r.lastPass = 0, true
	return r.pass(ctx, bytes.ReplaceAll(open, []byte{postponed}, []byte{accepted}), before)
}

// pass waits until no job has the mark accepted.
func (r *Run) pass(ctx context.Context, open []byte, before string) error {
	if err := r.waitByLists(ctx, open, before); err != nil && !httpapi.Refused(err, http.StatusForbidden) {
		return err
	}
	for slices.Contains(open, accepted) {
		until := time.Now().Add(roundTime + time.Duration(r.unended())*roundPerJob)
		for j, err := range r.Spool.all() {
			if err == nil && open[j.index] == accepted {
				err = r.waitFor(ctx, j.ID, &open[j.index], until)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Run) unended() int {
	return r.Totals.Accepted - r.Totals.Ended() - r.Totals.Delayed - r.postponed
}

// see takes the state of an open job, and changes its mark unless the pass must still wait for it.
func (r *Run) see(j job.Info, mark *byte) {
	switch {
	case j.State.Ended():
		*mark = 0
		r.count(j)
	case r.ToTheEnd || !Distant(&j):
		r.Pending(j)
	case r.lastPass:
		*mark = 0
		r.Totals.Delayed++
		r.Delayed(j)
	default:
		*mark = postponed
		r.postponed++
		r.Pending(j)
	}
}

// count counts a job that has ended.
func (r *Run) count(j job.Info) {
	switch {
	case j.State == job.Dead:
		r.Totals.Dead++
	case j.Detail == job.Expired:
		r.Totals.Expired++
	case j.Detail == job.Replaced:
		r.Totals.Replaced++
	case j.State == job.Dropped:
		r.Totals.Dropped++
	default:
		r.Totals.Done++
	}
	r.Ended(j)
}

// waitFor asks for a job at least once, and until its mark changes or a time has passed.
// The first answer comes at once, because it may show a distant attempt.
func (r *Run) waitFor(ctx context.Context, id string, mark *byte, until time.Time) error {
	defer r.Progress()
	for held := time.Duration(0); ; held = askInterval {
		asked := time.Now()
		j, err := r.Client.Await(ctx, id, held)
		if httpapi.Refused(err, http.StatusNotFound) {
			*mark = 0
			r.Totals.Unknown++
			return nil
		}
		if err != nil {
			return err
		}
		if r.see(j, mark); *mark != accepted || !time.Now().Before(until) {
			return nil
		}
		if err := sleep.For(ctx, held-time.Since(asked)); err != nil { // a busy producer answers at once
			return err
		}
		r.Progress()
	}
}

// place finds a job in the spool by the hash of its id.
type place struct {
	hash  uint64
	index int
}

// waitByLists clears the marks of jobs that have ended, until few are left. An intake has no lists.
func (r *Run) waitByLists(ctx context.Context, open []byte, before string) error {
	if r.unended() <= askOneByOne {
		return nil
	}
	places := make([]place, 0, r.Spool.Jobs)
	for j, err := range r.Spool.all() {
		if err != nil {
			return err
		}
		places = append(places, place{r.Spool.hash(j.ID), j.index})
	}
	slices.SortFunc(places, func(a, b place) int { return cmp.Compare(a.hash, b.hash) })
	// A job that a list lacks has ended since the previous list began. So the disruptions after a list are
	// compared with those from before the previous list.
	next := before
	if r.Totals.Earlier > 0 {
		before = "" // a job may have been dropped between the runs
	}
	for {
		listed, err := r.list(ctx, places, open)
		if err != nil {
			return err
		}
		now, err := r.Disruptions(ctx)
		if err != nil {
			return err
		}
		if err := r.countUnlisted(ctx, open, listed, now != before); err != nil || r.unended() <= askOneByOne {
			return err
		}
		before, next = next, now
		if err := sleep.For(ctx, listInterval); err != nil {
			return err
		}
	}
}

// list lists all jobs once. It does not select by state, because it would miss a job whose state changes meanwhile.
func (r *Run) list(ctx context.Context, places []place, open []byte) (listed []bool, _ error) {
	listed = make([]bool, len(open))
	for page, err := range r.Client.Pages(ctx, job.Filter{Limit: job.MaxLimit}) {
		if err != nil {
			return nil, err
		}
		for _, j := range page.Jobs {
			at, ours := slices.BinarySearchFunc(places, r.Spool.hash(j.ID), func(p place, hash uint64) int { return cmp.Compare(p.hash, hash) })
			if !ours {
				continue
			}
			i := places[at].index
			if listed[i] = true; open[i] == accepted {
				r.see(j, &open[i])
			}
		}
	}
	return listed, nil
}

// countUnlisted counts the open jobs that a list lacks. They are done, unless there was a disruption.
// Then it asks for each.
func (r *Run) countUnlisted(ctx context.Context, open []byte, listed []bool, disrupted bool) error {
	defer r.Progress()
	if !disrupted {
		for i := range open {
			if open[i] == accepted && !listed[i] {
				open[i] = 0
				r.Totals.Done++
			}
		}
		return nil
	}
	for j, err := range r.Spool.all() {
		if err != nil {
			return err
		}
		if open[j.index] != accepted || listed[j.index] {
			continue
		}
		if err := r.waitFor(ctx, j.ID, &open[j.index], time.Time{}); err != nil {
			return err
		}
	}
	return nil
}

package page

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// action has the words for a change of jobs in one state.
type action struct {
	Verb, Done, Effect string
	// Final actions cannot be undone.
	Final bool
}

// Action describes the change of the query.
func (q *query) Action() action {
	switch {
	case q.Change == httpapi.Redrive && q.State == job.Delayed:
		return action{"Run", "will run now", "The wait ends now. Attempts that are used stay used.", false}
	case q.Change == httpapi.Redrive && q.State == job.Scheduled:
		return action{"Run", "will run now", "The job runs now, and not at its run-at time.", false}
	case q.Change == httpapi.Redrive:
		return action{"Redrive", "redriven", "A redriven job waits for a worker again, with all its attempts.", false}
	case q.State == job.Dead:
		return action{"Drop", "dropped", "A dropped job is deleted with its body. This cannot be undone.", true}
	default:
		return action{"Cancel", "canceled", "A canceled job is deleted with its body, and its handler is told to stop. This cannot be undone.", true}
	}
}

// Named returns a number of jobs in the state of the query, as in "2,000 dead jobs".
func (q *query) Named(n int) string { return counted(n, strings.TrimSpace(string(q.State)+" job")) }

// confirm counts the jobs of a change.
func confirm(ctx context.Context, p *reading, q *query) (any, error) {
	if q.ID == "" {
		return countReasons(ctx, p, q)
	}
	r := reasons{query: q}
	j, err := p.Get(ctx, q.ID)
	// A job that waits can start at any moment, and Cancel means the same then.
	if err == nil && (j.State == q.State || q.Change == httpapi.Cancel && !q.Failed() && !j.State.Finished()) {
		r.Total, q.State = 1, j.State
	}
	return r, ifUnknown(err)
}

// change makes a confirmed change, and sends the browser to its outcome.
func (s *server) change(w http.ResponseWriter, r *http.Request) {
	q, err := parse(r.URL.RawQuery)
	if err == nil {
		err = q.suits("confirm")
	}
	if err == nil && (q.Count == 0 || q.ID == "" && q.Until.IsZero()) {
		err = errors.New("the address has no count or no until; wanted the number of jobs and the time of a confirmation")
	}
	if err != nil {
		s.refuse(w, http.StatusBadRequest, q, err)
		return
	}
	changed, err := s.apply(q)
	if err != nil {
		s.refuse(w, http.StatusConflict, q, err)
		return
	}
	outcome := q.Link("job", "change", q.Change, "count", changed, "done", 1)
	if q.ID == "" {
		outcome = q.Link("jobs", "change", q.Change, "count", changed, "done", 1, "pattern", "", "skipped", q.Skipped)
	}
	seeOther(w, outcome)
}

// seeOther redirects to a relative address. http.Redirect would make it absolute, without the secret.
func seeOther(w http.ResponseWriter, address string) {
	w.Header().Set("Location", address)
	w.WriteHeader(http.StatusSeeOther)
}

// apply changes only jobs that the confirmation has counted, so a repeated request does the rest. Until
// leaves out the jobs that have failed since. Count bounds those without a failure, such as snoozed
// ones. It goes on when the browser leaves.
func (s *server) apply(q *query) (changed int, err error) {
	p, err := s.watches.producer(s.ctx, q.Producer)
	if err == nil {
		err = p.err
	}
	if err != nil {
		return 0, fmt.Errorf("no job was changed: %w", err)
	}
	switch {
	case q.ID == "":
		f := q.Filter
		f.Limit = q.Count
		if changed, err = p.ChangeAll(s.ctx, q.Change, f, func(int) {}); err == nil && changed < q.Count {
			q.Skipped, _ = p.Skipped(s.ctx, q.Change, f) // the change is made, and the list shows what is left
		}
	case q.Change == httpapi.Cancel && q.State == job.Dead: // not if it has been redriven since
		_, err = p.Change(s.ctx, httpapi.Drop, q.ID)
	default:
		_, err = p.Change(s.ctx, q.Change, q.ID)
	}
	refusal, refused := errors.AsType[*httpapi.Refusal](err)
	_, final := errors.AsType[httpapi.Final](err)
	switch {
	case err == nil && q.ID != "":
		return 1, nil
	case err == nil, changed == 0 && (final || refused && !refusal.Temporary()):
		return changed, ifUnknown(err)
	case q.ID != "":
		return 0, fmt.Errorf("the job may have been changed or not: %w", err)
	}
	return changed, fmt.Errorf("the change was interrupted after %s, and may have reached more: %w", counted(changed, "job"), err)
}

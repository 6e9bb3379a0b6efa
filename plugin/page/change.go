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
	case q.Change == httpapi.Erase:
		return action{Done: "erased"}
	case q.Change == httpapi.Redrive && q.State == job.Delayed:
		return action{"Run", "will run now", "The wait ends now. Attempts that are used stay used.", false}
	case q.Change == httpapi.Redrive && q.State == job.Scheduled:
		return action{"Run", "will run now", "The job runs now, and not at its run-at time.", false}
	case q.Change == httpapi.Redrive:
		return action{"Redrive", "redriven", "A redriven job waits for a worker again, with all its attempts.", false}
	case q.State == job.Dead:
		return action{"Drop", "dropped", "A dropped job never runs again. This cannot be undone.", true}
	case q.ID == "" && !q.Failed():
		return action{"Cancel", "canceled", "Canceled jobs never start again, and running ones are told to stop. Jobs that arrive from now on stay. This cannot be undone.", true}
	default:
		return action{"Cancel", "canceled", "A canceled job never starts again, and its handler is told to stop. This cannot be undone.", true}
	}
}

// Named returns a number of jobs in the state of the query, as in "2,000 dead jobs".
func (q *query) Named(n int) string { return counted(n, strings.TrimSpace(string(q.State)+" job")) }

// change makes a confirmed change, and sends the browser to its outcome.
func (s *server) change(w http.ResponseWriter, r *http.Request) {
	q, err := parse(r.URL.RawQuery)
	if err == nil {
		err = q.suits("confirm")
	}
	if err == nil && (q.Count == 0 || q.ID == "" && (q.Failed() && q.Until.IsZero() || !q.Failed() && q.First == "")) {
		err = errors.New("the address has no count or no bound; wanted the number of jobs of a confirmation, with until or first")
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

// beginChange returns the Producer and the query of a form. If either is amiss, it writes the refusal and returns false.
func (s *server) beginChange(w http.ResponseWriter, r *http.Request, document string) (_ *reading, _ *query, ok bool) {
	q, err := parse(r.URL.RawQuery)
	if err == nil {
		err = q.suits(document)
	}
	if err != nil {
		s.refuse(w, http.StatusBadRequest, q, err)
		return nil, nil, false
	}
	p, err := s.watches.producer(s.ctx, q.Producer)
	if err == nil {
		err = p.err
	}
	if err != nil {
		s.refuse(w, http.StatusConflict, q, fmt.Errorf("nothing was changed: %w", err))
	}
	return p, q, err == nil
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
	case q.ID == "" && !q.Failed():
		if q.WithJoins {
			changed, err = cancelJoins(s.ctx, p, q.Tag)
		}
		if err == nil {
			var members int
			members, err = cancelUnfinished(s.ctx, p, q)
			changed += members
		}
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

// cancelUnfinished cancels the first job of a confirmation, and those of the list that continues after it.
func cancelUnfinished(ctx context.Context, p *reading, q *query) (changed int, err error) {
	first, err := p.Get(ctx, q.First)
	if err == nil && !first.State.Finished() && !first.Canceling && q.Matches(&first) {
		if _, err = p.Change(ctx, httpapi.Cancel, q.First); err == nil {
			changed = 1
		}
	}
	if ended := httpapi.Refused(err, http.StatusNotFound) || httpapi.Refused(err, http.StatusConflict); err != nil && !ended {
		return 0, err
	}
	rest := q.Filter
	if rest.Limit = q.Count - 1; rest.Limit == 0 || rest.After == "" {
		return changed, nil
	}
	others, err := p.ChangeAll(ctx, httpapi.Cancel, rest, func(int) {})
	return changed + others, err
}

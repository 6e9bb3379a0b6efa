package page

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
)

// query is the part of an address that says what to show or to change. Names and ids are never in the
// path, where a browser would resolve the id "..".
type query struct {
	Producer string
	job.Filter
	ID     string
	Change httpapi.Change
	// Entry names a periodic entry. Failing selects the entries that no longer succeed.
	Entry   string
	Failing bool
	// Pool is the one to pause or resume. Overview is set if the browser returns there afterwards.
	Pool     string
	Overview bool
	// WithJoins is set if the cancellation of a tag's jobs includes its joins.
	WithJoins bool
	// Count is the number of jobs that a change may reach. After a change, Done is set, and Count is the number that it has reached.
	Count int
	Done  bool
	// First is the oldest job that a confirmation has counted, if it is not of dead or delayed jobs. The others follow After.
	First string
	// Skipped counts the dead jobs that a redrive has left out for their deadline.
	Skipped int
	// FromText and ToText are From and To as the user has typed them, so that a duration stays one.
	FromText, ToText string
	span             pastSpan
}

// parse returns a query also with an error.
func parse(raw string) (*query, error) {
	q := new(query)
	values, err := url.ParseQuery(raw)
	if err != nil {
		return q, fmt.Errorf("the address is damaged: %w", err)
	}
	for name, all := range values {
		if len(all) > 1 {
			return q, fmt.Errorf("the address has %.64q more than once", name)
		}
		if err := q.set(name, all[0]); err != nil {
			return q, err
		}
	}
	if q.Reason+q.Pattern != "" {
		q.State = cmp.Or(q.State, job.Dead) // as the producer does
	}
	return q, q.Validate()
}

// set refuses an unknown name, because ignoring it would select more jobs.
func (q *query) set(name, value string) (err error) {
	switch name {
	case "producer":
		q.Producer = value
	case "id":
		q.ID = value
	case "state":
		q.State = job.State(value)
	case "prefix":
		if strings.TrimSpace(value) != "" { // spaces are a part of an id
			q.Prefix = value
		}
	case "first":
		q.First = value
	case "group":
		q.Group = strings.TrimSpace(value)
	case "tag":
		q.Tag = strings.TrimSpace(value)
	case "entry":
		q.Entry = value
	case "failing":
		q.Failing = true
	case "kind":
		q.Kind = strings.TrimSpace(value)
	case "pool":
		q.Pool = value
	case "overview":
		q.Overview = true
	case "joins":
		q.WithJoins = true
	case "lane":
		q.Lane = strings.TrimSpace(value)
	case "reason":
		q.Reason = strings.TrimSpace(value)
	case "pattern":
		q.Pattern = value
	case "after":
		q.After = value
	case "until":
		if q.Until, err = time.Parse(time.RFC3339, value); err != nil {
			return fmt.Errorf("until is %.64q; wanted a time", value)
		}
	case "from":
		q.FromText = strings.TrimSpace(value)
		q.From, err = display.ParsePast(name, value, time.Now())
		return err
	case "to":
		q.ToText = strings.TrimSpace(value)
		q.To, err = display.ParsePast(name, value, time.Now())
		return err
	case "span":
		at := slices.IndexFunc(pastSpans, func(s pastSpan) bool { return s.Name == value })
		if at < 0 {
			return fmt.Errorf("the span is %.64q; wanted 1h, 6h, 24h or 7d", value)
		}
		q.span = pastSpans[at]
	case "done":
		q.Done = true
	case "change":
		if q.Change = httpapi.Change(value); q.Change != httpapi.Redrive && q.Change != httpapi.Cancel && q.Change != httpapi.Erase {
			return fmt.Errorf("the change is %.64q; wanted redrive or cancel", value)
		}
	case "count":
		if q.Count, err = strconv.Atoi(value); err != nil || q.Count < 0 {
			return fmt.Errorf("the count is %.64q; wanted a number of jobs", value)
		}
	case "skipped":
		if q.Skipped, err = strconv.Atoi(value); err != nil || q.Skipped < 0 {
			return fmt.Errorf("skipped is %.64q; wanted a number of jobs", value)
		}
	default:
		return fmt.Errorf("the address has the unknown parameter %.64q; wanted producer, state, prefix, group, tag, kind, lane, from, to, reason, pattern or id", name)
	}
	return nil
}

// suits checks that the query has what a document needs.
func (q *query) suits(document string) error {
	switch {
	case document == "overview":
	case q.Producer == "":
		return errors.New("the address names no Producer")
	case document == "erase" && q.ID == "" && !q.Erasable():
		return errors.New("the address names no jobs to erase; wanted an id, or a search that is not by errors")
	case (document == "job" || document == "copy") && q.ID == "":
		return errors.New("the address names no job")
	case document == "run" && !job.ValidPeriodicName(q.Entry):
		return errors.New("the address names no periodic entry")
	case document == "confirm" && q.State.Finished():
		return fmt.Errorf("a %s job cannot be changed", q.State)
	case document == "confirm" && (q.Timed() || q.State == job.All):
		return errors.New("jobs cannot be changed by their times, or in all states")
	case document == "confirm" && (q.Change == "" || q.Change == httpapi.Erase || q.ID == "" && !q.Failed() && (q.Change != httpapi.Cancel || !q.Searches())):
		return errors.New("the address names no change; wanted redrive or cancel with an id or the state dead or delayed, or cancel with a search")
	}
	return nil
}

// Failed reports whether the selected jobs have reasons.
func (q *query) Failed() bool { return q.State == job.Dead || q.State == job.Delayed }

// Searches reports whether a text or a time narrows the selection.
func (q *query) Searches() bool {
	return q.Prefix+q.Group+q.Tag+q.Kind+q.Lane+q.Reason+q.Pattern != "" || q.Timed()
}

// Erasable reports whether the jobs of a search can be counted for an erasure.
func (q *query) Erasable() bool { return q.Searches() && q.Reason+q.Pattern == "" }

// SearchesAll reports whether the query searches the jobs of all states, including finished ones.
func (q *query) SearchesAll() bool { return q.State == job.All || q.State == "" && q.Searches() }

// Link returns the address of a document or a part for the same jobs. Names and values in pairs change the query.
func (q *query) Link(path string, pairs ...any) string {
	same := []any{
		"producer", q.Producer, "state", q.State, "prefix", q.Prefix, "group", q.Group, "tag", q.Tag, "kind", q.Kind, "lane", q.Lane,
		"reason", q.Reason, "pattern", q.Pattern, "id", q.ID, "from", q.FromText, "to", q.ToText,
	}
	return link(path, append(same, pairs...)...)
}

// Tab returns the address of the list of another state. It keeps the parts of the search that apply to every state.
func (q *query) Tab(state job.State) string {
	return q.Link("jobs", "state", state, "reason", "", "pattern", "", "id", "")
}

// link returns a relative address. The last value of a name counts, and an empty one removes the name.
func link(path string, pairs ...any) string {
	values := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		name, value := fmt.Sprint(pairs[i]), fmt.Sprint(pairs[i+1])
		if values.Del(name); value != "" {
			values.Set(name, value)
		}
	}
	return strings.TrimSuffix(path+"?"+values.Encode(), "?")
}

package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// jobPath escapes dots too, because proxies resolve the segments . and .. of a path.
func jobPath(id string) string {
	return "/v1/jobs/" + strings.ReplaceAll(url.PathEscape(id), ".", "%2E")
}

// Get returns a job. An unknown id is a Refusal with the status 404.
func (c *Client) Get(ctx context.Context, id string) (job.Info, error) { return c.Await(ctx, id, 0) }

// Await is like Get, but the producer first waits up to the given time for the job's end. An older
// producer answers at once. The time must be well below a minute, which bounds a request.
func (c *Client) Await(ctx context.Context, id string, wait time.Duration) (job.Info, error) {
	answer, err := c.get(ctx, jobPath(id), wait)
	if err != nil {
		return job.Info{}, err
	}
	return answer.job(id)
}

// get repeats a request until it has a whole answer with a status of 2xx. The producer first waits up to
// the given time for the job's end, unless too many other requests are waiting. A repeated request does not
// wait, because the failure may be a gateway's shorter time-out.
func (c *Client) get(ctx context.Context, path string, wait time.Duration) (answer *Answer, err error) {
	waiting := path
	if wait > 0 {
		waiting += "?wait=" + url.QueryEscape(wait.String())
	}
	err = c.retry(ctx, wait, func() error {
		answer, err = c.Send(ctx, http.MethodGet, waiting, nil)
		if waiting != path && err == nil && Refused(answer.Err(), http.StatusTooManyRequests) {
			answer, err = c.Send(ctx, http.MethodGet, path, nil)
		}
		if waiting = path; err != nil {
			return err
		}
		return answer.Err()
	})
	return answer, err
}

// Body returns the payload of an unfinished job, or of a finished one while it is kept.
func (c *Client) Body(ctx context.Context, id string) ([]byte, error) {
	answer, err := c.get(ctx, jobPath(id)+"/body", 0)
	if err != nil {
		return nil, err
	}
	return answer.Body, nil
}

// ErrHeaderHidden is the error of JobHeader for a caller who may not read bodies.
var ErrHeaderHidden = errors.New("a job's headers are shown only with its body, which needs the admin port or the role Operate")

// JobHeader returns the headers of a job, with names in lower case, or nil if the producer does not have them or is too
// old to return them. It makes one request for the body, without downloading that.
func (c *Client) JobHeader(ctx context.Context, id string) (map[string]string, error) {
	answer, err := c.Send(ctx, http.MethodHead, jobPath(id)+"/body", nil)
	switch {
	case err != nil:
		return nil, fmt.Errorf("the job's headers cannot be read: %w", err)
	case answer.Status == http.StatusForbidden:
		return nil, ErrHeaderHidden
	case answer.Status == http.StatusGone, answer.Status == http.StatusNotFound, answer.Status == http.StatusMethodNotAllowed:
		return nil, nil
	case answer.Status != http.StatusOK:
		return nil, fmt.Errorf("the job's headers cannot be read: the answer is %d %s", answer.Status, http.StatusText(answer.Status))
	}
	header := map[string]string{}
	for name := range answer.Header {
		if own, ok := strings.CutPrefix(name, "Workpull-Header-"); ok {
			header[strings.ToLower(own)] = answer.Header.Get(name)
		}
	}
	return header, nil
}

// Change is what can be done to a job. It is the last segment of the route.
type Change string

// The changes of a job.
const (
	Redrive Change = "redrive"
	Cancel  Change = "cancel"
	// Drop deletes one dead job, and refuses other states.
	Drop Change = "drop"
	// Erase is only for one job. EraseAll is for a selection.
	Erase Change = "erase"
)

// Change changes one job, and returns its state afterwards.
func (c *Client) Change(ctx context.Context, change Change, id string) (job.Info, error) {
	return c.post(ctx, id, string(change), nil)
}

// Reschedule gives a scheduled job another run-at time, and returns the job.
func (c *Client) Reschedule(ctx context.Context, id string, runAt time.Time) (job.Info, error) {
	return c.post(ctx, id, "reschedule", OptionHeader(job.Options{RunAt: runAt}))
}

func (c *Client) post(ctx context.Context, id, route string, header http.Header) (j job.Info, err error) {
	err = c.Retry(ctx, func() error {
		answer, err := c.send(ctx, http.MethodPost, jobPath(id)+"/"+route, header, nil)
		if err == nil {
			j, err = answer.job(id)
		}
		return err
	})
	return j, err
}

func query(f job.Filter) string {
	values := url.Values{}
	for name, value := range map[string]string{
		"state": string(f.State), "prefix": f.Prefix, "group": f.Group, "kind": f.Kind, "lane": f.Lane,
		"tag": f.Tag, "reason": f.Reason, "pattern": f.Pattern, "after": f.After,
	} {
		if value != "" {
			values.Set(name, value)
		}
	}
	for name, at := range map[string]time.Time{"until": f.Until, "from": f.From, "to": f.To} {
		if !at.IsZero() {
			values.Set(name, at.UTC().Format(time.RFC3339Nano))
		}
	}
	if f.Limit > 0 {
		values.Set("limit", strconv.Itoa(f.Limit))
	}
	return "?" + values.Encode()
}

// List returns one page of a list.
func (c *Client) List(ctx context.Context, f job.Filter) (page job.Page, err error) {
	err = c.Call(ctx, http.MethodGet, "/v1/jobs"+query(f), &page)
	return page, err
}

// Count counts all selected jobs by state.
func (c *Client) Count(ctx context.Context, f job.Filter) (sum job.Counts, _ error) {
	for {
		var part job.Counts
		if err := c.read(ctx, "/v1/count"+query(f), "waiting", &part); err != nil {
			return job.Counts{}, err
		}
		sum.Add(part)
		if f.After = part.Next; f.After == "" {
			return sum, nil
		}
	}
}

// Stats sums up the selected finished jobs.
func (c *Client) Stats(ctx context.Context, f job.Filter, by job.Grouping) (stats job.Stats, err error) {
	path := "/v1/stats" + query(f) + "&step=" + url.QueryEscape(by.Step.String())
	if len(by.By) > 0 {
		path += "&by=" + url.QueryEscape(strings.Join(by.By, ","))
	}
	err = c.read(ctx, path, "rows", &stats)
	return stats, err
}

// Status returns the producer's status, once that has counts.
func (c *Client) Status(ctx context.Context) (status job.Status, err error) {
	err = c.read(ctx, "/v1/status", "accepting", &status)
	return status, err
}

func (c *Client) read(ctx context.Context, path, field string, into any) error {
	return c.exchange(ctx, http.MethodGet, path, nil, field, into)
}

// exchange repeats a request until it has an answer to decode, which must have the field. A body is JSON.
func (c *Client) exchange(ctx context.Context, method, path string, body []byte, field string, into any) error {
	var header http.Header
	if body != nil {
		header = http.Header{"Content-Type": {"application/json"}}
	}
	return c.Retry(ctx, func() error {
		answer, err := c.send(ctx, method, path, header, body)
		if err != nil {
			return err
		}
		return answer.decodeWith(field, into)
	})
}

// Pages returns the pages of a list, up to the first error.
func (c *Client) Pages(ctx context.Context, f job.Filter) iter.Seq2[job.Page, error] {
	return func(yield func(job.Page, error) bool) {
		for {
			page, err := c.List(ctx, f)
			if f.After = page.Next; !yield(page, err) || err != nil || f.After == "" {
				return
			}
		}
	}
}

// Outcomes yields the jobs of a tag with their results, up to the first error. A running join gets those of its own sets.
func (c *Client) Outcomes(ctx context.Context, tag string) iter.Seq2[job.Outcome, error] {
	return c.JoinOutcomes(ctx, tag, runningJoin(ctx, tag))
}

// JoinOutcomes is Outcomes for the join with an id. An empty id names none.
func (c *Client) JoinOutcomes(ctx context.Context, tag, join string) iter.Seq2[job.Outcome, error] {
	named := *c
	named.Header = withWorkerJob(c.Header, escapeJob(join))
	return items(func(after string) ([]job.Outcome, string, error) {
		var page job.Outcomes
		err := named.read(ctx, "/v1/outcomes"+query(job.Filter{Tag: tag, After: after}), "outcomes", &page)
		return page.Outcomes, page.Next, err
	})
}

// Jobs yields the selected jobs, up to the first error. f.Limit is the size of a page.
func (c *Client) Jobs(ctx context.Context, f job.Filter) iter.Seq2[job.Info, error] {
	return items(func(after string) ([]job.Info, string, error) {
		var page job.Page
		part := f
		part.After = cmp.Or(after, f.After)
		err := c.read(ctx, "/v1/jobs"+query(part), "jobs", &page)
		return page.Jobs, page.Next, err
	})
}

// items yields the items of pages, and fetches each page when the loop gets to it.
func items[T any](fetch func(after string) (page []T, next string, err error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for after, more := "", true; more; more = after != "" {
			page, next, err := fetch(after)
			if err != nil {
				yield(*new(T), err)
				return
			}
			for i := range page {
				if !yield(page[i], nil) {
					return
				}
			}
			after = next
		}
	}
}

// maxPatterns bounds the memory of Reasons. The jobs of further patterns count as Others.
const maxPatterns = 10_000

// Reasons counts all selected jobs by reason, and returns the most frequent reasons. Progress gets
// the number of jobs so far.
func (c *Client) Reasons(ctx context.Context, f job.Filter, most int, progress func(int)) (job.Reasons, error) {
	var all job.Reasons
	byPattern, counted := map[string]job.Reason{}, 0
	for f.Limit = job.MaxLimit; ; progress(counted) {
		var part job.Reasons
		if err := c.Call(ctx, http.MethodGet, "/v1/reasons"+query(f), &part); err != nil {
			return job.Reasons{}, err
		}
		counted, all.PastDeadline, all.Began = counted+part.Total(), all.PastDeadline+part.PastDeadline, cmp.Or(all.Began, part.Began)
		for _, r := range part.Reasons {
			before, known := byPattern[r.Pattern]
			count, late := before.Count+r.Count, before.PastDeadline+r.PastDeadline
			if before.Last.After(r.Last) {
				r = before
			}
			if r.Count, r.PastDeadline = count, late; known || len(byPattern) < maxPatterns {
				byPattern[r.Pattern] = r
			}
		}
		if f.After = part.Next; f.After == "" {
			break
		}
	}
	all.Reasons = slices.SortedFunc(maps.Values(byPattern), func(a, b job.Reason) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Pattern, b.Pattern))
	})
	all.Reasons = all.Reasons[:min(most, len(all.Reasons))]
	all.Others = counted - all.Total()
	return all, nil
}

// PastDeadline reports whether a job's deadline has passed, by this machine's clock.
func PastDeadline(j *job.Info) bool { return !j.Expires().IsZero() && time.Until(j.Expires()) <= 0 }

// Skipped counts the dead jobs that ChangeAll has not redriven, because their deadline has passed.
func (c *Client) Skipped(ctx context.Context, change Change, f job.Filter) (skipped int, _ error) {
	if change != Redrive || f.State != job.Dead {
		return 0, nil
	}
	f.Limit = job.MaxLimit
	for page, err := range c.Pages(ctx, f) {
		if err != nil {
			return 0, fmt.Errorf("count the dead jobs that are past their deadline: %w", err)
		}
		for i := range page.Jobs {
			if PastDeadline(&page.Jobs[i]) {
				skipped++
			}
		}
	}
	return skipped, nil
}

// ChangeAll changes the selected jobs, and only the oldest f.Limit if that is set. It returns how many
// are certainly changed, also with an error. Progress gets that number after each request.
func (c *Client) ChangeAll(ctx context.Context, change Change, f job.Filter, progress func(int)) (changed int, err error) {
	most := f.Limit
	for more := true; more && err == nil; more = f.After != "" {
		err = c.Retry(ctx, func() error {
			if most > 0 {
				if f.Limit = min(most-changed, job.MaxLimit); f.Limit == 0 {
					f.After = ""
					return nil
				}
			}
			answer, err := c.Send(ctx, http.MethodPost, "/v1/"+string(change)+query(f), nil)
			if err != nil {
				return err
			}
			var part job.Changes
			_ = json.Unmarshal(answer.Body, &part) // a 503 counts the changes that are certain
			if err = answer.decodeWith("changed", &part); err == nil {
				f.After = part.Next
			}
			changed += part.Changed
			progress(changed)
			return err
		})
	}
	return changed, err
}

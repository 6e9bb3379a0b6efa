package intake

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// parseFilter reads the query parameters that select jobs. It refuses everything that it does not understand, because
// an ignored parameter would select more jobs than the client meant. The route's own parameters go into more.
func parseFilter(r *http.Request, more map[string]*string) (job.Filter, *reply) {
	var f job.Filter
	if r.ContentLength != 0 {
		return f, badInput("the request has a body", "the selection in the query, as in ?state=dead&reason=smtp; with curl, use -G")
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return f, badInput(fmt.Sprintf("the query is malformed: %v", err), "percent-encoded values, with %25 for % and %3B for ;")
	}
	var limit, until, from, to string
	fields := map[string]*string{
		"state": (*string)(&f.State), "prefix": &f.Prefix, "group": &f.Group, "tag": &f.Tag, "kind": &f.Kind, "lane": &f.Lane, "reason": &f.Reason, "pattern": &f.Pattern,
		"until": &until, "limit": &limit, "after": &f.After, "from": &from, "to": &to,
	}
	maps.Copy(fields, more)
	for _, name := range slices.Sorted(maps.Keys(query)) {
		switch values := query[name]; {
		case fields[name] == nil:
			return f, badInput(fmt.Sprintf("the query parameter %.64q is unknown", name), strings.Join(append(slices.Sorted(maps.Keys(more)), "state"), ", ")+", prefix, group, tag, kind, lane, from, to, reason, pattern, until, limit or after, with %26 for an & in a value")
		case len(values) > 1:
			return f, badInput(fmt.Sprintf("the query parameter %s appears %d times", name, len(values)), "each parameter once")
		case strings.TrimSpace(values[0]) == "" && name != "after": // probably a variable that is not set
			return f, badInput(fmt.Sprintf("the query parameter %s is empty", name), "a value, or no such parameter")
		case !utf8.ValidString(values[0]):
			return f, badInput(fmt.Sprintf("the query parameter %s is not UTF-8", name), "percent-encoded UTF-8")
		}
		*fields[name] = query.Get(name)
	}
	f.Kind = joboption.Kind(f.Kind)
	if f.Tag != "" {
		tagged, ok := joboption.Tag().Parse(job.Options{}, f.Tag, time.Time{})
		if f.Tag = tagged.Tag; !ok {
			return f, badInput(fmt.Sprintf("the tag is %.64q", f.Tag), joboption.Tag().Wanted)
		}
	}
	if f.Reason != "" || f.Pattern != "" {
		// The default state is that of /v1/reasons, so that a pattern selects the jobs that were counted there.
		f.State = cmp.Or(f.State, job.Dead)
	}
	if until != "" {
		if f.Until, err = time.Parse(time.RFC3339, until); err != nil || f.Until.IsZero() {
			return f, badInput(fmt.Sprintf("until is %.64q", until), "a time such as 2026-01-31T09:00:00Z, with %2B for a +")
		}
	}
	now := time.Now()
	if refused := cmp.Or(parsePast("from", from, now, &f.From), parsePast("to", to, now, &f.To)); refused != nil {
		return f, refused
	}
	if limit != "" {
		if f.Limit, err = strconv.Atoi(limit); err != nil || f.Limit < 1 {
			return f, badInput(fmt.Sprintf("the limit is %.64q", limit), fmt.Sprintf("1 to %d", job.MaxLimit))
		}
	}
	return f, nil
}

func parsePast(name, text string, now time.Time, into *time.Time) *reply {
	at, ok := joboption.ParsePast(text, now)
	if !ok && text != "" {
		return badInput(fmt.Sprintf("%s is %.64q", name, text), joboption.WantedPast+", with %2B for a +")
	}
	*into = at
	return nil
}

// warnIfNoMatch returns a warning if a request selects by prefix, group, tag, kind, lane, reason or pattern, and no job matches.
func warnIfNoMatch(r *http.Request, jobs int, next string) (more Remarks) {
	if q := r.URL.Query(); jobs == 0 && next == "" && q.Get("after") == "" && (q.Has("prefix") || q.Has("group") || q.Has("tag") || q.Has("kind") || q.Has("lane") || q.Has("reason") || q.Has("pattern")) {
		more.Warnings.add("no job matches; upper and lower case differ, * is no wildcard, a pattern must be a whole entry of /v1/reasons, and delayed jobs may need state=delayed")
	}
	return more
}

// A filterRule adapts a selection to a route, or refuses it.
type filterRule func(*job.Filter) *reply

// requireFailed is the rule of a route that takes only dead or delayed jobs. The default state is dead.
func requireFailed(f *job.Filter) *reply {
	if f.State = cmp.Or(f.State, job.Dead); f.State != job.Dead && f.State != job.Delayed {
		return badInput(fmt.Sprintf("the state is %.64q", f.State), "dead or delayed")
	}
	return nil
}

// requireRedrivable is like requireFailed, but also allows scheduled jobs.
func requireRedrivable(f *job.Filter) *reply {
	if f.State == job.Scheduled || requireFailed(f) == nil {
		return nil
	}
	return badInput(fmt.Sprintf("the state is %.64q", f.State), "dead, delayed or scheduled")
}

// requireSelection is the rule of a route that changes jobs. It refuses an empty selection, so that no request changes
// all jobs by accident.
func requireSelection(f *job.Filter) *reply {
	if f.AllStates() || f.Timed() {
		return badInput("jobs cannot be changed by from, to or the state all", "a selection by state, prefix, group, tag, kind, lane, reason, pattern or until")
	}
	if f.State == "" && f.Prefix == "" && f.Group == "" && f.Tag == "" && f.Kind == "" && f.Lane == "" {
		return badInput("the request selects no jobs", "at least one of state, prefix, group, tag, kind, lane, reason and pattern; ?state=dead selects all dead jobs")
	}
	if f.State.Finished() {
		return badInput(fmt.Sprintf("a %s job cannot be changed", f.State), "scheduled, waiting, running, delayed or dead")
	}
	f.Limit = cmp.Or(f.Limit, job.MaxLimit)
	return nil
}

// querySelection runs a query with the request's selection. If that fails, it writes the refusal and returns false.
func querySelection[T any](v jobViews, w http.ResponseWriter, r *http.Request, query func(context.Context, job.Filter) (T, error), rules ...filterRule) (result T, ok bool) {
	filter, refused := parseFilter(r, nil)
	for _, rule := range rules {
		refused = cmp.Or(refused, rule(&filter))
	}
	if refused == nil {
		var err error
		result, err = query(r.Context(), filter)
		refused = v.refusalOf(err)
	}
	if refused != nil {
		refused.write(w)
	}
	return result, refused == nil
}

package producer

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/workpull/operator/job"
)

// parseFilter reads a selection. It refuses everything that it does not understand, because an
// ignored parameter would select more jobs.
func parseFilter(r *http.Request) (job.Filter, *reply) {
	var f job.Filter
	if r.ContentLength != 0 {
		return f, badInput("the request has a body", "the selection in the query, as in ?state=dead&reason=smtp; with curl, use -G")
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return f, badInput(fmt.Sprintf("the query is malformed: %v", err), "percent-encoded values, with %25 for % and %3B for ;")
	}
	var limit string
	fields := map[string]*string{"state": (*string)(&f.State), "prefix": &f.Prefix, "reason": &f.Reason, "pattern": &f.Pattern, "limit": &limit, "after": &f.After}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		switch values := query[name]; {
		case fields[name] == nil:
			return f, badInput(fmt.Sprintf("the query parameter %.64q is unknown", name), "state, prefix, reason, pattern, limit or after, with %26 for an & in a value")
		case len(values) > 1:
			return f, badInput(fmt.Sprintf("the query parameter %s appears %d times", name, len(values)), "each parameter once")
		case values[0] == "" && name != "after": // probably a variable that is not set
			return f, badInput(fmt.Sprintf("the query parameter %s is empty", name), "a value, or no such parameter")
		case !utf8.ValidString(values[0]):
			return f, badInput(fmt.Sprintf("the query parameter %s is not UTF-8", name), "percent-encoded UTF-8")
		}
		*fields[name] = query.Get(name)
	}
	if limit != "" {
		if f.Limit, err = strconv.Atoi(limit); err != nil || f.Limit < 1 {
			return f, badInput(fmt.Sprintf("the limit is %.64q", limit), fmt.Sprintf("1 to %d", job.MaxLimit))
		}
	}
	return f, nil
}

// parseFailed is parseFilter for a route that takes only dead or delayed jobs. Dead is the default.
func parseFailed(r *http.Request, parse func(*http.Request) (job.Filter, *reply)) (job.Filter, *reply) {
	f, refused := parse(r)
	if f.State = cmp.Or(f.State, Dead); refused == nil && f.State != Dead && f.State != Delayed {
		refused = badInput(fmt.Sprintf("the state is %.64q", f.State), "dead or delayed")
	}
	return f, refused
}

// parseChange is parseFilter for a route that changes jobs, and so needs a selection.
func parseChange(r *http.Request) (job.Filter, *reply) {
	f, refused := parseFilter(r)
	if refused == nil && f.State == "" && f.Prefix == "" && f.Reason == "" && f.Pattern == "" {
		refused = badInput("the request selects no jobs", "at least one of state, prefix, reason and pattern; ?state=dead selects all dead jobs")
	}
	f.Limit = cmp.Or(f.Limit, job.MaxLimit)
	return f, refused
}

package producer

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// route is a request that the intake serves.
type route struct {
	method string
	path   []string
	reads  input
	serve  http.HandlerFunc
}

// handler routes requests. It does not use http.ServeMux, which redirects a path such as
// //v1/jobs. Many clients neither follow a redirect nor report it, so the job would be lost.
func (i *intake) handler() http.Handler {
	routes := []route{
		{"POST", []string{"v1", "jobs"}, jobInput, i.submit},
		{"POST", []string{"v1", "batch"}, batchInput, i.submitBatch},
		{"GET", []string{"v1", "jobs", "{id}"}, noInput, i.job},
		{"POST", []string{"v1", "jobs", "{id}", "cancel"}, noInput, i.cancel},
		{"POST", []string{"v1", "jobs", "{id}", "redrive"}, noInput, i.redrive},
		{"POST", []string{"v1", "jobs", "{id}", "drop"}, noInput, i.drop},
		{"GET", []string{"v1", "status"}, noInput, i.status},
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := appendSegments(make([]string, 0, 4), r.URL.EscapedPath())
		at := slices.IndexFunc(routes, func(to route) bool { return to.matches(path) })
		if at < 0 {
			deny(w, http.StatusNotFound, fmt.Sprintf("path %q not found", r.URL.Path),
				"/v1/jobs, /v1/batch, /v1/jobs/{id}, /v1/jobs/{id}/cancel, /v1/jobs/{id}/redrive, /v1/jobs/{id}/drop or /v1/status; percent-encode the id, with %2F for a slash")
			return
		}
		to := routes[at]
		if r.Method != to.method && (r.Method != http.MethodHead || to.method != http.MethodGet) {
			w.Header().Set("Allow", to.method)
			deny(w, http.StatusMethodNotAllowed, "method "+r.Method+" is not allowed", to.method)
			return
		}
		if len(path) > 2 {
			r.SetPathValue("id", path[2])
		}
		if notes := to.reads.ignored(r); len(notes) > 0 {
			w = &warned{w, notes}
		}
		to.serve(w, r)
	})
}

func (to route) matches(path []string) bool {
	return slices.EqualFunc(to.path, path, func(want, got string) bool { return got == want || want == "{id}" && got != "" })
}

// appendSegments appends the decoded segments of a path. It resolves "", "." and "..", except
// below /v1/jobs. There they may be part of an id, and the result would name another job.
func appendSegments(path []string, escaped string) []string {
	for segment := range strings.SplitSeq(escaped, "/") {
		switch belowJobs := len(path) > 1 && path[1] == "jobs"; {
		case belowJobs, segment != "" && segment != "." && segment != "..":
			name, _ := url.PathUnescape(segment) // EscapedPath is valid
			path = append(path, name)
		case segment == ".." && len(path) > 0:
			path = path[:len(path)-1]
		}
	}
	return path
}

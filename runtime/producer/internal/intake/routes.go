package intake

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/workpull/operator/runtime/internal/auth"
)

// route is a method and a path that the producer serves. openapi.yaml describes each route.
type route struct {
	method string
	path   []string
	reads  input
	serve  http.HandlerFunc
	role   auth.Role
	admin  bool // an admin route: it returns job bodies, or lists or changes many jobs
}

func newRoutes(submit *submitHandler, query *queryHandler, results *resultHandler, change *changeHandler, periodic *periodicHandler, status *statusHandler, openAPI http.HandlerFunc) []route {
	return []route{
		{"POST", []string{"v1", "jobs"}, jobInput, submit.single, auth.Submit, false},
		{"POST", []string{"v1", "batch"}, batchInput, submit.batch, auth.Submit, false},
		{"GET", []string{"v1", "jobs", "{id}"}, waitInput, query.job, auth.Read, false},
		{"GET", []string{"v1", "jobs", "{id}", "result"}, waitInput, results.result, auth.Read, false},
		{"POST", []string{"v1", "jobs", "{id}", "cancel"}, noInput, change.checked(change.cancel), auth.Change, false},
		{"POST", []string{"v1", "jobs", "{id}", "redrive"}, noInput, change.checked(change.redrive), auth.Change, false},
		{"POST", []string{"v1", "jobs", "{id}", "reschedule"}, runAtInput, change.checked(change.reschedule), auth.Change, false},
		{"POST", []string{"v1", "jobs", "{id}", "drop"}, noInput, change.checked(change.drop), auth.Change, false},
		{"POST", []string{"v1", "jobs", "{id}", "start"}, startInput, change.checked(change.start), auth.Submit, false},
		{"GET", []string{"v1", "jobs", "{id}", "timeline"}, noInput, query.timeline, auth.Read, false},
		{"GET", []string{"v1", "status"}, noInput, status.status, auth.Read, false},
		{"GET", []string{"v1", "count"}, selectionInput, query.count, auth.Read, false},
		{"GET", []string{"v1", "outcomes"}, selectionInput, results.outcomes, auth.Read, false},
		{"GET", []string{"v1", "joins"}, selectionInput, query.joins, auth.Read, false},
		{"POST", []string{"v1", "lanes", "{name}", "pause"}, noInput, change.checked(change.pauseLane(true)), auth.Operate, false},
		{"POST", []string{"v1", "lanes", "{name}", "resume"}, noInput, change.checked(change.pauseLane(false)), auth.Operate, false},
		{"GET", []string{"v1", "periodic"}, selectionInput, periodic.list, auth.Read, false},
		{"GET", []string{"v1", "periodic", "{name}"}, noInput, periodic.get, auth.Read, false},
		{"PUT", []string{"v1", "periodic", "{name}"}, entryInput, change.checked(periodic.put), auth.Submit, false},
		{"DELETE", []string{"v1", "periodic", "{name}"}, noInput, change.checked(periodic.remove), auth.Submit, false},
		{"POST", []string{"v1", "periodic", "{name}", "run"}, noInput, change.checked(periodic.run), auth.Submit, false},
		{"GET", []string{"v1", "openapi.json"}, noInput, openAPI, auth.AnyRole, false},
		{"GET", []string{"v1", "jobs"}, selectionInput, query.list, auth.Operate, true},
		{"GET", []string{"v1", "stats"}, selectionInput, query.stats, auth.Operate, true},
		{"GET", []string{"v1", "reasons"}, selectionInput, query.reasons, auth.Operate, true},
		{"GET", []string{"v1", "jobs", "{id}", "body"}, noInput, query.body, auth.Operate, true},
		{"GET", []string{"v1", "jobs", "{id}", "logs"}, noInput, query.logs, auth.Operate, true},
		{"GET", []string{"v1", "jobs", "{id}", "copy"}, noInput, query.copy, auth.Operate, true},
		{"POST", []string{"v1", "jobs", "{id}", "erase"}, noInput, change.checked(change.erase), auth.Operate, true},
		{"POST", []string{"v1", "erase"}, selectionInput, change.checked(change.eraseAll), auth.Operate, true},
		{"POST", []string{"v1", "redrive"}, selectionInput, change.checked(change.redriveAll), auth.Operate, true},
		{"POST", []string{"v1", "cancel"}, selectionInput, change.checked(change.cancelAll), auth.Operate, true},
	}
}

// of returns the route with the rights that a request needs. The jobs of a tag are the caller's own, like those whose
// ids it knows. So listing or canceling them takes no more than for one job. Erasing takes no less.
func (to *route) of(r *http.Request) *route {
	if !to.admin || to.reads != selectionInput || to.path[1] == "erase" || r.URL.Query().Get("tag") == "" {
		return to
	}
	tagged := *to
	if tagged.admin, tagged.role = false, auth.Change; to.method == http.MethodGet {
		tagged.role = auth.Read
	}
	return &tagged
}

// router returns the handler that passes each request to its route, if the policy admits the request.
//
// It does not use http.ServeMux, which redirects a path such as //v1/jobs. Many clients neither
// follow a redirect nor report it, so the job would be lost.
func (i *Intake) router(policy Access) http.Handler {
	routes := i.routes
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := AppendSegments(make([]string, 0, 4), r.URL.EscapedPath())
		at := slices.IndexFunc(routes, func(to route) bool {
			return to.matches(path) && (r.Method == to.method || r.Method == http.MethodHead && to.method == http.MethodGet)
		})
		if at < 0 {
			if !answerHealthCheck(i.jobs.Availability, w, r) && policy.admit(w, r, nil) {
				denyRoute(w, r, routes, path, policy.servesAdmin())
			}
			return
		}
		to := routes[at].of(r)
		if !policy.admit(w, r, to) {
			return
		}
		if len(path) > 2 {
			r.SetPathValue("id", path[2])
		}
		notes, refused := to.reads.ignored(r)
		if refused != nil {
			refused.write(w)
			return
		}
		if len(notes) > 0 {
			w = &warningWriter{w, notes}
		}
		to.serve(w, r)
	})
}

// denyRoute answers a request that matches no route with 404 or 405. The answer names the paths or the methods that
// this port serves.
func denyRoute(w http.ResponseWriter, r *http.Request, routes []route, path []string, admin bool) {
	var paths, methods []string
	for _, to := range routes {
		served := admin || !to.admin
		if name := "/" + strings.Join(to.path, "/"); served && !slices.Contains(paths, name) {
			paths = append(paths, name)
		}
		if to.matches(path) && (served || methods == nil) {
			methods = append(methods, to.method)
		}
	}
	if methods == nil {
		last := len(paths) - 1
		refusal(http.StatusNotFound, fmt.Sprintf("path %q not found", r.URL.Path),
			fmt.Sprintf("%s or %s; percent-encode the id, with %%2F for a slash", strings.Join(paths[:last], ", "), paths[last])).write(w)
		return
	}
	w.Header().Set("Allow", strings.Join(methods, ", "))
	refusal(http.StatusMethodNotAllowed, "method "+r.Method+" is not allowed", strings.Join(methods, " or ")).write(w)
}

func (to route) matches(path []string) bool {
	return slices.EqualFunc(to.path, path, func(want, got string) bool { return got == want || want[0] == '{' && got != "" })
}

// AppendSegments appends the decoded segments of a path. It resolves the segments "", "." and "..", except below
// /v1/jobs. There they may be part of an id, and resolving them would name another job.
func AppendSegments(path []string, escaped string) []string {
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

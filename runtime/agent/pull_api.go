package agent

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/workpull/operator/runtime/worker"
)

const (
	nextPath = "/v1/next"
	// maxWait is the longest wait for a job, and the default.
	maxWait = 30 * time.Second
	// maxExtension is the longest time that a heartbeat may ask for.
	maxExtension = 24 * time.Hour
	// tokenSuffixLength is the number of random characters at the end of a token.
	tokenSuffixLength = 10
	// formType is the Content-Type that curl and Python's urllib give to any body that has none.
	formType = "application/x-www-form-urlencoded"
)

var (
	attemptPath = regexp.MustCompile(`(?s)^/v1/attempts/([^/]*)/(confirm|reject|heartbeat|progress|log|checkpoint)$`)
	tokenFormat = regexp.MustCompile(fmt.Sprintf(`^[-0-9]+[A-Z2-7]{%d}$`, tokenSuffixLength))
)

// problem is the body of an error response, as on the intake.
type problem struct {
	status int
	Error  string `json:"error"`
	Wanted string `json:"wanted"`
}

// write sends the problem, unless it is nil.
func (p *problem) write(w http.ResponseWriter) {
	if p != nil {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(p.status)
		_ = json.NewEncoder(w).Encode(p) // it fails only if the client is gone
	}
}

// pullAPI serves the routes of docs/reference/handlers.md. It does not use http.ServeMux, which
// would redirect a path with an empty token, and give a job to a HEAD request.
type pullAPI struct{ *exchange }

func (api pullAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var p *problem
	match := attemptPath.FindStringSubmatch(r.URL.Path)
	switch {
	case r.URL.Path == nextPath && r.Method == http.MethodGet:
		p = api.serveNext(w, r)
	case r.URL.Path == nextPath:
		p = wrongMethod(w, r, http.MethodGet)
	case match != nil && r.Method == http.MethodPost:
		p = api.serveAttempt(w, r, match[1], match[2])
	case match != nil:
		p = wrongMethod(w, r, http.MethodPost)
	default:
		p = &problem{http.StatusNotFound, fmt.Sprintf("there is no path %.200q", r.URL.Path),
			"GET " + nextPath + ", or POST /v1/attempts/{token}/confirm, /reject, /heartbeat, /progress, /log or /checkpoint"}
	}
	p.write(w)
}

func wrongMethod(w http.ResponseWriter, r *http.Request, wanted string) *problem {
	w.Header().Set("Allow", wanted)
	return &problem{http.StatusMethodNotAllowed, fmt.Sprintf("the method is %.20s", r.Method), wanted}
}

func (api pullAPI) serveNext(w http.ResponseWriter, r *http.Request) *problem {
	query, p := queryOf(r, "wait")
	if p != nil {
		return p
	}
	wait := maxWait
	if query.Has("wait") {
		var ok bool
		if wait, ok = parseDuration(query.Get("wait")); !ok || wait > maxWait {
			return &problem{http.StatusBadRequest, fmt.Sprintf("wait is %.40q", query.Get("wait")), "0s to 30s"}
		}
	}
	w.Header().Set("Cache-Control", "no-store")
	a := api.next(r.Context(), wait)
	if a == nil {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	w.Header()["Content-Type"] = nil // or the server would guess one for a job that has none
	maps.Copy(w.Header(), headerOf(a.ctx, a.job, a.delivery))
	w.Header().Set("Content-Length", strconv.Itoa(len(a.job.Body)))
	_, _ = w.Write(a.job.Body) // the handler need not read it, so only its answer or its silence decides
	return nil
}

func (api pullAPI) serveAttempt(w http.ResponseWriter, r *http.Request, token, verb string) *problem {
	if !tokenFormat.MatchString(token) {
		return &problem{http.StatusBadRequest, fmt.Sprintf("the token is %.100q", token), "the value of the job's Workpull-Token header"}
	}
	p, given := api.readAnswer(r, token, verb)
	if p != nil {
		return p
	}
	var accepted bool
	switch verb {
	case "heartbeat":
		accepted = api.heartbeat(token, given.extend)
	case "progress", "log", "checkpoint":
		accepted = api.report(token, given.report)
	default:
		accepted = api.end(token, given)
	}
	if accepted {
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
	return &problem{http.StatusGone, "the attempt is over: it was answered, was canceled, timed out, moves to another worker, or had no heartbeat for a minute",
		"no more work on this job, and a request for the next; before a step of over a minute, heartbeat?extend=1h"}
}

// readAnswer returns the problem of a request on an attempt, or else its answer. It reads the whole body.
func (api pullAPI) readAnswer(r *http.Request, token, verb string) (p *problem, given answer) {
	var parameters []string
	switch verb {
	case "reject":
		parameters = []string{"after", "dead", "broken"}
	case "heartbeat":
		parameters = []string{"extend"}
	case "progress", "log", "checkpoint":
		given.report, p = readReport(r, verb)
		return p, given
	}
	query, p := queryOf(r, parameters...)
	if p != nil {
		return p, answer{}
	}
	if verb == "confirm" {
		result, err := readResult(r.Body, r.Header, api.resultLimit(token), nil)
		if result.ContentType == formType {
			result.ContentType = ""
		}
		return brokenBody(err), answer{result: result}
	}
	start, err := readStart(r.Body, maxRefusalBytes)
	if err != nil {
		return brokenBody(err), answer{}
	}
	if verb != "reject" {
		extend, ok := parseDuration(query.Get("extend"))
		if query.Has("extend") && (!ok || extend > maxExtension) {
			return &problem{http.StatusBadRequest, fmt.Sprintf("extend is %.40q", query.Get("extend")), "a duration of up to 24h, such as 10m"}, answer{}
		}
		return nil, answer{extend: extend}
	}
	p, given.outcome = rejection(query, errors.New(cmp.Or(bothEndsOf(linesOfEnds(start), maxReasonBytes), "the handler rejected the job")))
	return p, given
}

// brokenBody returns the problem for an error in reading a body, or nil without an error.
func brokenBody(err error) *problem {
	if err == nil {
		return nil
	}
	return &problem{http.StatusBadRequest, "the body broke off: " + err.Error(), "the whole body, or none"}
}

func rejection(query url.Values, reason error) (p *problem, outcome error) {
	dead, err := strconv.ParseBool(query.Get("dead"))
	broken, brokenErr := strconv.ParseBool(query.Get("broken"))
	after, isDuration := parseDuration(query.Get("after"))
	switch {
	case query.Has("broken") && brokenErr != nil:
		return &problem{http.StatusBadRequest, fmt.Sprintf("broken is %.40q", query.Get("broken")), "true or false"}, nil
	case broken && (dead || isDuration):
		return &problem{http.StatusBadRequest, "the request has broken=true, and also after or dead=true", "one of them"}, nil
	case query.Has("dead") && err != nil:
		return &problem{http.StatusBadRequest, fmt.Sprintf("dead is %.40q", query.Get("dead")), "true or false"}, nil
	case query.Has("after") && !isDuration:
		return &problem{http.StatusBadRequest, fmt.Sprintf("after is %.40q", query.Get("after")), "a duration such as 90s or 5m"}, nil
	case dead && isDuration:
		return &problem{http.StatusBadRequest, "the request has both after and dead=true", "one of them"}, nil
	case broken:
		return nil, worker.Broken(reason)
	case dead:
		return nil, worker.Dead(reason)
	case isDuration:
		return nil, fmt.Errorf("%s; %w", quoteIfCut(reason.Error(), "after", query.Get("after"), after), worker.Snooze(after))
	}
	return nil, reason
}

// queryOf refuses unknown parameters. A misspelled "after" would otherwise spend the job's attempts.
func queryOf(r *http.Request, known ...string) (url.Values, *problem) {
	wanted := "no parameters"
	if len(known) > 0 {
		wanted = strings.Join(known, " or ") + ", at most once"
	}
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, &problem{http.StatusBadRequest, fmt.Sprintf("the query is invalid: %.100s", err.Error()), wanted}
	}
	for _, name := range slices.Sorted(maps.Keys(query)) {
		switch {
		case !slices.Contains(known, name):
			return nil, &problem{http.StatusBadRequest, fmt.Sprintf("the parameter %.40q is unknown", name), wanted}
		case len(query[name]) > 1:
			return nil, &problem{http.StatusBadRequest, fmt.Sprintf("the parameter %s appears %d times", name, len(query[name])), wanted}
		}
	}
	return query, nil
}

// parseDuration takes a Go duration or a number of seconds, unless it is negative.
func parseDuration(text string) (time.Duration, bool) {
	if d, ok := parseSeconds(text); ok {
		return d, true
	}
	d, err := time.ParseDuration(text)
	return d, err == nil && d >= 0
}

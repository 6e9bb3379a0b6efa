package page

import (
	"bytes"
	"context"
	"html/template"
	"math"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/workpull/operator/controllers/scaling"
	"github.com/workpull/operator/internal/display"
	"github.com/workpull/operator/internal/jobtext"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/site"
)

// idWidth and reasonWidth bound the cells of a list, in characters.
const idWidth, reasonWidth = 44, 160

// templates escape all values. The functions line and lines also replace invisible characters, which
// could hide a difference between two ids, or reverse the text around them.
var templates = template.Must(template.New("").Funcs(template.FuncMap{
	"line":     func(text string) string { return display.Cell(text, math.MaxInt) },
	"lines":    display.Lines,
	"middle":   func(id string) string { return display.Middle(id, idWidth) },
	"brief":    func(reason string) string { return display.Brief(reason, reasonWidth) },
	"reason":   func(stored string) string { return display.Lines(jobtext.Reason(stored)) },
	"limit":    func(limitedBy string) string { return limits[scaling.Limit(limitedBy)] },
	"pattern":  briefPattern,
	"sentence": sentence,
	"number":   number,
	"messages": sourceCount,
	"counted":  counted,
	"since":    display.Since,
	"ago":      display.Ago,
	"moment":   moment,
	"exact":    display.Exact,
	"state":    display.State,
	"percent":  jobtext.Percent,
	"key":      site.ShownKey,
	"link":     link,
	"switch":   switchOf,

	"percentiles": display.Percentiles,
}).ParseFS(files, "templates/*.html"))

// limits names what keeps a pool from growing. For other limits, the sentence of the decision is enough.
var limits = map[scaling.Limit]string{
	scaling.MaxReplicas:      "its maximum",
	scaling.ScheduleMax:      "a schedule",
	scaling.Budget:           "its budget",
	scaling.RateLimit:        "the rate limit",
	scaling.GroupConcurrency: "the group limit",
	scaling.LaneLimit:        "the limits of its lanes",
	scaling.CircuitBreaker:   "the circuit breaker",
	scaling.QueueStalled:     "a stalled queue",
	scaling.StuckPods:        "stuck pods",
	scaling.NoProgress:       "its throughput",
	scaling.ScaleUpPolicy:    "its scale-up policy",
}

// number groups the digits, as in 12,000.
func number(n int) string {
	text := strconv.Itoa(n)
	for i := len(text) - 3; i > 0 && n > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// counted returns a number with its noun, as in "2,000 jobs".
func counted(n int, noun string) string {
	return strings.Replace(display.Counted(n, noun), strconv.Itoa(n), number(n), 1)
}

// plainWord matches a first word that is not the name of a pod, a file or a resource, nor a label as in "mailers: ...".
var plainWord = regexp.MustCompile(`^[a-z]+(,? |$)`)

// sentence gives the text of an error a full stop, and a capital unless it begins with a name.
func sentence(text string) string {
	if text = display.Cell(text, 2000); plainWord.MatchString(text) {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	return strings.TrimSuffix(text, ".") + "."
}

func briefPattern(r job.Reason) string {
	text, _ := display.Pattern(r, reasonWidth)
	return jobtext.Reason(text)
}

// moment returns the time that matters in a job's state, if it is known.
func moment(j job.Info) string {
	switch {
	case j.State == job.Running:
		return display.Optional("running for %s", display.Since(j.Started))
	case j.State.Finished():
		return display.Optional("ended %s", display.Ago(j.Confirmed)) + display.Optional(", %s after its acceptance", display.Took(&j))
	case !j.Due.IsZero():
		return "due " + display.In(j.Due)
	case j.State == job.Dead:
		return display.Optional("failed %s", display.Ago(j.LastFailure()))
	}
	return display.Optional("accepted %s", display.Ago(j.Accepted))
}

// frame is the value of a document.
type frame struct {
	*query
	Site    string
	Problem string
}

// document serves a frame.
func (s *server) document(name string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		q, err := parse(r.URL.RawQuery)
		if err == nil {
			err = q.suits(name)
		}
		if err != nil {
			s.refuse(w, http.StatusBadRequest, q, err)
			return
		}
		render(w, http.StatusOK, name+"-document", frame{query: q, Site: s.site.String()})
	}
}

// refuse serves a document that has only an error.
func (s *server) refuse(w http.ResponseWriter, status int, q *query, err error) {
	render(w, status, "problem-document", frame{query: q, Site: s.site.String(), Problem: err.Error()})
}

// part serves a part of a frame. An error takes the place of the part, so its status is 200 too.
func (s *server) part(name string, load func(context.Context, *query) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		q, err := parse(r.URL.RawQuery)
		var value any
		if err == nil {
			value, err = load(r.Context(), q)
		}
		if err != nil {
			render(w, http.StatusOK, "problem", err.Error())
			return
		}
		render(w, http.StatusOK, name, value)
	}
}

func render(w http.ResponseWriter, status int, name string, value any) {
	var text bytes.Buffer
	if err := templates.ExecuteTemplate(&text, name, value); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = text.WriteTo(w) // the browser is gone, or gets it
}

package intake

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

// queryHandler serves the routes that read jobs.
type queryHandler struct {
	jobs  *jobs.Service
	views jobViews
}

// job answers with one job. With the parameter wait, it first waits for the job's end.
func (h *queryHandler) job(w http.ResponseWriter, r *http.Request) {
	j, refused := h.views.await(w, r, h.jobs.Await)
	if refused != nil {
		refused.write(w)
		return
	}
	h.views.pods.addPodNames(&j)
	h.views.addResultPath(&j)
	answer(w, http.StatusOK, j)
}

// list answers with a page of jobs.
func (h *queryHandler) list(w http.ResponseWriter, r *http.Request) {
	ctx, release := h.jobs.WithTimeout(r.Context())
	defer release()
	if err := h.jobs.Bodies.Begin(ctx); err != nil {
		h.views.refusalOf(err).write(w)
		return
	}
	defer h.jobs.Bodies.End()
	page, ok := querySelection(h.views, w, r, h.jobs.List)
	if !ok {
		return
	}
	for n := range page.Jobs {
		h.views.pods.addPodNames(&page.Jobs[n])
		h.views.addResultPath(&page.Jobs[n])
	}
	answerWith(w, http.StatusOK, page, warnIfNoMatch(r, len(page.Jobs), page.Next))
}

// count answers with the numbers of the selected jobs.
func (h *queryHandler) count(w http.ResponseWriter, r *http.Request) {
	if counts, ok := querySelection(h.views, w, r, h.jobs.Count); ok {
		answer(w, http.StatusOK, counts)
	}
}

// stats answers with the sums of the selected finished jobs.
func (h *queryHandler) stats(w http.ResponseWriter, r *http.Request) {
	var by, step string
	filter, refused := parseFilter(r, map[string]*string{"by": &by, "step": &step})
	grouping := job.Grouping{By: strings.FieldsFunc(by, func(r rune) bool { return r == ',' || r == ' ' })}
	var err error
	if grouping.Step, err = time.ParseDuration(cmp.Or(step, "0")); err != nil {
		refused = cmp.Or(refused, badInput(fmt.Sprintf("the step is %.64q", step), "a duration in s, m or h, such as 5m or 24h"))
	}
	var stats job.Stats
	if refused == nil {
		stats, err = h.jobs.Sum(r.Context(), filter, grouping)
		refused = h.views.refusalOf(err)
	}
	if refused != nil {
		refused.write(w)
		return
	}
	answer(w, http.StatusOK, stats)
}

// reasons answers with the most frequent reasons.
func (h *queryHandler) reasons(w http.ResponseWriter, r *http.Request) {
	if reasons, ok := querySelection(h.views, w, r, h.jobs.Reasons, requireFailed); ok {
		answer(w, http.StatusOK, reasons)
	}
}

// body answers with a job as it was submitted.
func (h *queryHandler) body(w http.ResponseWriter, r *http.Request) {
	ctx, release := h.jobs.WithTimeout(r.Context())
	defer release()
	if err := h.jobs.Bodies.Begin(ctx); err != nil {
		h.views.refusalOf(err).write(w)
		return
	}
	defer h.jobs.Bodies.End()
	payload, err := h.jobs.Payload(ctx, r.PathValue("id"))
	if err != nil {
		h.views.refusalOf(err).write(w)
		return
	}
	for name, value := range payload.GetHeader() {
		w.Header().Set(FieldPrefix+name, value)
	}
	download(w, payload.GetContentType(), payload.GetBody())
}

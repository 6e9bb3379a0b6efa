package intake

import (
	"fmt"
	"log/slog"
	"net/http"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
	"github.com/workpull/operator/workpull"
)

const runAtHeader = "Workpull-Run-At"

// changeHandler serves the routes that change jobs.
type changeHandler struct {
	jobs   *jobs.Service
	views  jobViews
	logger *slog.Logger
}

// checked wraps a route that changes jobs, so that each request must pass Service.CheckChange first.
func (h *changeHandler) checked(serve http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := h.jobs.CheckChange(r.Context()); err != nil {
			h.views.refusalOf(err).write(w)
			return
		}
		serve(w, r)
	}
}

func (h *changeHandler) cancel(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	if running, err := h.jobs.Cancel(r.Context(), id); running {
		h.views.respond(w, err, http.StatusAccepted, job.Info{ID: id, State: job.Running, Canceling: true})
	} else {
		h.views.respond(w, err, http.StatusOK, job.Submitted{ID: id, State: job.Dropped})
	}
}

func (h *changeHandler) redrive(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	h.views.respond(w, h.jobs.Redrive(r.Context(), id), http.StatusAccepted, job.Submitted{ID: id, State: job.Waiting})
}

func (h *changeHandler) drop(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	h.views.respond(w, h.jobs.Drop(r.Context(), id), http.StatusOK, job.Submitted{ID: id, State: job.Dropped})
}

// reschedule gives a scheduled job a new run-at time. A repeated submission cannot do that, because a client that
// retries with a relative time, such as 90s, must not move its job.
func (h *changeHandler) reschedule(w http.ResponseWriter, r *http.Request) {
	options, refused := optionsOf(http.Header{runAtHeader: r.Header[runAtHeader]})
	if refused == nil && options.RunAt.IsZero() {
		refused = badInput("the header "+runAtHeader+" is missing", "the job's new time, such as 2027-03-01T09:00:00Z or 90s")
	}
	if refused != nil {
		refused.write(w)
		return
	}
	j, err := h.jobs.Reschedule(r.Context(), r.PathValue("id"), options.RunAt)
	h.views.pods.addPodNames(&j)
	h.views.respond(w, err, http.StatusOK, j)
}

func (h *changeHandler) start(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	run := workpull.StartRequest{MessageID: r.PathValue("id"), Unless: query.Get("unless")}
	if _, err := fmt.Sscanf(query.Get("token")+"\n", "%d-%d\n", &run.Epoch, &run.Token); err != nil {
		badInput(fmt.Sprintf("the parameter token is %.60q", query.Get("token")), "the Workpull-Token of the job's run").write(w)
		return
	}
	start, err := h.jobs.Start(r.Context(), run)
	h.views.respond(w, err, http.StatusOK, job.Started{ID: run.MessageID, Start: start})
}

func (h *changeHandler) redriveAll(w http.ResponseWriter, r *http.Request) {
	h.changeAll(w, r, "redriven", func(page workpull.Selection) (int, error) { return h.jobs.RedriveAll(r.Context(), page.Jobs) }, requireSelection, requireRedrivable)
}

func (h *changeHandler) cancelAll(w http.ResponseWriter, r *http.Request) {
	h.changeAll(w, r, "canceled", func(page workpull.Selection) (int, error) {
		changed, err := h.jobs.CancelAll(r.Context(), page.Jobs)
		if err != nil || page.Next != "" {
			return changed, err
		}
		filter, _ := parseFilter(r, nil) // it has selected the page
		added, err := h.jobs.CancelAdded(r.Context(), filter)
		return changed + added, err
	}, requireSelection)
}

// changeAll changes one page of the selected jobs. The argument done names the change in the log, such as "canceled".
func (h *changeHandler) changeAll(w http.ResponseWriter, r *http.Request, done string, change func(workpull.Selection) (int, error), rules ...filterRule) {
	page, ok := querySelection(h.views, w, r, h.jobs.Select, rules...)
	if !ok {
		return
	}
	changed, err := change(page)
	h.logger.Info("jobs were "+done+" by selection", "selection", r.URL.RawQuery, "changed", changed, "complete", err == nil)
	if err == nil {
		answerWith(w, http.StatusOK, job.Changes{Changed: changed, Next: page.Next}, warnIfNoMatch(r, len(page.Jobs), page.Next))
		return
	}
	refused := h.views.refusalOf(err)
	adviseRetry(w, refused.code)
	answer(w, refused.code, struct {
		*job.Problem
		job.Changes
	}{refused.problem, job.Changes{Changed: changed}})
}

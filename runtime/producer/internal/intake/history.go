package intake

import (
	"encoding/base64"
	"net/http"

	"github.com/workpull/operator/job"
)

// timeline answers with the waits, runs and pauses of a job.
func (h *queryHandler) timeline(w http.ResponseWriter, r *http.Request) {
	timeline, err := h.jobs.Timeline(r.Context(), r.PathValue("id"))
	h.views.respond(w, err, http.StatusOK, timeline)
}

// logs answers with the output of a job's failed runs.
func (h *queryHandler) logs(w http.ResponseWriter, r *http.Request) {
	logs, err := h.jobs.Logs(r.Context(), r.PathValue("id"))
	h.views.respond(w, err, http.StatusOK, logs)
}

// copy answers with a line of a batch that submits a job like an earlier one.
func (h *queryHandler) copy(w http.ResponseWriter, r *http.Request) {
	ctx, release := h.jobs.WithTimeout(r.Context())
	defer release()
	if err := h.jobs.Bodies.Begin(ctx); err != nil {
		h.views.refusalOf(err).write(w)
		return
	}
	defer h.jobs.Bodies.End()
	payload, options, err := h.jobs.Copy(ctx, r.PathValue("id"))
	h.views.respond(w, err, http.StatusOK, struct {
		Base64      string            `json:"base64"`
		ContentType string            `json:"contentType,omitempty"`
		Header      map[string]string `json:"header,omitempty"`
		job.Options
	}{base64.StdEncoding.EncodeToString(payload.GetBody()), payload.GetContentType(), payload.GetHeader(), options})
}

// joins answers with the jobs that wait for a tag.
func (h *queryHandler) joins(w http.ResponseWriter, r *http.Request) {
	if joins, ok := querySelection(h.views, w, r, h.jobs.Joins); ok {
		answer(w, http.StatusOK, joins)
	}
}

func (h *changeHandler) erase(w http.ResponseWriter, r *http.Request) {
	j, err := h.jobs.EraseJob(r.Context(), r.PathValue("id"))
	h.logger.Info("a job was erased", "id", r.PathValue("id"), "complete", err == nil)
	h.views.respond(w, err, http.StatusOK, j)
}

// eraseAll erases a part of the selected jobs. The log does not name the selection, which may be personal data.
func (h *changeHandler) eraseAll(w http.ResponseWriter, r *http.Request) {
	if erased, ok := querySelection(h.views, w, r, h.jobs.Erase, requireNarrowed); ok {
		h.logger.Info("jobs were erased by selection", "changed", erased.Changed, "entries", erased.Entries)
		answer(w, http.StatusOK, erased)
	}
}

// requireNarrowed is the rule of an erasure. It refuses a selection of everything, so that no request erases all jobs by accident.
func requireNarrowed(f *job.Filter) *reply {
	if (f.State == "" || f.State == job.All) && f.Prefix+f.Group+f.Tag+f.Kind+f.Lane+f.Reason+f.Pattern == "" && !f.Timed() {
		return badInput("the request selects no jobs", "at least one of group, tag, prefix, kind, lane, from, to, reason, pattern and a single state")
	}
	return nil
}

// pauseLane returns the handler that pauses or resumes a lane.
func (h *changeHandler) pauseLane(pause bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		name := r.PathValue("id")
		err := h.jobs.PauseLane(r.Context(), name, pause)
		if err == nil {
			h.logger.Info("a client has changed the pause of a lane", "lane", name, "paused", pause)
		}
		h.views.respond(w, err, http.StatusOK, struct {
			Name   string `json:"name"`
			Paused bool   `json:"paused"`
		}{name, pause})
	}
}

package producer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// list answers with a page of jobs.
func (i *intake) list(w http.ResponseWriter, r *http.Request) {
	filter, refused := parseFilter(r)
	page, ok := selected(i, w, r, filter, refused, i.endpoint.list)
	if !ok {
		return
	}
	podOf := i.endpoint.podNames()
	for n := range page.Jobs {
		namePods(&page.Jobs[n], podOf)
	}
	answer(w, http.StatusOK, page)
}

// reasons answers with the most frequent reasons.
func (i *intake) reasons(w http.ResponseWriter, r *http.Request) {
	filter, refused := parseFailed(r, parseFilter)
	if reasons, ok := selected(i, w, r, filter, refused, i.endpoint.reasons); ok {
		answer(w, http.StatusOK, reasons)
	}
}

// selected returns the result of a question about the selected jobs, or answers why there is none.
func selected[T any](i *intake, w http.ResponseWriter, r *http.Request, filter job.Filter, refused *reply, ask func(context.Context, job.Filter) (T, error)) (result T, ok bool) {
	if refused == nil {
		ctx, release := i.orderContext(r)
		defer release()
		var err error
		var invalid *job.FilterError
		switch result, err = ask(ctx, filter); {
		case err == nil:
			return result, true
		case errors.As(err, &invalid):
			refused = badInput(invalid.Problem, invalid.Wanted)
		default:
			refused = unavailable("the jobs cannot be listed now: "+i.whyUnanswered("the dispatcher has not answered"), tryLater)
		}
	}
	refused.write(w)
	return result, false
}

// body answers with a job as it was posted. Strangers have written it, so a browser must not run it.
func (i *intake) body(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	ctx, release := i.orderContext(r)
	defer release()
	payload, err := i.endpoint.payload(ctx, id)
	if errors.Is(err, workpull.ErrUnknownJob) {
		switch j, ok := i.find(ctx, w, id); {
		case !ok:
			return
		case j.State.Finished():
			deny(w, http.StatusGone, fmt.Sprintf("job %q is %s, and its body is not kept", id, j.State), "an unfinished or dead job")
			return
		}
	}
	if err != nil {
		denyUnclear(w, id)
		return
	}
	header := w.Header()
	for name, value := range payload.GetHeader() {
		header.Set(FieldPrefix+name, value)
	}
	header.Set("Content-Type", cmp.Or(payload.GetContentType(), "application/octet-stream"))
	header.Set("Content-Length", strconv.Itoa(len(payload.GetBody())))
	header.Set("Content-Disposition", "attachment")
	header.Set("Content-Security-Policy", "sandbox; default-src 'none'")
	header.Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(http.StatusOK)
	_, _ = w.Write(payload.GetBody()) // the client is gone, or gets it
}

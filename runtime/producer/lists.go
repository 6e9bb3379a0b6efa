package producer

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/workpull/operator/workpull"
)

// list answers with a page of jobs.
func (i *intake) list(w http.ResponseWriter, r *http.Request) {
	page, ok := askSelected(i, w, r, i.endpoint.list)
	if !ok {
		return
	}
	podOf := i.endpoint.podNames()
	for n := range page.Jobs {
		namePods(&page.Jobs[n], podOf)
	}
	answerWith(w, http.StatusOK, page, noMatch(r, len(page.Jobs), page.Next))
}

// reasons answers with the most frequent reasons.
func (i *intake) reasons(w http.ResponseWriter, r *http.Request) {
	if reasons, ok := askSelected(i, w, r, i.endpoint.reasons, failedJobs); ok {
		answer(w, http.StatusOK, reasons)
	}
}

// maxBodies bounds the bodies that are sent at a time, and so their memory.
const maxBodies = 4

// body answers with a job as it was posted. Any client may have written it, so a browser must not run it.
func (i *intake) body(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	ctx, release := i.orderContext(r)
	defer release()
	select {
	case i.bodies <- struct{}{}:
		defer func() { <-i.bodies }()
	case <-ctx.Done():
		unavailable(fmt.Sprintf("the producer is at its limit of %d downloads at a time", maxBodies), tryLater).write(w)
		return
	}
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
		unclear(id).write(w)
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

package producer

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/workpull/operator/workpull"
)

// list answers with a page of jobs.
func (i *intake) list(w http.ResponseWriter, r *http.Request) {
	ctx, release := i.orderContext(r)
	defer release()
	if refused := i.bodies.begin(ctx); refused != nil {
		refused.write(w)
		return
	}
	defer i.bodies.end()
	page, ok := askSelected(i, w, r, i.endpoint.list)
	if !ok {
		return
	}
	podOf := i.endpoint.podNames()
	for n := range page.Jobs {
		namePods(&page.Jobs[n], podOf)
		i.addResultPath(&page.Jobs[n])
	}
	answerWith(w, http.StatusOK, page, noMatch(r, len(page.Jobs), page.Next))
}

// reasons answers with the most frequent reasons.
func (i *intake) reasons(w http.ResponseWriter, r *http.Request) {
	if reasons, ok := askSelected(i, w, r, i.endpoint.reasons, failedJobs); ok {
		answer(w, http.StatusOK, reasons)
	}
}

// maxBodies bounds the bodies and the lists that are read or sent at a time, and so their memory.
const maxBodies = 4

// body answers with a job as it was posted.
func (i *intake) body(w http.ResponseWriter, r *http.Request) {
	id := r.PathValue("id")
	ctx, release := i.orderContext(r)
	defer release()
	if refused := i.bodies.begin(ctx); refused != nil {
		refused.write(w)
		return
	}
	defer i.bodies.end()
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
	for name, value := range payload.GetHeader() {
		w.Header().Set(FieldPrefix+name, value)
	}
	download(w, payload.GetContentType(), payload.GetBody())
}

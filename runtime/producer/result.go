package producer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/podenv"
	"github.com/workpull/operator/workpull"
)

// The results that are read at a time are bounded in number and in bytes, and so are those that are sent.
const (
	maxResultDownloads = 64
	// smallResult is the size up to which a result does not wait for other downloads. It fits the connection's buffers.
	smallResult = 32 << 10
)

// results are the intake's settings for results.
type results struct {
	retention        time.Duration // 0 if none are kept
	maxBytes         int
	reading, sending downloads
}

func newResults(s *Settings, b budget.Budget) results {
	most := min(maxResultDownloads, max(1, b.Downloads/max(1, s.MaxResultBytes)))
	return results{s.ResultRetention, s.MaxResultBytes, make(downloads, most), make(downloads, most)}
}

// addResultPath says where the result of a confirmed job is.
func (i *intake) addResultPath(j *job.Info) {
	if j.State != Done || i.results.retention == 0 {
		return
	}
	id := url.PathEscape(j.ID)
	if id == "." || id == ".." { // a client would remove this segment
		id = strings.Repeat("%2E", len(id))
	}
	j.Result = "/v1/jobs/" + id + "/result"
}

// result answers with a job's result. With the parameter wait, it first waits for the job's end.
func (i *intake) result(w http.ResponseWriter, r *http.Request) {
	var j job.Info
	wait, answered := waitOf(r.URL)
	if answered == nil && i.results.retention == 0 {
		answered = refusal(http.StatusGone, "this producer keeps no results",
			fmt.Sprintf("spec.delivery.results in the Producer, or %s outside Kubernetes", podenv.ResultRetention))
	}
	if answered == nil {
		j, answered = i.awaitEnd(r.Context(), w, r.PathValue("id"), wait)
	}
	switch {
	case answered != nil:
	case j.State == Done:
		answered = i.sendResult(w, r, j)
	case j.State == Dead:
		answered = i.gone(j, fmt.Sprintf("job %q is dead: %s", j.ID, j.Reason), "a confirmed job; a redrive runs this one again")
	case j.Detail == job.Expired:
		answered = i.gone(j, fmt.Sprintf("job %q was dropped at its deadline", j.ID), "a confirmed job")
	case j.State == Dropped:
		answered = i.gone(j, fmt.Sprintf("job %q was canceled or dropped", j.ID), "a confirmed job")
	default:
		namePods(&j, i.endpoint.podNames())
		answered = &reply{code: http.StatusAccepted, job: &j, allFields: true}
	}
	if answered != nil {
		answered.write(w)
	}
}

// sendResult sends the result of a confirmed job, or returns the answer that says why it cannot.
func (i *intake) sendResult(w http.ResponseWriter, r *http.Request, j job.Info) *reply {
	ctx, release := i.orderContext(r)
	defer release()
	result, refused := i.readResult(ctx, j)
	if len(result.Body) > smallResult {
		if !i.results.sending.tryBegin() {
			// Any number of requests can wait here. Each frees its body, and reads it again afterwards.
			result.Body = nil
			if refused := i.results.sending.begin(ctx); refused != nil {
				return refused
			}
			result, refused = i.readResult(ctx, j)
		}
		defer i.results.sending.end()
	}
	switch {
	case refused != nil:
		return refused
	case len(result.Body) == 0:
		w.WriteHeader(http.StatusNoContent)
	default:
		download(w, result.ContentType, result.Body)
	}
	return nil
}

func (i *intake) readResult(ctx context.Context, j job.Info) (job.Result, *reply) {
	if refused := i.results.reading.begin(ctx); refused != nil {
		return job.Result{}, refused
	}
	defer i.results.reading.end()
	result, err := i.endpoint.result(ctx, j.ID)
	if err != nil {
		return job.Result{}, i.noResult(j, err)
	}
	return result, nil
}

// noResult returns the answer for an error of workpull.Result.
func (i *intake) noResult(j job.Info, err error) *reply {
	large, tooLarge := errors.AsType[*workpull.ResultTooLargeError](err)
	switch {
	case tooLarge:
		return i.gone(j, fmt.Sprintf("job %q is confirmed, but %v", j.ID, large), "a smaller result, or a higher spec.delivery.results.maxBytes")
	case errors.Is(err, workpull.ErrResultGone), errors.Is(err, workpull.ErrUnknownJob):
		room := "the queue had no room for it"
		if i.queue == podenv.QueueMemory {
			room = "newer results have filled the 64 MiB of a memory queue"
		}
		return i.gone(j, fmt.Sprintf("job %q is confirmed, but its result has expired, or %s", j.ID, room),
			fmt.Sprintf("a request within %s of the confirmation, and a queue with room for the result", job.Duration(i.results.retention)))
	case errors.Is(err, workpull.ErrResultsUnsupported):
		return refusal(http.StatusNotImplemented, fmt.Sprintf("job %q is confirmed, but %v", j.ID, errors.Unwrap(err)), "a queue that stores results")
	}
	return unavailable(fmt.Sprintf("the result of job %q is temporarily unavailable", j.ID), tryLater)
}

// gone is the answer for a job that has ended and has no result to send.
func (i *intake) gone(j job.Info, problem, wanted string) *reply {
	r := i.conflict(j, problem, wanted)
	r.code = http.StatusGone
	return r
}

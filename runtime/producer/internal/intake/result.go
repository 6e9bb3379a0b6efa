package intake

import (
	"context"
	"net/http"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/jobs"
)

const (
	// maxResultDownloads bounds the number of results that are read at a time, and of those that are sent.
	maxResultDownloads = 64
	// smallResult is the size in bytes up to which a result is sent without waiting for other downloads. Such a result
	// fits into the connection's buffers.
	smallResult = 32 << 10
)

// resultHandler serves results and outcomes. It bounds the number and the total size of the results that are being read
// from the queue. It bounds the results that are being sent in the same way.
type resultHandler struct {
	jobs             *jobs.Service
	views            jobViews
	reading, sending *semaphore.Weighted // each has room bytes
	room, maxBytes   int64
	largest          atomic.Int64 // estimates the next result's size, which is known only after the read
}

func newResultHandler(service *jobs.Service, views jobViews, memory budget.Budget, maxBytes int) *resultHandler {
	room := int64(max(1, memory.Downloads))
	h := &resultHandler{jobs: service, views: views, reading: semaphore.NewWeighted(room), sending: semaphore.NewWeighted(room), room: room, maxBytes: int64(maxBytes)}
	h.largest.Store(h.maxBytes)
	return h
}

// weight returns how much of the room a result of a size takes. The largest result fits when it is alone.
func (h *resultHandler) weight(bytes int64) int64 {
	return min(max(bytes, h.room/maxResultDownloads), h.room)
}

// result answers with a job's result. With the parameter wait, it first waits for the job's end.
func (h *resultHandler) result(w http.ResponseWriter, r *http.Request) {
	j, answered := h.views.await(w, r, h.jobs.AwaitResult)
	switch {
	case answered != nil:
	case j.State == job.Confirmed:
		answered = h.views.refusalOf(h.send(w, r, j))
	default:
		h.views.pods.addPodNames(&j)
		answered = &reply{code: http.StatusAccepted, job: &j, allFields: true}
		if j.State == job.Waiting && j.Detail == "" && r.URL.Query().Has(waitParameter) && h.lacksWorkers(r.Context()) {
			answered.Warnings.add("no worker is connected to the producer")
		}
	}
	if answered != nil {
		answered.write(w)
	}
}

// lacksWorkers is true if the producer is known to have no worker. Concurrent requests share a snapshot.
func (h *resultHandler) lacksWorkers(ctx context.Context) bool {
	snapshot, err := h.jobs.Inspect(ctx)
	return err == nil && len(snapshot.Workers) == 0
}

// send writes the result of a confirmed job. If it returns an error, it has written nothing.
func (h *resultHandler) send(w http.ResponseWriter, r *http.Request, j job.Info) error {
	ctx, release := h.jobs.WithTimeout(r.Context())
	defer release()
	result, err := h.read(ctx, j)
	if len(result.Body) > smallResult {
		weight := h.weight(int64(len(result.Body)))
		if !h.sending.TryAcquire(weight) {
			// The number of requests that wait here has no bound. So each frees its result before it waits, and reads
			// the result again afterwards.
			result.Body = nil
			if h.sending.Acquire(ctx, weight) != nil {
				return jobs.ErrDownloadsFull
			}
			result, err = h.read(ctx, j)
		}
		defer h.sending.Release(weight)
	}
	switch {
	case err != nil:
		return err
	case len(result.Body) == 0:
		w.WriteHeader(http.StatusNoContent)
	default:
		download(w, result.ContentType, result.Body)
	}
	return nil
}

func (h *resultHandler) read(ctx context.Context, j job.Info) (job.Result, error) {
	// If large results suddenly follow small ones, the reads take at most four times their room.
	weight := h.weight(max(h.largest.Load(), h.maxBytes/4))
	if h.reading.Acquire(ctx, weight) != nil {
		return job.Result{}, jobs.ErrDownloadsFull
	}
	defer h.reading.Release(weight)
	if err := h.jobs.AwaitMemory(ctx, int(h.largest.Load())); err != nil {
		return job.Result{}, err
	}
	result, err := h.jobs.Result(ctx, j)
	h.noteSize(len(result.Body))
	return result, err
}

func (h *resultHandler) noteSize(bytes int) { h.largest.Store(max(int64(bytes), h.largest.Load()/8*7)) }

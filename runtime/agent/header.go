package agent

import (
	"context"
	"net/http"
	"strconv"

	"github.com/workpull/operator/runtime/worker"
)

// submittedLayout is RFC 3339 with milliseconds.
const submittedLayout = "2006-01-02T15:04:05.000Z07:00"

// headerOf returns the header with which an HTTP or pull handler gets a job.
func headerOf(ctx context.Context, job *worker.Job, d worker.Delivery) http.Header {
	header := http.Header{
		"Workpull-Id":      {job.ID},
		"Workpull-Attempt": {strconv.Itoa(job.Attempt)},
		"Workpull-Token":   {d.Token},
	}
	if worker.LastAttempt(ctx) {
		header["Workpull-Last-Attempt"] = []string{"true"}
	}
	optional := func(name, value string) {
		if value != "" {
			header.Set(name, value)
		}
	}
	optional("Content-Type", job.ContentType)
	optional("Workpull-After", job.After)
	optional("Workpull-Tag", job.Tag)
	optional("Workpull-Group", job.Group)
	if !job.Submitted.IsZero() {
		header["Workpull-Submitted"] = []string{job.Submitted.Format(submittedLayout)}
	}
	optional(checkpointHeader, string(job.Checkpoint))
	optional("Traceparent", d.TraceParent)
	optional("Tracestate", d.TraceState)
	// Without the prefix, a client could set Host or Authorization inside the pod.
	for name, value := range job.Header {
		header.Set("Workpull-Header-"+name, value)
	}
	return header
}

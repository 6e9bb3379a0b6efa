package httpapi

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/workpull/operator/internal/joboption"
)

// runningJob returns the job of a handler's context, or that of the exec handler which has started this process.
func runningJob(ctx context.Context) (_ joboption.Running, inWorker bool) {
	if running, ok := ctx.Value(joboption.RunningKey{}).(joboption.Running); ok {
		return running, true
	}
	return joboption.Running{ID: os.Getenv("WORKPULL_JOB_ID"), Tag: os.Getenv("WORKPULL_JOB_TAG"), After: os.Getenv("WORKPULL_JOB_AFTER")}, isWorker()
}

// submitter returns the value of joboption.WorkerJobHeader for jobs with these tags. It is empty if there is no tag, and
// in a worker that cannot tell its job.
func submitter(ctx context.Context, tags ...string) string {
	if len(tags) == 0 {
		return ""
	}
	running, inWorker := runningJob(ctx)
	if inWorker && running.ID == "" {
		return ""
	}
	for _, tag := range tags {
		if tag == running.Tag && running.ID != "" {
			return escapeJob(running.ID)
		}
	}
	return joboption.NoWorkerJob
}

// runningJoin returns the id of the caller's job if that has waited for a tag, or else "".
func runningJoin(ctx context.Context, tag string) string {
	if running, _ := runningJob(ctx); running.After == strings.TrimSpace(tag) {
		return running.ID
	}
	return ""
}

func escapeJob(id string) string {
	if id == joboption.NoWorkerJob {
		return "%2D"
	}
	return url.PathEscape(id)
}

// withWorkerJob returns a copy of a header with that value of joboption.WorkerJobHeader, unless it is empty.
func withWorkerJob(header http.Header, value string) http.Header {
	if value == "" {
		return header
	}
	with := http.Header{joboption.WorkerJobHeader: {value}}
	maps.Copy(with, header)
	return with
}

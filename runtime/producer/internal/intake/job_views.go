package intake

import (
	"net/url"
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// jobViews adds to a job what only the HTTP interface knows: the names of pods, and the path of the result.
type jobViews struct {
	pods      *WorkerPods
	retention time.Duration // of results
}

// addResultPath sets the path of a confirmed job's result, unless that was discarded or erased, or has expired.
func (v jobViews) addResultPath(j *job.Info) {
	if j.State != job.Confirmed || v.retention == 0 || time.Since(j.Confirmed) >= v.retention || j.ResultError != "" || j.Detail == job.Erased {
		return
	}
	id := url.PathEscape(j.ID)
	if id == "." || id == ".." { // a client would remove this segment
		id = strings.Repeat("%2E", len(id))
	}
	j.Result = "/v1/jobs/" + id + "/result"
}

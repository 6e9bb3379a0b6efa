package intake

import (
	"net/url"
	"strings"

	"github.com/workpull/operator/job"
)

// jobViews adds to a job what only the HTTP interface knows: the names of pods, and the path of the result.
type jobViews struct {
	pods         *WorkerPods
	keepsResults bool
}

// addResultPath sets the path of a confirmed job's result, if the producer keeps results and has not discarded this one.
func (v jobViews) addResultPath(j *job.Info) {
	if j.State != job.Confirmed || !v.keepsResults || j.ResultError != "" {
		return
	}
	id := url.PathEscape(j.ID)
	if id == "." || id == ".." { // a client would remove this segment
		id = strings.Repeat("%2E", len(id))
	}
	j.Result = "/v1/jobs/" + id + "/result"
}

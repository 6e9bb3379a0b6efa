package intake

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
)

const (
	// waitParameter says how long a request waits for its job's end.
	waitParameter = "wait"
	maxWait       = 5 * time.Minute
)

// waitOf returns how long a request waits, or refuses it. Without the parameter, it returns 0.
func waitOf(u *url.URL) (wait time.Duration, refused *reply) {
	const wanted = "one duration with a unit, from 0s to 5m, such as wait=30s; repeat the request to wait longer"
	seen := false
	for name, value := range parameters(u) {
		if name != waitParameter {
			continue
		}
		if seen {
			return 0, refusal(http.StatusBadRequest, "the query parameter wait appears more than once", wanted)
		}
		seen = true
		var err error
		if wait, err = time.ParseDuration(strings.TrimSpace(value)); err != nil || wait < 0 || wait > maxWait {
			return 0, refusal(http.StatusBadRequest, fmt.Sprintf("the query parameter wait is %.64q", value), wanted)
		}
	}
	return wait, nil
}

// allowWait extends the deadline for writing the answer by the time that the request may wait.
func allowWait(w http.ResponseWriter, wait time.Duration) {
	if wait > 0 {
		// Setting the deadline fails only if the client is gone.
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(wait + httpserver.WriteTimeout))
	}
}

// await calls Service.Await or Service.AwaitResult with the id and the parameter wait of a request.
func (v jobViews) await(w http.ResponseWriter, r *http.Request, await func(context.Context, string, time.Duration) (job.Info, error)) (job.Info, *reply) {
	wait, refused := waitOf(r.URL)
	if refused != nil {
		return job.Info{}, refused
	}
	allowWait(w, wait)
	j, err := await(r.Context(), r.PathValue("id"), wait)
	return j, v.refusalOf(err)
}

package page

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

func TestAJobShowsOnlyItsOwnTimeout(t *testing.T) {
	shown := func(timeout time.Duration) string {
		w := httptest.NewRecorder()
		render(w, http.StatusOK, "job", jobView{Info: job.Info{ID: "a", State: job.Waiting, Options: job.Options{Timeout: job.Duration(timeout)}}})
		require.Equal(t, http.StatusOK, w.Code, w.Body.String())
		return w.Body.String()
	}
	require.Contains(t, shown(90*time.Minute), "<dt>Own time-out</dt><dd>1h30m</dd>")
	require.NotContains(t, shown(0), "time-out")
}

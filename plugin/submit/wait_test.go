package submit

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/plugin/jobfile"
)

// forgetful answers for jobs that are confirmed at given times, and are forgotten five minutes later.
type forgetful map[string]time.Time

func (ends forgetful) RoundTrip(r *http.Request) (*http.Response, error) {
	w, id := httptest.NewRecorder(), path.Base(r.URL.Path)
	switch ago := time.Since(ends[id]); {
	case ago < 0:
		fmt.Fprintf(w, `{"id":%q,"state":"running"}`, id)
	case ago < 5*time.Minute:
		fmt.Fprintf(w, `{"id":%q,"state":"confirmed"}`, id)
	default:
		http.Error(w, `{"error":"job not found","wanted":"an id"}`, http.StatusNotFound)
	}
	return w.Result(), nil
}

func TestASlowJobHidesNoEndOfALaterOne(t *testing.T) {
	s, _ := spoolOf(t, `{"id":"slow","json":1} {"id":"fast","json":2}`, jobfile.Options{Format: "batch"}, Naming{})
	synctest.Test(t, func(t *testing.T) {
		producer := forgetful{"slow": time.Now().Add(20 * time.Minute), "fast": time.Now().Add(2 * time.Minute)}
		r := &Run{
			Client: &httpapi.Client{URL: "http://jobs", Transport: producer}, Spool: s, Record: &Record{marks: []byte{accepted, accepted}},
			Totals: Totals{Accepted: 2}, Ended: func(job.Info) {}, Pending: func(job.Info) {}, Progress: func() {},
		}
		require.NoError(t, r.Wait(t.Context(), ""))
		require.Equal(t, Totals{Accepted: 2, Done: 2}, r.Totals)
	})
}

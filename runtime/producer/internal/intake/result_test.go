package intake

import (
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/producer/internal/httpserver"
)

func TestStalledDownloadsDelayOnlyLargeResults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, _ := openIntake(budget.Of(0), job.Confirmed, 100)
		h := newResultHandler(i.jobs, i.submissions.views, budget.Of(0), job.MaxResultBytes)
		get := func(id string) *httptest.ResponseRecorder {
			w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
			r.SetPathValue("id", id)
			h.result(w, r)
			return w
		}
		require.True(t, h.sending.TryAcquire(h.room))
		require.Equal(t, "small", get("small").Body.String())

		large := strings.Repeat("x", smallResult+1)
		require.Equal(t, 503, get(large).Code)
		// The result needs room for its own size, and not for the largest one that is allowed.
		time.AfterFunc(time.Second, func() { h.sending.Release(h.room / maxResultDownloads) })
		for range 2 { // the first returns its room
			require.Equal(t, large, get(large).Body.String())
		}
	})
}

func TestADownloadLastsWhileItsClientReads(t *testing.T) {
	for pause, complete := range map[time.Duration]bool{httpserver.WriteTimeout / 2: true, 2 * httpserver.WriteTimeout: false} {
		synctest.Test(t, func(t *testing.T) {
			w, body := &slowClient{ResponseRecorder: httptest.NewRecorder(), pause: pause}, make([]byte, 4*downloadPart)
			download(w, "", body)
			require.Equal(t, complete, w.Body.Len() == len(body))
		})
	}
}

// slowClient takes a pause for each downloadPart.
type slowClient struct {
	*httptest.ResponseRecorder
	pause    time.Duration
	deadline time.Time
}

func (c *slowClient) SetWriteDeadline(at time.Time) error {
	c.deadline = at
	return nil
}

func (c *slowClient) Write(data []byte) (int, error) {
	if at := <-time.After(c.pause * time.Duration(len(data)/downloadPart)); at.After(c.deadline) {
		return 0, os.ErrDeadlineExceeded
	}
	return c.ResponseRecorder.Write(data)
}

package intake

import (
	"bytes"
	"context"
	"net/http/httptest"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/budget"
	"github.com/workpull/operator/job"
)

func TestStreamedOutcomesAreThePagesJSON(t *testing.T) {
	for _, page := range []job.Outcomes{
		{Outcomes: []job.Outcome{}},
		{Outcomes: []job.Outcome{{ID: `<"a">`, State: job.Dead, Reason: "}\n"}}, Next: "1~x"},
		{Outcomes: []job.Outcome{{ID: "a", Body: []byte("1"), ContentType: "text/plain"}, {ID: "b"}, {ID: "c", Body: bytes.Repeat([]byte("\xff\x00"), downloadPart)}}},
	} {
		for _, ignored := range []warnings{nil, {"a header was ignored"}} {
			want, got := httptest.NewRecorder(), httptest.NewRecorder()
			answerWith(want, 200, page, Remarks{Warnings: ignored})
			text := newOutcomesText(page, ignored)
			text.write(got)
			require.JSONEq(t, want.Body.String(), got.Body.String())
			require.Equal(t, want.Header(), got.Header())
		}
	}
}

// Outcomes returns one result, whose size is the tag.
func (fixedJobs) Outcomes(_ context.Context, f job.Filter) (job.Outcomes, error) {
	size, err := strconv.Atoi(f.Tag)
	return job.Outcomes{Outcomes: []job.Outcome{{Body: make([]byte, size)}}}, err
}

// stalledClient reads nothing until its channel is closed.
type stalledClient struct {
	*httptest.ResponseRecorder
	reads chan struct{}
}

func (c stalledClient) Write(data []byte) (int, error) {
	<-c.reads
	return len(data), nil
}

func TestAPageOfOutcomesTakesTheRoomOfItsBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := budget.Of(512 << 20)
		i, _ := openIntake(memory, job.Confirmed, 100)
		h := newResultHandler(i.jobs, i.submissions.views, memory, job.MaxResultBytes)
		reads := make(chan struct{})
		stall := func(tag string) {
			go h.outcomes(stalledClient{httptest.NewRecorder(), reads}, httptest.NewRequest("GET", "/?tag="+tag, nil))
			synctest.Wait()
		}
		get := func() int {
			w := httptest.NewRecorder()
			h.outcomes(w, httptest.NewRequest("GET", "/?tag=1", nil))
			return w.Code
		}
		for range 10 {
			stall("100000")
		}
		require.Equal(t, 200, get())
		stall("8000000")
		require.Equal(t, 503, get())
		close(reads)
		synctest.Wait()
		require.True(t, h.sending.TryAcquire(h.room))
	})
}

package httpapi

import (
	"context"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// bodies is a transport that notes the body of each request, and gives no answer.
type bodies chan string

func (b bodies) RoundTrip(r *http.Request) (*http.Response, error) {
	body, _ := io.ReadAll(r.Body) // it is in memory
	b <- string(body)
	return nil, io.ErrUnexpectedEOF
}

func TestACallThatEndsBeforeItsBatchIsSentLeavesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sent := make(bodies, 2)
		c := &Client{URL: "http://jobs", Transport: sent, Combiner: &Combiner{offered: true, underWay: busyRequests}}
		submit := func(id string, patience time.Duration) error {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			_, err := c.Submit(ctx, Submission{ID: id, Line: func() ([]byte, error) { return []byte(id), nil }})
			return err
		}
		require.ErrorIs(t, submit("the only one", combineWait/2), context.DeadlineExceeded)
		time.Sleep(combineWait)
		require.ErrorIs(t, submit("the first", combineWait/2), context.DeadlineExceeded)
		require.ErrorIs(t, submit("the second", time.Hour), ErrUnavailable)
		require.Equal(t, "the second\n", <-sent)
	})
}

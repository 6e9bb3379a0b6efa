package client_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/client"
	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
	"github.com/workpull/operator/job"
)

// busyClient returns a client that has had an answer, and whose two other calls get none. So it combines all further calls.
func busyClient(t *testing.T, r *rig, config client.Config, firstAnswer fault) (*client.Client, *gateway) {
	g := newGateway(t, r.url)
	c, err := client.New(g.url, config)
	require.NoError(t, err)
	g.spoil(firstAnswer, silence)
	_, err = c.Submit(t.Context(), client.Job{})
	require.NoError(t, err)
	for range 2 {
		go func() { _, _ = c.Submit(t.Context(), client.Job{}) }() // the test's end cancels it
	}
	await.True(t, "two requests are under way", func() bool { return len(g.seen()) == 3 })
	g.spoil()
	return c, g
}

// submissions returns the paths of the requests that submit jobs.
func (g *gateway) submissions() (paths []string) {
	for _, r := range g.seen() {
		if r.Method == http.MethodPost {
			paths = append(paths, r.URL.Path)
		}
	}
	return paths
}

// refusalOf returns the refusal in an error, without the present time that it may name.
func refusalOf(t *testing.T, err error) (refused *client.RefusedError) {
	if err != nil {
		require.ErrorAs(t, err, &refused)
		refused.Problem, _, _ = strings.Cut(refused.Problem, "it is now")
	}
	return refused
}

var (
	combinedOnly  = []string{"/v1/batch"}
	combinedFirst = []string{"/v1/batch", "/v1/jobs"}
	aloneOnly     = []string{"/v1/jobs"}
)

func TestCombinedSubmissions(t *testing.T) {
	t.Parallel()
	r := newRig(t, map[string]string{podenv.MaxJobBytes: "10000"})
	r.attach(t)
	idle, err := client.New(r.url, client.Config{})
	require.NoError(t, err)

	t.Run("each caller gets the answer of a request of its own", func(t *testing.T) {
		for id, body := range map[string]string{"done": "x", "dead": "die"} {
			_, err := idle.Submit(t.Context(), client.Job{ID: id, Body: []byte(body)})
			require.NoError(t, err)
			_, _ = idle.Result(t.Context(), id) // it waits for the job's end
		}
		c, g := busyClient(t, r, client.Config{}, pass)
		for name, test := range map[string]struct {
			job   client.Job
			paths []string
		}{
			"new":           {client.Job{Body: []byte("\xff\x00"), ContentType: "image/png", Header: map[string]string{"To": "Zoë"}}, combinedOnly},
			"empty":         {client.Job{}, combinedOnly},
			"scheduled":     {client.Job{Options: job.Options{RunAt: time.Now().Add(time.Hour)}}, combinedOnly},
			"lane and kind": {client.Job{Options: job.Options{Lane: "default", Kind: "mail"}}, combinedOnly},
			"unknown lane":  {client.Job{Options: job.Options{Lane: "mails"}}, combinedFirst},
			"with warnings": {client.Job{ContentType: "application/x-ndjson", Header: map[string]string{"a_b": "c"}}, combinedOnly},
			"known":         {client.Job{ID: "done", Body: []byte("x")}, combinedOnly},
			"other work":    {client.Job{ID: "done", Body: []byte("y")}, combinedFirst},
			"dead":          {client.Job{ID: "dead", Body: []byte("die")}, combinedFirst},
			"too late":      {client.Job{Options: job.Options{Deadline: time.Unix(1e9, 0)}}, combinedFirst},
			"invalid":       {client.Job{ContentType: "a b"}, combinedFirst},
			"large":         {client.Job{Body: make([]byte, 7000)}, aloneOnly},
			"too large":     {client.Job{Body: make([]byte, 10_001)}, aloneOnly},
		} {
			g.spoil()
			got, gotErr := c.Submit(t.Context(), test.job)
			want, wantErr := idle.Submit(t.Context(), test.job)
			require.Equal(t, test.paths, g.submissions(), name)
			require.Equal(t, refusalOf(t, wantErr), refusalOf(t, gotErr), name)
			if wantErr == nil && want.State == job.Waiting {
				await.True(t, "both jobs run", func() bool { return len(r.runsOf(got.ID)) > 0 && len(r.runsOf(want.ID)) > 0 })
				combined, alone := r.runsOf(got.ID)[0], r.runsOf(want.ID)[0]
				require.Equal(t, []any{string(alone.Body), alone.ContentType, alone.Header}, []any{string(combined.Body), combined.ContentType, combined.Header}, name)
			}
			got.ID = want.ID
			require.Equal(t, want, got, name)
		}
	})
	t.Run("many callers get their own receipts", func(t *testing.T) {
		c, g := busyClient(t, r, client.Config{}, pass)
		var callers sync.WaitGroup
		for n := range 400 {
			callers.Go(func() {
				id := fmt.Sprint("many-", n)
				body := id + strings.Repeat("x", n%2*4000)
				receipt, err := c.Submit(t.Context(), client.Job{ID: id, Body: []byte(body)})
				assert.NoError(t, err)
				assert.Equal(t, client.Receipt{ID: id, State: job.Waiting}, receipt)
				result, err := idle.Result(t.Context(), id)
				assert.NoError(t, err)
				assert.Equal(t, body, string(result.Body))
			})
		}
		callers.Wait()
		for _, request := range g.seen() {
			require.LessOrEqual(t, len(request.ids), 128)
			require.LessOrEqual(t, request.ContentLength, int64(64<<10))
		}
	})
	t.Run("a lost answer creates no second job", func(t *testing.T) {
		c, g := busyClient(t, r, client.Config{}, pass)
		g.spoil(loseAnswer, pass)
		receipt, err := c.Submit(t.Context(), client.Job{})
		require.NoError(t, err)
		require.False(t, receipt.Known)
		require.Equal(t, combinedFirst, g.submissions())
		require.Equal(t, [][]string{{receipt.ID}, {receipt.ID}}, g.submitted())
	})
	t.Run("a gateway that fails a batch fails no call, and gets no further batch", func(t *testing.T) {
		for _, status := range []int{200, 302, 404, 429, 500, 502} {
			c, g := busyClient(t, r, client.Config{RetryFor: -1}, pass)
			g.spoil(reply(status, "a page"), pass)
			for range 2 {
				_, err := c.Submit(t.Context(), client.Job{})
				require.NoError(t, err, status)
			}
			require.Equal(t, slices.Concat(combinedFirst, aloneOnly), g.submissions(), status)
		}
	})
	t.Run("an older producer gets no further batch", func(t *testing.T) {
		c, g := busyClient(t, r, client.Config{}, pass)
		g.spoil(func(w http.ResponseWriter, r *http.Request, producer http.Handler) {
			r.Header.Del("Workpull-Combine")
			producer.ServeHTTP(w, r)
		})
		for range 2 {
			_, err := c.Submit(t.Context(), client.Job{})
			require.NoError(t, err)
		}
		require.Equal(t, combinedFirst, g.submissions())
	})
	t.Run("a time keeps the seconds of its zone", func(t *testing.T) {
		c, _ := busyClient(t, r, client.Config{}, pass)
		runAt := time.Now().Add(time.Hour).Truncate(time.Second).In(time.FixedZone("", 3645))
		receipt, err := c.Submit(t.Context(), client.Job{Options: job.Options{RunAt: runAt}})
		require.NoError(t, err)
		stored, err := idle.Get(t.Context(), receipt.ID)
		require.NoError(t, err)
		require.WithinDuration(t, runAt, stored.RunAt, 0)
	})
	t.Run("a caller's context ends its call", func(t *testing.T) {
		c, g := busyClient(t, r, client.Config{}, pass)
		ctx, cancel := context.WithCancel(t.Context())
		g.spoil(func(w http.ResponseWriter, r *http.Request, producer http.Handler) {
			cancel()
			silence(w, r, producer)
		})
		_, err := c.Submit(ctx, client.Job{})
		require.ErrorIs(t, err, context.Canceled)
	})
	t.Run("nothing is combined", func(t *testing.T) {
		released := func(w http.ResponseWriter, r *http.Request, _ http.Handler) {
			reply(http.StatusAccepted, fmt.Sprintf(`{"id":%q,"state":"waiting"}`, r.URL.Query().Get("id")))(w, r, nil)
		}
		for name, test := range map[string]struct {
			config client.Config
			first  fault
		}{
			"for a producer that does not offer it": {client.Config{}, released},
			"with a transport of the caller":        {client.Config{Transport: http.DefaultTransport}, pass},
			"if each request has a warning":         {client.Config{Header: http.Header{"X-Workpull-Token": {"x"}}}, pass},
			"if each id has a warning":              {client.Config{Header: http.Header{"Idempotency-Key": {"x"}}}, pass},
		} {
			c, g := busyClient(t, r, test.config, test.first)
			_, err := c.Submit(t.Context(), client.Job{})
			require.NoError(t, err, name)
			require.Equal(t, aloneOnly, g.submissions(), name)
		}
	})
}

func TestACombinedSubmissionWithoutRoomIsSentAlone(t *testing.T) {
	t.Parallel()
	r := newRig(t, map[string]string{podenv.MaxPending: "1"})
	c, g := busyClient(t, r, client.Config{RetryFor: -1}, pass)
	_, err := c.Submit(t.Context(), client.Job{})
	require.ErrorIs(t, err, client.ErrUnavailable)
	require.ErrorContains(t, err, "maxPending")
	require.Equal(t, combinedFirst, g.submissions())
}

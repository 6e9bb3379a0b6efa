package page

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/api/v1alpha1"
	"github.com/workpull/operator/internal/httpapi"
	"github.com/workpull/operator/plugin/site"
)

// scripted is a site in virtual time. Its Producer "frozen" never answers.
type scripted struct {
	site.Site
	requests atomic.Int64
	frozen   atomic.Bool // no Producer answers

	mu      sync.Mutex
	names   []string
	err     error
	sources []v1alpha1.SourceStatus // of each Producer

	budget *site.Budget // of its one pool
	fields string       // further JSON of each status, with a leading comma
}

func (s *scripted) set(err error, names ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.names, s.err = names, err
}

func (*scripted) String() string { return "in namespace shop" }

func (s *scripted) Producers(context.Context) (all []*site.Producer, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range s.names {
		all = append(all, &site.Producer{Name: name, Key: name, Sources: s.sources, Client: httpapi.Client{URL: "http://" + name, Transport: s}})
	}
	return all, s.err
}

func (s *scripted) Pools(context.Context) ([]site.Pool, error) {
	return []site.Pool{{Name: "mailers", Producer: "mails", Budget: s.budget}}, nil
}

func (*scripted) WatchPods(context.Context) func(context.Context) ([]site.Pod, error) {
	return func(context.Context) ([]site.Pod, error) { return nil, site.ErrNoPools }
}

func (s *scripted) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Host == "frozen" || s.frozen.Load() {
		<-r.Context().Done()
		return nil, context.Cause(r.Context())
	}
	if r.URL.Path == "/v1/status" {
		s.requests.Add(1)
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(`{"producer":"mails","accepting":"yes","dead":4711` + s.fields + "}"))}, nil
}

func TestAWatchFollowsItsSiteWhileABrowserAsks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		where := new(scripted)
		page := Handler(t.Context(), where)
		after := func(d time.Duration) string {
			advance(d)
			answer := httptest.NewRecorder()
			page.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "http://localhost/part/overview", http.NoBody))
			return answer.Body.String()
		}
		require.Regexp(t, "(?s)mailers.* waits for its Producer.*There is no Producer in namespace shop.", after(0))

		where.set(nil, "frozen", "mails")
		require.Regexp(t, "(?s)>frozen<.*Connecting.*>mails<.*4,711", after(listInterval))
		require.Regexp(t, "(?s)>frozen<.*no answer within 5s.*>mails<.*4,711", after(readTimeout))
		where.set(errors.New("the cluster does not answer"))
		require.Regexp(t, "(?s)The cluster does not answer.*>mails<.*4,711", after(listInterval))

		where.set(nil, "mails")
		require.NotRegexp(t, "frozen|waits for its Producer", after(listInterval))
		before := where.requests.Load()
		for range 100 {
			after(readInterval / 10)
		}
		require.EqualValues(t, 10, where.requests.Load()-before, "requests share the readings")

		advance(idleAfter)
		before = where.requests.Load()
		advance(time.Hour)
		require.Equal(t, before, where.requests.Load(), "without a browser nothing is read")
		after(0)
		require.Contains(t, after(readInterval), "4,711")
	})
}

func TestAListEndsWhenItsProducerFreezes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		where := &scripted{names: []string{"mails"}}
		page := Handler(t.Context(), where)
		list := func() string {
			answer := httptest.NewRecorder()
			page.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "http://localhost/part/list?producer=mails", http.NoBody))
			return answer.Body.String()
		}
		require.Contains(t, list(), "There is no unfinished or dead job.")
		where.frozen.Store(true)
		began := time.Now()
		require.Contains(t, list(), "The producer cannot be reached: no answer within 5s")
		require.LessOrEqual(t, time.Since(began), readInterval+readTimeout)
		where.frozen.Store(false)
		advance(readInterval + readTimeout)
		require.Contains(t, list(), "There is no unfinished or dead job.")
	})
}

func advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func TestTheOverviewSaysWhyJobsFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		where := &scripted{names: []string{"mails"}, fields: `,"failingJobs":12,"failingSeconds":45,"breakerOpen":true,"failingReason":"<script>\u202e"`}
		page := Handler(t.Context(), where)
		page.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "http://localhost/part/overview", http.NoBody)) // starts the watch
		advance(listInterval)
		answer := httptest.NewRecorder()
		page.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, "http://localhost/part/overview", http.NoBody))
		require.Regexp(t, "(?s)>jobs failing<.*>circuit open<.*>12 jobs failed in the last 45s.*reason is: &lt;script&gt;\ufffd<", answer.Body.String())
		require.NotContains(t, answer.Body.String(), "<script>")
	})
}

package client_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/podenv"
	"github.com/workpull/operator/internal/testing/await"
)

// gathering submits jobs with asyncio.gather.
type gathering struct{ *user }

// newGathering returns a client that has had a producer's offer to combine.
func newGathering(t *testing.T, drive driver, r *rig, settings call) gathering {
	u := &user{t: t, drive: drive, settings: settings}
	u.connect(r)
	u.submit(newJob{Text: "first"}).ok(t)
	return gathering{u}
}

// gather submits jobs after one that keeps the client busy, and lets a fault serve their batches.
func (g gathering) gather(ofBatches fault, jobs ...newJob) []outcome {
	g.spoil(func(w http.ResponseWriter, r *http.Request, producer http.Handler) {
		if r.URL.Path == "/v1/batch" {
			ofBatches(w, r, producer)
			return
		}
		pass(w, r, producer)
	})
	return g.call("gather", "", append([]newJob{{Text: "alone"}}, jobs...)...).Jobs[1:]
}

// routesOf returns the paths of the latest requests that have carried a job.
func (g gathering) routesOf(id string) (paths []string) {
	for _, r := range g.seen() {
		if slices.Contains(r.ids, id) {
			paths = append(paths, r.URL.Path)
		}
	}
	return paths
}

func TestPythonCombinesSubmissions(t *testing.T) {
	t.Parallel()
	drive, r := processDriver(t, asyncScript(t, "testdata/driver.py", "asyncio")), newRig(t, nil)
	r.attach(t)
	neighbor := newJob{Text: "neighbor"}

	t.Run("each caller gets the answer and the job of a request of its own", func(t *testing.T) {
		g := newGathering(t, drive, r, call{})
		for _, j := range []newJob{{ID: "done", Text: "x"}, {ID: "dead", Text: "die"}} {
			g.submit(j).ok(t)
			g.result(j.ID)
		}
		for name, test := range map[string]struct {
			job   newJob
			paths []string
		}{
			"bytes":         {newJob{Base64: []byte("\xff\x00"), ContentType: "image/png", Headers: map[string]string{"To": " Zoë", "none": ""}}, combinedOnly},
			"empty":         {newJob{Base64: []byte{}}, combinedOnly},
			"text":          {newJob{Text: "\ufeff\"Grüße\"\u2028\x00\r\n"}, combinedOnly},
			"JSON":          {newJob{JSON: map[string]any{"a": []any{"<ü>\n", 1e100, nil}}}, combinedOnly},
			"options":       {newJob{Text: "x", Priority: "high", Group: "g", Lane: "default", Tag: "t", MaxAttempts: 2, Timeout: 90}, combinedOnly},
			"scheduled":     {newJob{Text: "x", RunAt: time.Now().Add(time.Hour).Unix()}, combinedOnly},
			"with warnings": {newJob{Text: "x", ContentType: "application/x-ndjson"}, combinedOnly},
			"known":         {newJob{ID: "done", Text: "x"}, combinedOnly},
			"other work":    {newJob{ID: "done", Text: "y"}, combinedFirst},
			"dead":          {newJob{ID: "dead", Text: "die"}, combinedFirst},
			"unknown lane":  {newJob{Text: "x", Lane: "mails"}, combinedFirst},
			"invalid":       {newJob{Text: "x", ContentType: "a b"}, combinedFirst},
			"large":         {newJob{Base64: make([]byte, 7000)}, aloneOnly},
		} {
			want := g.submit(test.job)
			g.submit(neighbor).ok(t) // an answer with a warning has no offer
			ends := g.gather(pass, neighbor, test.job, neighbor)
			got := ends[1]
			require.Equal(t, test.paths, g.routesOf(got.ID), name)
			require.Equal(t, combinedOnly, g.routesOf(ends[2].ok(t).ID), name)
			if want.Error == "" && want.State == "waiting" {
				await.True(t, "both jobs run", func() bool { return len(r.runsOf(got.ID)) > 0 && len(r.runsOf(want.ID)) > 0 })
				combined, alone := r.runsOf(got.ID)[0], r.runsOf(want.ID)[0]
				require.Equal(t, []any{string(alone.Body), alone.ContentType, alone.Header}, []any{string(combined.Body), combined.ContentType, combined.Header}, name)
			}
			got.ID = want.ID
			require.Equal(t, want, got, name)
		}
	})
	t.Run("jobs of one batch share an id or a unique key", func(t *testing.T) {
		g, later := newGathering(t, drive, r, call{}), time.Now().Add(time.Hour).Unix()
		twice, keyed := newJob{ID: "twice", Text: "x", RunAt: later}, newJob{Text: "x", UniqueKey: "key", RunAt: later}
		ends := g.gather(pass, twice, twice, newJob{ID: "twice", Text: "y"}, keyed, keyed)
		require.Equal(t, []bool{false, true}, []bool{ends[0].ok(t).Known, ends[1].ok(t).Known})
		require.True(t, ends[2].IDTaken)
		require.Equal(t, []string{"", ends[3].ID}, []string{ends[3].ok(t).Replaced, ends[4].ok(t).Replaced})
	})
	t.Run("many callers get their own receipts from bounded batches", func(t *testing.T) {
		g := newGathering(t, drive, r, call{})
		var jobs []newJob
		for n := range 600 {
			jobs = append(jobs, newJob{ID: fmt.Sprint("many-", n), Text: strings.Repeat("x", 1+n/500*4000)})
		}
		for n, end := range g.gather(pass, jobs...) {
			require.Equal(t, []any{jobs[n].ID, false}, []any{end.ok(t).ID, end.Known})
			require.Len(t, g.routesOf(end.ID), 1)
		}
		require.Less(t, len(g.seen()), 100)
	})
	t.Run("a lost answer creates no second job", func(t *testing.T) {
		g := newGathering(t, drive, r, call{})
		for _, end := range g.gather(loseAnswer, neighbor, neighbor) {
			require.False(t, end.ok(t).Known)
			require.Equal(t, combinedFirst, g.routesOf(end.ID))
		}
	})
	for _, status := range []int{200, 302, 404, 500} {
		t.Run(fmt.Sprint("a gateway that answers a batch with ", status, " fails no call, and gets no further batch"), func(t *testing.T) {
			g := newGathering(t, drive, r, call{RetryFor: 1e-9})
			for _, paths := range [][]string{combinedFirst, aloneOnly} {
				require.Equal(t, paths, g.routesOf(g.gather(reply(status, "a page"), neighbor, neighbor)[0].ok(t).ID))
			}
		})
	}
	t.Run("a job keeps the headers of its client", func(t *testing.T) {
		g := newGathering(t, drive, r, call{Headers: map[string]string{"Workpull-Header-Tenant": "ann"}})
		id := g.gather(pass, neighbor, neighbor)[0].ok(t).ID
		await.True(t, "the job runs", func() bool { return len(r.runsOf(id)) > 0 })
		require.Equal(t, "ann", r.runsOf(id)[0].Header["tenant"])
	})
	t.Run("nothing is combined without an offer", func(t *testing.T) {
		g := newGathering(t, drive, r, call{Headers: map[string]string{"X-Workpull-Token": "has a warning"}})
		require.Equal(t, aloneOnly, g.routesOf(g.gather(pass, neighbor, neighbor)[0].ok(t).ID))
	})
	t.Run("a job without room is sent alone, and its neighbor is answered", func(t *testing.T) {
		g := newGathering(t, drive, newRig(t, map[string]string{podenv.MaxPending: "2"}), call{RetryFor: 1e-9})
		known := newJob{ID: "known", Text: "x"}
		g.submit(known).ok(t)
		ends := g.gather(pass, neighbor, known)
		require.Equal(t, combinedFirst, g.routesOf(ends[0].fails(t, "unavailable", "maxPending").ID))
		require.True(t, ends[1].ok(t).Known)
	})
}

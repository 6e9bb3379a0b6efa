package model

import (
	"encoding/binary"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/testing/pgtest"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/queue/memory"
	"github.com/workpull/operator/queue/pebble"
	"github.com/workpull/operator/queue/postgres"
	"github.com/workpull/operator/workpull"
)

// reads fails unless a join, or a caller without a name, reads some outcomes.
func (r *rig) reads(tag, join, want string) {
	found, gone := r.outcomes(tag, join, 2)
	var got []string
	for _, o := range found {
		got = append(got, strings.TrimSpace(fmt.Sprintf("%s %s %s", o.ID, o.State, o.Body)))
	}
	if gone {
		got = []string{"gone"}
	}
	if strings.Join(got, ", ") != want {
		violated("%q reads %q of the tag %s, wanted %q", join, got, tag, want)
	}
}

func TestTheTagsAndKeysThatV060HasStoredKeepTheirMeaning(t *testing.T) {
	const pages = "page-1 confirmed result of page 1, page-2 confirmed result of page 2, page-3 confirmed result of page 3, page-4 dead, page-5 "
	paused := must(lanes.New(lanes.Config{Lanes: []lanes.Lane{{Name: job.DefaultLane, Paused: true}}}))
	noJobRuns := workpull.WithReliableLanes(paused, func(string) string { return "pool" }, func(o job.Options, _ []byte) job.Options { return o })
	for name, open := range map[string]func(*testing.T) (queue, func()){
		"pebble": func(t *testing.T) (queue, func()) {
			dir := t.TempDir()
			require.NoError(t, exec.CommandContext(t.Context(), "tar", "-xzf", "../../queue/pebble/testdata/pebble-7bfb39d6.tar.gz", "-C", dir).Run())
			q := pebble.New(dir + "/queue")
			return inRealTime(q, func() { require.NoError(t, q.Close()) })
		},
		"postgres": func(t *testing.T) (queue, func()) {
			q := postgres.New(pgtest.Shared(t).Restore(t, "../../queue/postgres/testdata/schema-8.sql"), "default/sample")
			return inRealTime(q, func() { require.NoError(t, q.Close()) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Empty(t, withRig(t, func() (queue, func()) { return open(t) }, func(r *rig) {
				detail := func(id string) job.Detail { return must(workpull.Lookup(r.ctx, r.producer, id)).Detail }
				r.sleep(settling)
				if r.reads("doc-7", "total", pages+"waiting"); detail("total") != job.AwaitsTag {
					violated("the join does not wait")
				}
				r.submit(offer{"page-6", job.Options{Tag: "doc-7"}})
				r.cancelAll("page-5", "page-6")
				if r.sleep(settling); detail("total") == job.AwaitsTag {
					violated("the join still waits")
				}
				r.submit(offer{"next", job.Options{Tag: "doc-7"}}, offer{"edit-3", job.Options{UniqueKey: "doc-7", Kind: "reindex"}})
				if r.sleep(settling); detail("edit-2") != job.Replaced {
					violated("the stored job of the key is not replaced")
				}
				r.restartProducer()
				r.sleep(settling)
				r.reads("doc-7", "total", pages+"dropped, page-6 dropped")
				r.reads("doc-7", "", "next waiting")
			}, noJobRuns))
		})
	}
}

func (r *rig) cancelAll(ids ...string) {
	for _, id := range ids {
		must(workpull.Cancel(r.ctx, r.producer, id))
	}
}

// The sample stores lack these states of a tag. Each has an outcome of the job 1 and of the job 2.
func TestEachStateOfATagOfV060IsReadAndRemoved(t *testing.T) {
	const times = `"began":"2000-01-01T00:00:00Z","changed":"2000-01-01T00:00:00Z"}`
	for name, c := range map[string]struct{ summary, before, after string }{
		"open":      {`{"confirmed":2,"outcomes":2,`, "1 confirmed, 2 confirmed", "1 confirmed, 2 confirmed, new confirmed 1"},
		"joined":    {`{"confirmed":2,"outcomes":2,"closed":2,`, "1 confirmed, 2 confirmed", "new confirmed 1"},
		"used anew": {`{"confirmed":1,"outcomes":1,"garbage":1,"since":1,`, "2 confirmed", "2 confirmed, new confirmed 1"},
		"cut":       {`{"confirmed":2,"outcomes":1,"garbage":1,"since":1,"cut":true,`, "gone", "gone"},
	} {
		t.Run(name, func(t *testing.T) {
			require.Empty(t, withRig(t, func() (queue, func()) { return queueOfV060(t, c.summary+times) }, func(r *rig) {
				r.sleep(settling)
				r.reads("t", "", c.before)
				r.submit(offer{"new", job.Options{Tag: "t"}}, offer{"join", job.Options{After: "t"}})
				r.sleep(settling)
				r.end("new", confirm("1"))
				r.sleep(settling)
				r.reads("t", "join", c.after)
				r.end("join", confirm("1"))
				if r.sleep(7*day + 3*time.Hour); r.recordBytes() > 0 {
					violated("the queue still has the records %v", must(r.queue.Records(r.ctx, "", "~")))
				}
			}))
		})
	}
}

func queueOfV060(t *testing.T, summary string) (queue, func()) {
	t.Helper()
	q := memory.New(t.Name())
	_, epoch, err := q.Load(t.Context())
	require.NoError(t, err)
	var stores []workpull.StoreRequest
	ids, records := []string{"1", "2"}, []workpull.Record{{Key: "gt", Value: []byte(summary)}}
	for i, id := range ids {
		stores = append(stores, must(workpull.NewStoreRequest(id, 0, must(workpull.NewReliablePayload("job", nil)))))
		key := binary.BigEndian.AppendUint64([]byte("ot\x00"), uint64(1+i))
		records = append(records, workpull.Record{Key: string(key), Value: []byte(`{"id":"` + id + `","state":"confirmed"}`)})
	}
	must(q.Commit(t.Context(), epoch, workpull.NewWorkBatch(stores, ids, ids).WithRecords(nil, records)))
	return q, func() { memory.Drop(t.Name()) }
}

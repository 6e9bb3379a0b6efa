package model

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull"
)

// onEachStore is onEachQueue without the producer that has no queue.
func onEachStore(t *testing.T, test func(*rig), options ...workpull.ProducerOption) {
	t.Helper()
	onEachQueue(t, func(t *testing.T, q newQueue) {
		if !strings.HasSuffix(t.Name(), "/none") {
			require.Empty(t, withRig(t, q, test, options...))
		}
	})
}

func (r *rig) lookUp(id string) job.Info { return must(workpull.Lookup(r.ctx, r.producer, id)) }

// result returns a job's result, or the kind of its error.
func (r *rig) result(id string) string {
	result, err := workpull.Result(r.ctx, r.producer, id)
	switch {
	case errors.Is(err, workpull.ErrResultGone):
		return "gone"
	case errors.Is(err, workpull.ErrUnknownJob):
		return "unknown"
	}
	check(err)
	return string(result.Body)
}

func (r *rig) hasBody(id string) bool {
	_, err := workpull.Payload(r.ctx, r.producer, id)
	if !errors.Is(err, workpull.ErrUnknownJob) {
		check(err)
	}
	return err == nil
}

func (r *rig) listed(state job.State) (ids []string) {
	for filter := (job.Filter{State: state, Limit: job.MaxLimit}); ; {
		page := must(workpull.List(r.ctx, r.producer, filter))
		for i := range page.Jobs {
			ids = append(ids, page.Jobs[i].ID)
		}
		if filter.After = page.Next; page.Next == "" {
			return ids
		}
	}
}

func expect(what string, got, want any) {
	if fmt.Sprint(got) != fmt.Sprint(want) {
		violated("%s: %v, wanted %v", what, got, want)
	}
}

func TestTheCauseOfAnEndOutlastsRestartsAndManyOtherJobs(t *testing.T) {
	onEachStore(t, func(r *rig) {
		r.sleep(settling)
		accepted := time.Now()
		r.submit(offer{"export", job.Options{Kind: "export", Group: "17", Deadline: accepted.Add(time.Hour)}}, offer{"dead", job.Options{}},
			offer{"old", job.Options{UniqueKey: "k", RunAt: accepted.Add(time.Hour)}}, offer{"unwanted", job.Options{RunAt: accepted.Add(time.Hour)}})
		r.sleep(time.Minute)
		r.end("export", func(d *workpull.Delivery) proto.Message { return must(workpull.NewRejected(d, "S3 said SlowDown")) })
		r.end("dead", die)
		r.submit(offer{"new", job.Options{UniqueKey: "k", RunAt: accepted.Add(20 * day)}})
		r.sleep(settling)
		r.restartProducer()
		r.sleep(settling)
		r.cancelAll("unwanted")
		check(workpull.Drop(r.ctx, r.producer, "dead"))
		r.sleep(30 * time.Minute)
		expect("the body of a job that was loaded", r.hasBody("unwanted"), true)
		r.sleep(time.Hour)

		r.handle(confirm("1"))
		r.submit(offers("thumbnail-", 300, func(string) job.Options { return job.Options{} })...)
		r.sleep(6 * day)
		r.restartProducer()
		expect("dropped jobs", r.listed(job.Dropped), "[export dead unwanted old]")
		expect("confirmed jobs", len(r.listed(job.Confirmed)), 300)
		expect("causes", []job.Detail{r.lookUp("export").Detail, r.lookUp("dead").Detail, r.lookUp("unwanted").Detail, r.lookUp("old").Detail},
			"[expired discarded canceled replaced]")
		expect("successor", r.lookUp("old").ReplacedBy, "new")
		export := r.lookUp("export")
		expect("export", []any{export.Kind, export.Group, export.Reason, len(export.Failures), export.Pod, export.Revision}, "[export 17 S3 said SlowDown 1 pod revision]")
		expect("times", []time.Duration{export.Accepted.Sub(accepted).Round(time.Second), export.Started.Sub(accepted).Round(time.Second), export.Confirmed.Sub(accepted).Round(time.Minute)}, "[0s 0s 1h0m0s]")
		expect("an old job's data", []any{r.result("thumbnail-7"), r.hasBody("thumbnail-7"), r.result("export")}, "[gone false unknown]")

		r.sleep(day + 2*time.Hour)
		expect("jobs after a week", len(r.listed(job.Confirmed))+len(r.listed(job.Dropped)), 0)
		expect("bytes after a week", r.recordBytes(), 0)
	}, workpull.WithReliableWorkerPods(func(string) (string, string) { return "pod", "revision" }))
}

// A set goes at once when its tag has begun another, and it holds the only copy of its members' results.
func TestAResultOutlastsItsSet(t *testing.T) {
	const resultBytes = 50_000
	onEachStore(t, func(r *rig) {
		r.handle(func(d *workpull.Delivery) proto.Message {
			return confirm(d.MessageID() + strings.Repeat(" ", resultBytes))(d)
		})
		for _, id := range []string{"a", "b", "c"} {
			r.submit(offer{id, job.Options{Tag: "t"}})
			r.sleep(settling)
			check(workpull.CloseSet(r.ctx, r.producer, "t"))
		}
		r.restartProducer()
		r.sleep(55 * time.Minute)
		expect("results", strings.Fields(r.result("a")+r.result("b")+r.result("c")), "[a b c]")
		expect("copies of the results", r.recordBytes()/resultBytes, 3)
		r.sleep(time.Hour)
		expect("results after their retention", r.result("a")+" "+r.result("c"), "gone gone")
		expect("results that a join may still read", r.recordBytes()/resultBytes, 1)
	})
}

func TestWithoutAHistoryResultsStay(t *testing.T) {
	onEachStore(t, func(r *rig) {
		r.handle(func(d *workpull.Delivery) proto.Message { return confirm(strings.TrimPrefix(d.MessageID(), "none"))(d) })
		r.submit(offer{"a", job.Options{}}, offer{"none", job.Options{}})
		r.sleep(settling)
		r.restartProducer()
		expect("at once", []any{r.result("a"), r.result("none"), r.result("other"), r.hasBody("a"), r.lookUp("a").State}, "[a  unknown false confirmed]")
		_, err := workpull.List(r.ctx, r.producer, job.Filter{State: job.Confirmed})
		expect("a list", strings.Contains(fmt.Sprint(err), "the history is off"), true)
		r.sleep(2 * time.Hour)
		expect("bytes after the retention", r.recordBytes(), 0)
	}, workpull.WithReliableRecords(workpull.RecordLimits{}))
}

package workpull

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/ended"
)

// endedRecords is what a controller knows of the records of ended jobs, for one load of a complete queue.
type endedRecords struct {
	*ended.Journal
	leftovers  leftovers
	erasures   erasures
	cataloging atomic.Bool
}

// recordsOf returns the records of a controller that has loaded a complete queue, or nil.
func recordsOf(p *core.Producer) *endedRecords {
	records, _ := p.Records().(*endedRecords)
	return records
}

// due reports whether a commit would remove something.
func (r *endedRecords) due() bool { return r.Due() || r.leftovers.due() || r.erasures.first() != nil }

// loadEnded reads the journal of a queue that has just loaded some jobs.
func (q queueClient) loadEnded(ctx context.Context, jobs []UnconfirmedMessage) (records *endedRecords, err error) {
	limits := ended.Limits{Age: q.producer.HistoryAge, Retention: q.producer.Results.Retention, Room: q.recordLimits.Room, ResultRoom: q.recordLimits.ResultRoom}
	if limits.Room == nil {
		limits.Room = func(int64) int64 { return DefaultHistoryBytes }
	}
	read := func(ctx context.Context, in ended.Range, bytes int) ([]ended.Row, bool, error) {
		page, more, err := readRecords(ctx, q.store, in.From, in.To, bytes)
		rows := make([]ended.Row, len(page))
		for i, r := range page {
			rows[i] = ended.Row{Key: r.Key, Value: r.Value}
		}
		return rows, more, err
	}
	held := func(after uint64) uint64 {
		if i := sort.Search(len(jobs), func(i int) bool { return jobs[i].sequence > after }); i < len(jobs) {
			return jobs[i].sequence
		}
		return 0
	}
	records = &endedRecords{}
	if records.Journal, err = ended.Load(ctx, read, limits, held); err != nil {
		return nil, fmt.Errorf("read the records of finished jobs: %w", err)
	}
	return records, records.leftovers.load(ctx, q.store)
}

// planRecords returns the records that a commit changes, and a function to call once the queue has stored them.
func (q queueClient) planRecords(ctx context.Context, o *core.QueueOperation) (w *recordWriter, stored func(), err error) {
	records := o.Records.(*endedRecords)
	if err := q.completeRecords(ctx, o, records); err != nil {
		return nil, nil, err
	}
	w = &recordWriter{need: o.Need, retention: q.producer.Results.Retention}
	if q.queueInMemory { // each room must bound its own bytes, so a set and the journal share no result
		w.retention = 0
	}
	for _, c := range o.Entries {
		w.entry(c)
	}
	w.tags(o.Tags)
	if q.queueInMemory {
		w.resultKeys = nil
	}
	next, err := records.leftovers.sweep(ctx, q.store, w)
	if err != nil {
		return nil, nil, err
	}
	endings := make([]ended.Ending, len(o.Ended))
	for i := range o.Ended {
		e := &o.Ended[i]
		endings[i] = ended.Ending{Record: &e.Record, Body: ended.Body(e.Body), ResultKey: w.resultKeys[e]}
		if e.HasResult {
			w.resultIDs = append(w.resultIDs, e.ID)
		}
		if e.Body = (core.Payload{}); e.HasResult && endings[i].ResultKey == "" {
			endings[i].Result = w.encodeResult(e.Result)
		}
	}
	if w.err != nil {
		return nil, nil, fmt.Errorf("encode a record: %w: %w", w.err, ErrQueueConflict)
	}
	changes := records.Plan(endings, q.withPods(o.Runs), o.Cursor, len(o.Stores) > 0)
	erased, err := q.planErasure(ctx, records, w, changes)
	if err != nil {
		return nil, nil, fmt.Errorf("erase records: %w", err)
	}
	for _, in := range changes.Sweeps {
		w.sweeps = append(w.sweeps, Sweep{in.From, in.To, ended.MaxSwept})
	}
	for _, row := range changes.Rows {
		w.add(Record{Key: row.Key, Value: row.Value, Once: !changes.Replaces}, nil)
	}
	for _, row := range changes.Results {
		w.add(Record{Key: row.Key, Value: row.Value, Need: w.need, Once: true}, nil)
	}
	return w, func() {
		records.Apply(changes)
		records.leftovers.next.Store(next)
		erased()
	}, nil
}

func (w *recordWriter) encodeResult(r *core.Result) []byte {
	value, err := proto.Marshal(codec.EncodeResult(r))
	if w.err == nil {
		w.err = err
	}
	return value
}

// completeRecords adds to the records of a commit what the controller does not have in memory.
func (q queueClient) completeRecords(ctx context.Context, o *core.QueueOperation, records *endedRecords) error {
	var failed, paged []*core.Ended
	for i := range o.Ended {
		e := &o.Ended[i]
		if e.Accepted.IsZero() {
			e.Accepted = records.Accepted(e.Sequence)
		}
		if e.FailuresPaged {
			failed = append(failed, e)
		}
		if e.BodyPaged {
			paged = append(paged, e)
		}
	}
	err := q.readProgress(ctx, idsOf(failed), func(i int, row progressRow) error {
		last, _ := keepFailures(row, job.MaxFailures)
		stored, err := progressRow(last).decode()
		failed[i].SetFailures(q.joinFailures(stored.Failures, failed[i].Unpaged))
		return err
	})
	if err != nil {
		return fmt.Errorf("read the failures of ended jobs: %w", err)
	}
	q.addBodies(ctx, QueueEpoch{o.Epoch}, paged)
	q.addPods(o.Ended)
	return nil
}

func idsOf(jobs []*core.Ended) []string {
	ids := make([]string, len(jobs))
	for i, e := range jobs {
		ids[i] = e.ID
	}
	return ids
}

// bodiesTimeout bounds the time for which a commit waits for bodies.
const bodiesTimeout = time.Second

// addBodies reads a bounded page of bodies. The records go without the others, because the history must not hold up jobs.
func (q queueClient) addBodies(ctx context.Context, epoch QueueEpoch, jobs []*core.Ended) {
	if len(jobs) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(WithPayloadsLimit(ctx, ended.CommitBodyBytes), bodiesTimeout)
	defer cancel()
	payloads, _ := q.store.Payloads(ctx, epoch, idsOf(jobs)) // if the queue fails, the commit says so
	for i := range min(len(payloads), len(jobs)) {
		jobs[i].Body = payloads[i].payload
	}
}

// addPods names the pods of the workers, because the producer forgets them once they are gone.
func (q queueClient) addPods(all []core.Ended) {
	if q.podOf == nil {
		return
	}
	var worker, pod, revision string
	for i := range all {
		e := &all[i]
		for n := range e.Failures {
			e.Failures[n].Pod, e.Failures[n].Revision = q.podOf(e.Failures[n].Worker)
		}
		if e.Worker != worker { // a worker confirms many jobs at once
			worker = e.Worker
			pod, revision = q.podOf(worker)
		}
		e.Pod, e.Revision = pod, revision
	}
}

// withPods returns a copy of some runs with the pods of their workers.
func (q queueClient) withPods(runs []ended.Run) []ended.Run {
	runs = slices.Clone(runs)
	for i := 0; i < len(runs) && q.podOf != nil; i++ {
		runs[i].Pod, runs[i].Revision = q.podOf(runs[i].Worker)
	}
	return runs
}

// tidy has old records removed, also while no job causes a commit.
func (c *producerController) tidy(now time.Duration) {
	records := recordsOf(c.core)
	if c.endpoint.records.Store(records); records != nil && records.due() {
		c.core.Tidy(now)
	}
	if records != nil && records.LacksCatalog() && records.cataloging.CompareAndSwap(false, true) {
		go records.catalog(c.queueCtx)
	}
}

// catalogTimeout bounds the reading of one segment.
const catalogTimeout = time.Minute

// catalog makes the catalog of a segment. After an error, which a search reports too, it lets some time pass before the next try.
func (r *endedRecords) catalog(ctx context.Context) {
	defer r.cataloging.Store(false)
	ctx, cancel := context.WithTimeout(ctx, catalogTimeout)
	defer cancel()
	if r.MakeCatalog(ctx) != nil {
		<-ctx.Done()
	}
}

package queuetest

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/workpull/operator/workpull"
)

// afterAllKeys is greater than the key of any record.
var afterAllKeys = strings.Repeat("\xff", workpull.MaxRecordKeyBytes+1)

// recorder is a writer of records.
type recorder struct {
	*store
	queue workpull.RecordWorkQueue
	epoch workpull.QueueEpoch
	jobs  int // that it has loaded
}

// values are those of records, by their keys. In a change, an empty one removes its record.
type values map[string]string

func (v values) records() (records []workpull.Record) {
	for key, value := range v {
		records = append(records, workpull.Record{Key: key, Value: []byte(value)})
	}
	return records
}

// numbered returns the records from one number up to before another.
func numbered(from, to int) values {
	v := values{}
	for n := from; n < to; n++ {
		v[numberedKey(n)] = "12345"
	}
	return v
}

func numberedKey(n int) string { return fmt.Sprintf("key %04d", n) }

// recorder opens the store and loads it.
func (s *store) recorder() recorder {
	s.Helper()
	queue, _ := s.open().(workpull.CompleteWorkQueue)
	s.needsComplete()
	ctx, cancel := bounded()
	defer cancel()
	state, epoch, err := queue.Load(ctx)
	if err != nil {
		s.Fatalf("load: %v", err)
	}
	return recorder{s, queue, epoch, state.Len()}
}

func (r recorder) commit(batch workpull.WorkBatch, wanted error) {
	r.Helper()
	ctx, cancel := bounded()
	defer cancel()
	if _, err := r.queue.Commit(ctx, r.epoch, batch); !errors.Is(err, wanted) {
		r.Fatalf("commit in epoch %d: %v, wanted %v", r.epoch.Value(), err, wanted)
	}
}

func (r recorder) change(v values, sweeps ...workpull.Sweep) {
	r.Helper()
	r.commit(workpull.WorkBatch{}.WithRecords(sweeps, v.records()), nil)
}

// wantPage fails unless the first page of a range has exactly these records, in order.
func (r recorder) wantPage(from, to string, limit int, wanted values) {
	r.Helper()
	ctx, cancel := bounded()
	defer cancel()
	page, err := r.queue.Records(workpull.WithPayloadsLimit(ctx, limit), from, to)
	if err != nil || len(page) != len(wanted) {
		r.Fatalf("%d records from %s to %s: %v, wanted %d", len(page), short(from), short(to), err, len(wanted))
	}
	for i, key := range slices.Sorted(maps.Keys(wanted)) {
		got := page[i]
		if got.Key != key || !bytes.Equal(got.Value, []byte(wanted[key])) || got.Need != workpull.NeedsNoRoom {
			r.Fatalf("record %d is %s with %s, wanted %s with %s and no flag", i, short(got.Key), short(string(got.Value)), short(key), short(wanted[key]))
		}
		clear(got.Value) // the queue must have given a copy
	}
}

func (r recorder) want(wanted values) {
	r.Helper()
	r.wantPage("", afterAllKeys, math.MaxInt, wanted)
}

// recordsKept checks that the last value of each key outlives loads and restarts, whatever the bytes are.
func recordsKept(s *store) {
	r := s.recorder()
	r.want(nil)
	kept := values{"\x00": "\x00", "a": "'", "a\x00": strings.Repeat("\x00\xff", 1<<19), "A": "\x80", afterAllKeys[1:]: "last"}
	r.change(values{"a": "replaced", "removed": "x", "emptied": "x"})
	r.change(kept)
	r.commit(workpull.WorkBatch{}.WithRecords(nil, []workpull.Record{
		{Key: "removed"}, {Key: "emptied", Value: []byte{}}, {Key: "absent"},
		{Key: "result", Value: []byte("r"), Need: workpull.NeedsResultRoom}, {Key: "entry", Value: []byte("e"), Need: workpull.NeedsJobRoom},
	}), nil)
	kept["result"], kept["entry"] = "r", "e"
	r.want(kept)
	s.recorder().want(kept)
	s.closeAll()
	s.recorder().want(kept)
	s.another().recorder().want(nil)
}

// recordsAtomic checks that a batch changes its records only if it changes its jobs too.
func recordsAtomic(s *store) {
	r := s.recorder()
	before, changes := values{"replaced": "old", "removed": "x", "swept": "x"}, values{"new": "x", "replaced": "new", "removed": ""}
	r.change(before)
	payload, err := workpull.NewReliablePayload("type", []byte("payload"))
	request, invalid := workpull.NewStoreRequest("job", 0, payload)
	if err := errors.Join(err, invalid); err != nil {
		s.Fatal(err)
	}
	accepting := func(id string) workpull.WorkBatch {
		batch := workpull.NewWorkBatch([]workpull.StoreRequest{request}, []string{id}, nil)
		return batch.WithRecords([]workpull.Sweep{{From: "s", To: "t", Limit: 1}}, changes.records())
	}
	for jobs, step := range []struct {
		accepts string
		err     error
		records values
	}{{"unknown", workpull.ErrQueueConflict, before}, {"job", nil, values{"new": "x", "replaced": "new"}}} {
		r.commit(accepting(step.accepts), step.err)
		r.want(step.records)
		s.closeAll()
		if r = s.recorder(); r.jobs != jobs {
			s.Fatalf("%d jobs were loaded, wanted %d", r.jobs, jobs)
		}
		r.want(step.records)
	}
}

// recordsFenced checks that only the latest epoch changes records, and that every writer reads them.
func recordsFenced(s *store) {
	old, kept := s.recorder(), values{"kept": "x"}
	old.change(kept)
	latest := s.recorder()
	unissued, err := workpull.NewQueueEpoch(latest.epoch.Value() + 1)
	if err != nil {
		s.Fatal(err)
	}
	for _, old.epoch = range []workpull.QueueEpoch{old.epoch, {}, unissued} {
		old.commit(workpull.WorkBatch{}.WithRecords(nil, values{"kept": "", "new": "x"}.records()), workpull.ErrQueueFenced)
		old.commit(workpull.WorkBatch{}.WithRecords([]workpull.Sweep{{To: afterAllKeys, Limit: 1}}, nil), workpull.ErrQueueFenced)
	}
	old.want(kept)
	latest.want(kept)
}

// recordsPaged checks that a page ends exactly at one of its three bounds. The controller takes any other for the last.
func recordsPaged(s *store) {
	const all = workpull.MaxPage + 10
	r := s.recorder()
	r.change(numbered(0, all))
	r.want(numbered(0, workpull.MaxPage))
	r.wantPage(numberedKey(workpull.MaxPage-1)+"\x00", afterAllKeys, math.MaxInt, numbered(workpull.MaxPage, all))
	r.wantPage(numberedKey(3), numberedKey(7), math.MaxInt, numbered(3, 7))
	r.wantPage(numberedKey(3), numberedKey(3), math.MaxInt, nil)
	r.wantPage(numberedKey(7), numberedKey(3), math.MaxInt, nil)
	for limit, records := range map[int]int{1: 1, 10: 2, 11: 3} {
		r.wantPage("", afterAllKeys, limit, numbered(0, records))
	}
}

// recordsSwept checks that a sweep removes the first records of its range, and none that its own batch writes.
func recordsSwept(s *store) {
	sweep := func(from, to, limit int) workpull.Sweep {
		return workpull.Sweep{From: numberedKey(from), To: numberedKey(to), Limit: limit}
	}
	r, other := s.recorder(), s.another().recorder()
	r.change(numbered(0, 1000))
	other.change(numbered(0, 10))
	left := values{numberedKey(2): "again", numberedKey(500): "again"}
	r.change(left, sweep(1, 10, 3), sweep(10, 20, math.MaxInt), sweep(20, 30, 0), sweep(30, 1000, 960), sweep(2000, 3000, 1))
	for _, kept := range []values{numbered(0, 1), numbered(4, 10), numbered(20, 30), numbered(990, 1000)} {
		maps.Copy(left, kept)
	}
	r.want(left)
	other.want(numbered(0, 10))
	s.closeAll()
	r = s.recorder()
	r.want(left)
	r.change(nil, workpull.Sweep{To: afterAllKeys, Limit: len(left)})
	r.want(nil)
}

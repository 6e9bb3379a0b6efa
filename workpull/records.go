package workpull

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// The keys of the records begin with one of these letters. Queues store them, so they must never change. Package
// ended has the letters a to d, h to k, m, v and w, and ErasureKey has z.
const (
	entryRecord    = "e" // + name: storedEntry
	stateRecord    = "f" // + name: core.EntryState
	leftoverRecord = "l" // + time + a number + what the keys of a set's results begin with: how many to sweep
	knownRecord    = "n" // + tag + 0 + number of the set + id, or the hash of a long one: core.KnownMember, big endian
	outcomeRecord  = "p" // + tag + 0 + number of the set + store sequence: the summary of an ended.Record
	resultRecord   = "q" // + the same: wire.Result
	tagRecord      = "s" // + tag + 0 + a part of the tag
	reviewRecord   = "t" // + shelf + time + number of the set + tag: one byte
	shelvesRecord  = "u" // core.ShelfBytes

	// v0.6.0 has begun these. They belong to a tag's set 0.
	firstSummaryRecord = "g" // + tag: firstSummary
	firstOutcomeRecord = "o" // + tag + 0 + store sequence: storedOutcome
	firstResultRecord  = "r" // + the same: wire.Result
)

// storedEntry is the JSON form of core.Entry.
type storedEntry struct {
	job.Schedule
	Manifest bool            `json:"manifest,omitempty"`
	TypeURL  string          `json:"type"`
	Payload  []byte          `json:"payload"`
	Options  json.RawMessage `json:"options"`
	Lifetime time.Duration   `json:"lifetime,omitempty"`
	StartBy  time.Duration   `json:"startBy,omitempty"`
}

// recordWriter collects the changes of a commit, and its first error.
type recordWriter struct {
	sweeps  []Sweep
	records []Record
	err     error

	need         Need                   // of the results
	retention    time.Duration          // of results
	resultKeys   map[*core.Ended]string // of the results that are stored in their sets
	resultIDs    []string               // of the jobs that have a result
	leftoversDue []int64
}

func (w *recordWriter) add(r Record, err error) {
	if w.records = append(w.records, r); w.err == nil {
		w.err = err
	}
}

func (w *recordWriter) put(key string, value any) {
	text, err := json.Marshal(value)
	w.add(Record{Key: key, Value: text}, err)
}

func (w *recordWriter) remove(key string) { w.add(Record{Key: key}, nil) }

func (w *recordWriter) putOrRemove(key string, value any, removes bool) {
	if removes {
		w.remove(key)
	} else {
		w.put(key, value)
	}
}

func (w *recordWriter) entry(c *core.EntryChange) {
	if c.Removed {
		w.records = append(w.records, Record{Key: entryRecord + c.Name}, Record{Key: stateRecord + c.Name})
		return
	}
	if w.put(stateRecord+c.Name, c.State); c.Defined {
		options, _ := joboption.Encode(c.Options) // without a time, options can always be encoded
		text, err := json.Marshal(storedEntry{c.Schedule, c.Manifest, c.Payload.TypeURL, c.Payload.Value, options, c.Lifetime, c.StartBy})
		w.add(Record{Key: entryRecord + c.Name, Value: text, Need: NeedsJobRoom}, err)
	}
}

// recordPageBytes is the size of the largest pages of records that the controller reads.
const recordPageBytes = 4 << 20

// records reads a page of records for the controller, and reports whether more may follow.
func (q queueClient) records(ctx context.Context, from, to string, bytes int) (page []Record, more bool, err error) {
	retry := q.retry
	if watch := retry.watch; watch != nil { // a read that succeeds does not show that the queue can write
		retry.watch = func(err error) {
			if err != nil {
				watch(err)
			}
		}
	}
	err = retry.do(ctx, func(ctx context.Context) (err error) {
		page, more, err = readRecords(ctx, q.store, from, to, bytes)
		return retryIfFull(err)
	})
	return page, more, err
}

func readRecords(ctx context.Context, queue RecordWorkQueue, from, to string, bytes int) (page []Record, more bool, err error) {
	page, err = queue.Records(WithPayloadsLimit(ctx, bytes), from, to)
	for _, r := range page {
		bytes -= len(r.Value)
	}
	return page, len(page) == MaxPage || bytes <= 0, err
}

// keyRange has the keys that are at least from and below to.
type keyRange struct{ from, to string }

// leastPageBytes is the size of the first page in which eachInRanges looks for a range.
const leastPageBytes = 512

// eachInRanges calls decode for the records in ascending ranges, with the index of their range. It reads once through
// all of them, so ranges that are empty or adjacent share a read. Its pages stay small while most of their records lie
// between the ranges.
func (q queueClient) eachInRanges(ctx context.Context, ranges []keyRange, decode func(int, Record) error) error {
	for next, from, bytes := 0, "", leastPageBytes; next < len(ranges); {
		page, more, err := q.records(ctx, max(from, ranges[next].from), ranges[len(ranges)-1].to, bytes)
		wanted := 0
		for _, r := range page {
			for r.Key >= ranges[next].to {
				next++
			}
			if from = r.Key + "\x00"; r.Key < ranges[next].from {
				continue
			}
			if err := decode(next, r); err != nil {
				return unreadable(r, err)
			}
			wanted++
		}
		if err != nil || !more {
			return err
		}
		if bytes = min(4*bytes, recordPageBytes); 2*wanted < len(page) {
			bytes = leastPageBytes
		}
	}
	return nil
}

// eachRecord calls decode for the records whose keys begin with a letter.
func (q queueClient) eachRecord(ctx context.Context, letter string, decode func(Record) error) error {
	return q.eachInRanges(ctx, []keyRange{{letter, string(rune(letter[0] + 1))}}, func(_ int, r Record) error { return decode(r) })
}

var errShortKey = errors.New("its key is too short")

func unreadable(r Record, err error) error {
	return fmt.Errorf("the record %q, which may need a later release: %w: %w", r.Key, err, ErrQueueConflict)
}

// loadEntries adds the periodic entries to a loaded state.
func (q queueClient) loadEntries(ctx context.Context, state *core.QueueState) error {
	indexes := map[string]int{}
	if err := q.eachRecord(ctx, entryRecord, func(r Record) error {
		var stored storedEntry
		if err := json.Unmarshal(r.Value, &stored); err != nil {
			return err
		}
		name := r.Key[len(entryRecord):]
		options, err := joboption.Decode(stored.Options)
		indexes[name] = len(state.Entries)
		state.Entries = append(state.Entries, core.StoredEntry{State: core.EntryState{Last: time.Now().UTC().Truncate(time.Second)}, Entry: &core.Entry{
			Name: name, Schedule: stored.Schedule, Manifest: stored.Manifest, Options: options, Lifetime: stored.Lifetime, StartBy: stored.StartBy,
			Payload: core.Payload{TypeURL: stored.TypeURL, Value: stored.Payload},
		}})
		return err
	}); err != nil {
		return err
	}
	return q.eachRecord(ctx, stateRecord, func(r Record) error {
		if at, ok := indexes[r.Key[len(stateRecord):]]; ok { // a salvaged queue may have only one of the two
			return json.Unmarshal(r.Value, &state.Entries[at].State)
		}
		return nil
	})
}

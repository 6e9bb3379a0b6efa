package workpull

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
)

// The keys of the records begin with one of these letters. Queues store them, so they must never change.
const (
	entryRecord   = "e" // + name: storedEntry
	stateRecord   = "f" // + name: core.EntryState
	summaryRecord = "g" // + tag: core.TagSummary
	outcomeRecord = "o" // + tag + 0 + store sequence: storedOutcome
	resultRecord  = "r" // + tag + 0 + store sequence: wire.Result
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

// storedOutcome is the JSON form of core.TagOutcome.
type storedOutcome struct {
	job.Info
	HasResult bool `json:"hasResult,omitempty"`
}

// memberKey returns the key of the outcome or the result of a tag's job. No tag has a zero byte.
func memberKey(record, tag string, sequence uint64) string {
	return string(binary.BigEndian.AppendUint64([]byte(record+tag+"\x00"), sequence))
}

func sequenceOf(memberKey string) uint64 {
	return binary.BigEndian.Uint64([]byte(memberKey[len(memberKey)-8:]))
}

// recordWriter collects the changes of a commit, and its first error.
type recordWriter struct {
	sweeps  []Sweep
	records []Record
	err     error
}

// encodeRecords returns the records that an operation changes.
func encodeRecords(o *core.QueueOperation) (w recordWriter) {
	for _, c := range o.Entries {
		w.entry(c)
	}
	for _, c := range o.Tags {
		w.tag(c)
	}
	return w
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

func (w *recordWriter) entry(c *core.EntryChange) {
	if c.Removed {
		w.records = append(w.records, Record{Key: entryRecord + c.Name}, Record{Key: stateRecord + c.Name})
		return
	}
	if w.put(stateRecord+c.Name, c.State); c.Defined {
		options, _ := joboption.Encode(c.Options) // without a time, options can always be encoded
		text, err := json.Marshal(storedEntry{c.Schedule, c.Manifest, c.Payload.TypeURL, c.Payload.Value, options, c.Lifetime, c.StartBy})
		w.add(Record{Key: entryRecord + c.Name, Value: text, Refusable: true}, err)
	}
}

func (w *recordWriter) tag(c *core.TagChange) {
	for _, record := range [...]string{outcomeRecord, resultRecord} {
		if c.Sweep > 0 {
			w.sweeps = append(w.sweeps, Sweep{From: memberKey(record, c.Name, 0), To: memberKey(record, c.Name, c.Since+1), Limit: c.Sweep})
		}
	}
	if c.Gone {
		w.records = append(w.records, Record{Key: summaryRecord + c.Name})
		return
	}
	w.put(summaryRecord+c.Name, c.TagSummary)
	for i := range c.Added {
		o := &c.Added[i]
		if w.put(memberKey(outcomeRecord, c.Name, o.Sequence), storedOutcome{o.Describe(), o.Result != nil}); o.Result != nil {
			value, err := proto.Marshal(codec.EncodeResult(o.Result))
			w.add(Record{Key: memberKey(resultRecord, c.Name, o.Sequence), Value: value, Dispensable: true}, err)
		}
	}
}

// loadRecords adds the periodic entries and the summaries of the tags to a loaded state.
func (q queueClient) loadRecords(ctx context.Context, state *core.QueueState) error {
	queue, ok := q.queue.(RecordWorkQueue)
	if !ok {
		return nil
	}
	entries := map[string]int{} // their indexes
	for from := entryRecord; ; {
		var page []Record
		if err := q.retry.do(ctx, func(ctx context.Context) (err error) {
			page, err = queue.Records(WithPayloadsLimit(ctx, 4<<20), from, outcomeRecord)
			return retryIfFull(err)
		}); err != nil || len(page) == 0 {
			return err
		}
		for _, r := range page {
			if err := decodeRecord(r, state, entries); err != nil {
				return fmt.Errorf("the record %q, which may need a later release: %w: %w", r.Key, err, ErrQueueConflict)
			}
		}
		from = page[len(page)-1].Key + "\x00"
	}
}

func decodeRecord(r Record, state *core.QueueState, entries map[string]int) error {
	switch name := r.Key[1:]; r.Key[:1] {
	case entryRecord:
		var stored storedEntry
		if err := json.Unmarshal(r.Value, &stored); err != nil {
			return err
		}
		options, err := joboption.Decode(stored.Options)
		entries[name] = len(state.Entries)
		state.Entries = append(state.Entries, core.StoredEntry{State: core.EntryState{Last: time.Now().UTC().Truncate(time.Second)}, Entry: &core.Entry{
			Name: name, Schedule: stored.Schedule, Manifest: stored.Manifest, Options: options, Lifetime: stored.Lifetime, StartBy: stored.StartBy,
			Payload: core.Payload{TypeURL: stored.TypeURL, Value: stored.Payload},
		}})
		return err
	case stateRecord:
		if at, ok := entries[name]; ok { // a salvaged queue may have only one of the two
			return json.Unmarshal(r.Value, &state.Entries[at].State)
		}
	case summaryRecord:
		state.Tags = append(state.Tags, core.StoredTag{Name: name})
		return json.Unmarshal(r.Value, &state.Tags[len(state.Tags)-1].TagSummary)
	}
	return nil
}

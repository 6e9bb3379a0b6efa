package workpull

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/ended"
)

// The records of a tag begin with tagRecord, the tag and a zero byte, which no tag has. One of these letters follows.
const (
	joinPart    = "j" // + store sequence: core.StoredJoin
	readersPart = "r" // core.Reader by the names of entries
	setPart     = "s" // + number: core.SetSummary
)

// storedOutcome is a member of a set. v0.6.0 has stored it as JSON.
type storedOutcome struct {
	job.Info
	HasResult bool `json:"hasResult,omitempty"`
}

func (o *storedOutcome) decode(value []byte) error {
	if value[0] == '{' {
		return json.Unmarshal(value, o)
	}
	var r ended.Record
	err := r.DecodeSummary(value)
	*o = storedOutcome{r.Info, r.HasResult}
	return err
}

func withNumber(key string, n uint64) string {
	return string(binary.BigEndian.AppendUint64([]byte(key), n))
}

// lastNumber returns the number with which a key ends.
func lastNumber(key string) uint64 { return binary.BigEndian.Uint64([]byte(key[len(key)-8:])) }

func tagKey(tag, part string) string { return tagRecord + tag + "\x00" + part }

// memberKeys returns what the keys of a set's outcomes and results begin with. A store sequence follows.
func memberKeys(set core.SetID) (outcomes, results string) {
	if set.Number == 0 {
		return firstOutcomeRecord + set.Tag + "\x00", firstResultRecord + set.Tag + "\x00"
	}
	name := withNumber(set.Tag+"\x00", set.Number)
	return outcomeRecord + name, resultRecord + name
}

// maxKeyedID is the length of the longest id that fits a key beside the longest tag.
const maxKeyedID = 100

// knownKey returns the key of a member's id. No id is empty, so the key of "" is below all keys of the set.
func knownKey(m core.MemberID) string {
	if len(m.ID) > maxKeyedID {
		sum := sha256.Sum256([]byte(m.ID))
		m.ID = m.ID[:maxKeyedID+1-len(sum)] + string(sum[:]) // longer than any id that is its own key
	}
	return withNumber(knownRecord+m.Tag+"\x00", m.Number) + m.ID
}

func reviewKey(r core.Review) string {
	return withNumber(withNumber(reviewRecord+string(rune('0'+r.Shelf)), uint64(r.Due)), r.Number) + r.Tag
}

// reviewKeyBytes is the length of a review's key without the tag.
const reviewKeyBytes = 18

func (w *recordWriter) tags(changes *core.TagChanges) {
	if changes.Empty() {
		return
	}
	w.resultKeys = map[*core.Ended]string{}
	for _, c := range changes.Sets {
		w.set(c)
	}
	for _, c := range changes.Joins {
		w.putOrRemove(withNumber(tagKey(c.Tag, joinPart), c.Sequence), c.StoredJoin, c.Gone)
	}
	for tag, readers := range changes.Readers {
		w.putOrRemove(tagKey(tag, readersPart), readers, len(readers) == 0)
	}
	for _, r := range changes.Unlisted {
		w.remove(reviewKey(r))
	}
	for _, r := range changes.Listed {
		w.add(Record{Key: reviewKey(r), Value: []byte{1}}, nil)
	}
	w.putOrRemove(shelvesRecord, changes.Bytes, changes.Bytes == core.ShelfBytes{})
}

func (w *recordWriter) set(c *core.SetChange) {
	outcomes, results := memberKeys(c.SetID)
	if c.Sweep > 0 {
		next := core.SetID{Tag: c.Tag, Number: c.Number + 1}
		w.sweeps = append(w.sweeps, Sweep{outcomes, outcomes + "\xff", c.Sweep}, Sweep{knownKey(core.MemberID{SetID: c.SetID}), knownKey(core.MemberID{SetID: next}), c.Sweep})
		w.sweepResults(results, c.Sweep, c.LastResult, c.Outcomes)
	}
	if c.New && c.Number == 0 {
		w.remove(firstSummaryRecord + c.Tag)
	}
	w.putOrRemove(withNumber(tagKey(c.Tag, setPart), c.Number), c.SetSummary, c.Gone)
	for _, o := range c.Added {
		known, err := binary.Append(nil, binary.BigEndian, c.Known(o))
		w.add(Record{Key: knownKey(core.MemberID{SetID: c.SetID, ID: o.ID}), Value: known}, err)
		if w.add(Record{Key: withNumber(outcomes, o.Sequence), Value: o.AppendOutcome(nil)}, nil); o.HasResult {
			w.resultKeys[o] = withNumber(results, o.Sequence)
			w.add(Record{Key: w.resultKeys[o], Value: w.encodeResult(o.Result), Need: w.need}, nil)
		}
	}
}

// readTags answers a read of the controller.
func (q queueClient) readTags(ctx context.Context, read *core.TagRead) (found core.TagsFound, err error) {
	if found.Tags, err = q.findTags(ctx, read.Names); err != nil {
		return found, err
	}
	if found.Members, err = q.findMembers(ctx, read.Members); err != nil {
		return found, err
	}
	for shelf := range core.Shelves {
		asked := read.Reviews[shelf]
		if asked.Until == 0 {
			continue
		}
		page, _, err := q.records(ctx, reviewKey(core.Review{Shelf: shelf, Due: asked.From}), reviewKey(core.Review{Shelf: shelf + 1}), core.MaxReviews+1)
		if err != nil {
			return found, err
		}
		for _, r := range page {
			if len(r.Key) <= reviewKeyBytes {
				return found, unreadable(r, errShortKey)
			}
			set := core.SetID{Tag: r.Key[reviewKeyBytes:], Number: lastNumber(r.Key[:reviewKeyBytes])}
			found.Reviews[shelf] = append(found.Reviews[shelf], core.Review{Shelf: shelf, Due: int64(lastNumber(r.Key[:reviewKeyBytes-8])), SetID: set})
		}
	}
	return found, nil
}

// findTags returns what the queue has of some tags.
func (q queueClient) findTags(ctx context.Context, names []string) ([]core.StoredTag, error) {
	names = slices.Sorted(slices.Values(names))
	tags, ranges := make([]core.StoredTag, len(names)), make([]keyRange, len(names))
	for i, name := range names {
		tags[i].Name, ranges[i] = name, keyRange{tagKey(name, ""), tagKey(name, "\xff")}
	}
	return tags, q.eachInRanges(ctx, ranges, func(i int, r Record) error {
		return decodeTagPart(&tags[i], r.Key[len(ranges[i].from):], r.Value)
	})
}

// findMembers returns what the sets of some members have under their ids.
func (q queueClient) findMembers(ctx context.Context, members []core.MemberID) ([]core.KnownMember, error) {
	byKey, ranges := map[string]*core.KnownMember{}, []keyRange{}
	for _, m := range members {
		byKey[knownKey(m)] = &core.KnownMember{}
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		ranges = append(ranges, keyRange{key, key + "\x00"})
	}
	err := q.eachInRanges(ctx, ranges, func(_ int, r Record) error {
		_, err := binary.Decode(r.Value, binary.BigEndian, byKey[r.Key])
		return err
	})
	known := make([]core.KnownMember, len(members))
	for i, m := range members {
		known[i] = *byKey[knownKey(m)]
	}
	return known, err
}

func decodeTagPart(t *core.StoredTag, part string, value []byte) error {
	switch {
	case part == readersPart:
		return json.Unmarshal(value, &t.Readers)
	case len(part) == 9 && part[:1] == setPart:
		return decodeInto(&t.Sets, lastNumber(part), value)
	case len(part) == 9 && part[:1] == joinPart:
		return decodeInto(&t.Joins, lastNumber(part), value)
	}
	return errors.New("it is no part of a tag")
}

func decodeInto[V any](m *map[uint64]V, key uint64, text []byte) error {
	var value V
	err := json.Unmarshal(text, &value)
	if *m == nil {
		*m = map[uint64]V{}
	}
	(*m)[key] = value
	return err
}

// usedTags has the tags of the loaded jobs. Its values are the store sequences of their last members in the set 0.
type usedTags map[string]uint64

func (used usedTags) note(sequence uint64, o *job.Options) {
	if o == nil {
		return
	}
	if o.After != "" {
		used[o.After] += 0
	}
	if o.Tag != "" && o.Set == 0 {
		used[o.Tag] = sequence
	} else if o.Tag != "" {
		used[o.Tag] += 0
	}
}

// firstSummary is what v0.6.0 has stored of a tag. Its outcomes become the tag's set 0.
type firstSummary struct {
	Confirmed, Dropped, Outcomes, Garbage, Bytes int
	Since, Closed                                uint64
	Cut                                          bool
	Began, Changed                               time.Time
}

// convert takes the store sequence of the last member that is still held.
func (s firstSummary) convert(lastMember uint64) core.SetSummary {
	if s.Closed != 0 && lastMember > s.Closed { // that member has begun the tag again
		s = firstSummary{Since: s.Closed, Garbage: s.Garbage + s.Outcomes, Changed: s.Changed}
	}
	set := core.SetSummary{
		Closed: s.Closed, Joined: s.Closed != 0, Taken: s.Closed != 0, Confirmed: s.Confirmed, Dropped: s.Dropped,
		Outcomes: s.Outcomes + s.Garbage, Bytes: s.Bytes, Lost: s.Cut, Since: s.Since,
	}
	if s.Changed.IsZero() {
		s.Changed = time.Now()
	}
	if set.Changed, set.Began = s.Changed.UnixNano(), s.Changed.UnixNano(); !s.Began.IsZero() {
		set.Began = s.Began.UnixNano()
	}
	return set
}

// loadTags adds the tags of the loaded jobs to a state, and those that only v0.6.0 has written.
func (q queueClient) loadTags(ctx context.Context, state *core.QueueState, used usedTags) error {
	first := map[string]core.SetSummary{}
	err := q.eachRecord(ctx, firstSummaryRecord, func(r Record) error {
		var s firstSummary
		name, err := r.Key[len(firstSummaryRecord):], json.Unmarshal(r.Value, &s)
		first[name] = s.convert(used[name])
		used[name] += 0
		return err
	})
	if err == nil {
		err = q.eachRecord(ctx, shelvesRecord, func(r Record) error { return json.Unmarshal(r.Value, &state.TagBytes) })
	}
	if err == nil {
		state.Tags, err = q.findTags(ctx, slices.Collect(maps.Keys(used)))
	}
	for i, t := range state.Tags {
		if s, ok := first[t.Name]; ok {
			state.Tags[i].Sets = map[uint64]core.SetSummary{0: s}
			maps.Copy(state.Tags[i].Sets, t.Sets)
		}
	}
	return err
}

// readTags reads tags in a goroutine, as load, fetch and commit do.
func (c *producerController) readTags(e *core.Effect) {
	ctx, queue, self, session, o := c.queueCtx, c.node.queueClient(c.endpoint.spec), c.self, e.Session, e.Operation
	go func() {
		found, err := queue.readTags(ctx, o.Read)
		_ = self.Tell(context.Background(), self, &tagsRead{session: session, number: o.Number, found: &found, err: err})
	}()
}

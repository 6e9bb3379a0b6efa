package workpull

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// queryTag is like query, and first waits until the controller has a tag in memory.
func queryTag[T any](ctx context.Context, producer *actor.PID, tag string, read func(*core.Producer) (T, error)) (T, error) {
	return queryWhen(ctx, producer,
		func(p *core.Producer, now time.Duration) bool { return p.LoadTag(now, tag) },
		func(p *core.Producer, _ time.Duration) (T, error) { return read(p) })
}

// tagCursor is a place among the members of some sets. It names the sets that are left, so that each page belongs to
// the same ones, whatever begins meanwhile. The span is that of the first set.
type tagCursor struct {
	cursor
	sets core.View
}

// String returns the Next of a page.
func (c tagCursor) String() string {
	if c.sets.Sets == 0 || c.After >= c.Last {
		return ""
	}
	sets, _ := json.Marshal(c.sets) // it has only numbers
	return c.cursor.String() + "~" + base64.RawURLEncoding.EncodeToString(sets)
}

// parseTagCursor returns the place at which a filter begins. With whole, it refuses sets that lack outcomes.
func parseTagCursor(p *core.Producer, filter job.Filter, whole bool) (c tagCursor, err error) {
	after := filter.After
	place, sets, _ := strings.Cut(after, "~")
	filter.After = cmp.Or(place, after)
	switch c.cursor, err = parseCursor(filter, firstCursor(p)); {
	case err != nil:
	case after == "" && whole:
		c.sets, err = p.SetsOf(filter.Tag, filter.Join)
	case after == "":
		c.sets = p.LatestSet(filter.Tag)
	default:
		text, _ := base64.RawURLEncoding.DecodeString(sets) // the comparison notices an error
		if json.Unmarshal(text, &c.sets) != nil || c.String() != after || !c.sets.Valid() {
			err = &job.FilterError{Problem: fmt.Sprintf("after is %.80q", after), Wanted: "the field next of the previous answer"}
		} else if whole && !p.Whole(filter.Tag, c.sets) {
			err = ErrOutcomesGone
		}
	}
	return c, err
}

// scanTag calls visit for members of a tag until that returns false, and returns where the next scan continues.
// With whole, it reads the sets of a join with their results, and otherwise what is left of the latest set.
func scanTag(ctx context.Context, producer *actor.PID, filter job.Filter, whole bool, visit func(*member) (more bool)) (next string, err error) {
	e, ok := endpointOf(producer)
	if !ok {
		return "", ErrNotEndpoint
	}
	if err := filter.Validate(); err != nil {
		return "", err
	}
	for turn, began := 0, time.Now(); turn < scanTurns && time.Since(began) < scanTime; turn++ {
		if err := e.scans.WaitN(ctx, turnCost); err != nil {
			return "", fmt.Errorf("wait for other lists: %w", err)
		}
		found, err := e.readTag(ctx, producer, filter, whole)
		if err != nil {
			return "", err
		}
		for i := range found.members {
			if m := &found.members[i]; !visit(m) {
				return found.after(m.sequence), nil
			}
		}
		if filter.After = found.after(found.Last); filter.After == "" {
			break
		}
	}
	return filter.After, nil
}

// tagPart is the members of a set within a span.
type tagPart struct {
	core.TagPart
	at      tagCursor
	members []member
	held    part
}

// after returns the place that follows a store sequence.
func (p *tagPart) after(sequence uint64) string {
	next := p.at
	if next.After = sequence; sequence >= next.Last {
		next.After, next.sets = 0, p.Rest
	}
	return next.String()
}

// readTag returns the next members. It looks at the controller before the queue, because a job's outcome is
// stored before the controller stops holding the job.
func (e *endpoint) readTag(ctx context.Context, producer *actor.PID, filter job.Filter, whole bool) (*tagPart, error) {
	found, err := queryTag(ctx, producer, filter.Tag, func(p *core.Producer) (*tagPart, error) { return examineTag(p, filter, whole) })
	if err == nil && len(found.held.paged) > 0 {
		err = e.completePart(ctx, producer, &found.held, nil)
	}
	if queue := e.spec.store; queue != nil && err == nil && found.After < found.Last {
		if err = found.addStored(ctx, queue); err == nil && whole {
			err = found.addResults(ctx, queue)
		}
		if err == nil && whole { // they must not have been swept during the read
			filter.After = found.at.String()
			_, err = queryTag(ctx, producer, filter.Tag, func(p *core.Producer) (tagCursor, error) { return parseTagCursor(p, filter, whole) })
		}
	}
	if err != nil {
		return nil, err
	}
	for i := range found.held.jobs {
		if j := &found.held.jobs[i]; j.State != "" {
			found.members = append(found.members, member{storedOutcome: storedOutcome{Info: *j}, sequence: found.held.sequences[i]})
		}
	}
	slices.SortStableFunc(found.members, func(a, b member) int { return cmp.Compare(a.sequence, b.sequence) })
	found.members = slices.CompactFunc(found.members, func(a, b member) bool { return a.sequence == b.sequence }) // a stored outcome is the later news
	found.members = slices.DeleteFunc(found.members, func(m member) bool { return m.sequence > found.Last })
	return found, nil
}

func examineTag(p *core.Producer, filter job.Filter, whole bool) (*tagPart, error) {
	at, err := parseTagCursor(p, filter, whole)
	if err != nil {
		return nil, err
	}
	found := &tagPart{TagPart: p.Tagged(filter.Tag, at.sets, at.Span), at: at}
	found.held.describe(p, found.Held)
	for i := range found.Kept {
		o := &found.Kept[i]
		found.members = append(found.members, member{storedOutcome{o.Info, o.HasResult}, o.Sequence, o.Result})
	}
	return found, nil
}

// read returns the first records with a prefix within the span, and ends the span with them if there may be more.
func (p *tagPart) read(ctx context.Context, queue RecordWorkQueue, prefix string) ([]Record, error) {
	records, more, err := readRecords(ctx, queue, withNumber(prefix, p.After+1), withNumber(prefix, p.Last+1), OutcomesBytes)
	if more {
		p.Last = lastNumber(records[len(records)-1].Key)
	}
	return records, err
}

func (p *tagPart) addStored(ctx context.Context, queue RecordWorkQueue) error {
	prefix, _ := memberKeys(p.Set)
	records, err := p.read(ctx, queue, prefix)
	p.members = make([]member, len(records))
	for i := 0; err == nil && i < len(records); i++ {
		p.members[i].sequence, err = lastNumber(records[i].Key), p.members[i].decode(records[i].Value)
		p.members[i].Tag = p.Set.Tag // an erased job has none
	}
	return err
}

func (p *tagPart) addResults(ctx context.Context, queue RecordWorkQueue) error {
	if !slices.ContainsFunc(p.members, func(m member) bool { return m.HasResult }) {
		return nil
	}
	_, prefix := memberKeys(p.Set)
	records, err := p.read(ctx, queue, prefix)
	for i := 0; err == nil && i < len(records); i++ {
		var result wire.Result
		err = proto.Unmarshal(records[i].Value, &result)
		if at, ok := slices.BinarySearchFunc(p.members, lastNumber(records[i].Key), func(m member, n uint64) int { return cmp.Compare(m.sequence, n) }); ok {
			p.members[at].result = codec.DecodeResult(&result)
		}
	}
	return err
}

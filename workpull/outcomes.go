package workpull

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// ErrOutcomesGone means that some outcomes of a tag were forgotten, so that the rest would be an incomplete answer.
var ErrOutcomesGone = errors.New("some outcomes of the tag are no longer kept")

// OutcomesBytes is the size of the results at which a page of Outcomes ends.
const OutcomesBytes = 1 << 20

// Outcomes returns a page of all jobs with a tag, in the order in which they were stored, and with the results of the
// confirmed ones. The filter needs Tag, and may have After and Limit. The default limit is job.MaxLimit. Like a page of
// List, a page can be short or empty. Continue with its Next until that is empty.
//
// Outcomes and results are kept while a job has the tag or waits for it, and for an hour afterwards or for the
// retention of results. They outlast a restart only in a RecordWorkQueue. A job with the tag that is stored after a
// job with that After was confirmed begins the tag's outcomes again.
//
// The error is a *job.FilterError for a bad filter. It wraps ErrOutcomesGone if the tag was in use for so long
// without a job that waits for it that its outcomes were forgotten.
func Outcomes(ctx context.Context, producer *actor.PID, filter job.Filter) (job.Outcomes, error) {
	if filter.Tag == "" || filter != (job.Filter{Tag: filter.Tag, After: filter.After, Limit: filter.Limit}) {
		return job.Outcomes{}, &job.FilterError{Problem: "outcomes cannot be listed with this selection", Wanted: "a tag, and besides it only limit and after"}
	}
	page, bytes := job.Outcomes{Outcomes: []job.Outcome{}}, 0
	next, err := scanTag(ctx, producer, filter, true, func(m *member) (more bool) {
		page.Outcomes, bytes = append(page.Outcomes, m.outcome()), bytes+m.size()
		return len(page.Outcomes) < cmp.Or(filter.Limit, job.MaxLimit) && bytes < OutcomesBytes
	})
	if err != nil {
		return job.Outcomes{}, fmt.Errorf("list outcomes: %w", err)
	}
	page.Next = next
	return page, nil
}

// listFinishedMembers is List for the confirmed or dropped jobs of a tag, which the history may have forgotten.
func listFinishedMembers(ctx context.Context, producer *actor.PID, filter job.Filter) (page job.Page, err error) {
	page.Jobs = []job.Info{}
	page.Next, err = scanTag(ctx, producer, filter, false, func(m *member) (more bool) {
		if filter.Matches(&m.Info) {
			page.Jobs = append(page.Jobs, m.Info)
		}
		return len(page.Jobs) < cmp.Or(filter.Limit, job.DefaultLimit)
	})
	return page, err
}

// member is a job with a tag.
type member struct {
	storedOutcome
	sequence uint64
	result   *core.Result
}

func (m *member) size() int {
	if m.result == nil {
		return 0
	}
	return len(m.result.Body)
}

func (m *member) outcome() job.Outcome {
	o := job.Outcome{ID: m.ID, State: m.State, Detail: m.Detail, ReplacedBy: m.ReplacedBy, Kind: m.Kind, Reason: m.Reason}
	switch r := m.result; {
	case !m.HasResult:
	case r == nil || r == core.NoRoomForResult:
		o.ResultError = "the queue had no room for the result"
	case r.Discarded() != "":
		o.ResultError = r.Discarded()
	default:
		o.Body, o.ContentType = r.Body, r.ContentType
	}
	return o
}

// scanTag calls visit for the jobs of a tag until that returns false, and returns where the next scan continues.
// With whole, it reads their results too, and refuses a tag that lacks outcomes.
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
				found.rest.After = m.sequence
				return found.rest.String(), nil
			}
		}
		if filter.After = found.rest.String(); filter.After == "" {
			break
		}
	}
	return filter.After, nil
}

// tagPart is the jobs of a tag within a span.
type tagPart struct {
	span    core.Span
	members []member
	held    part
	rest    cursor
}

// readTag returns the next jobs of a tag. It looks at the controller before the queue, because a job's outcome is
// stored before the controller stops holding the job.
func (e *endpoint) readTag(ctx context.Context, producer *actor.PID, filter job.Filter, whole bool) (tagPart, error) {
	found, err := query(ctx, producer, func(p *core.Producer, _ time.Duration) (tagPart, error) { return examineTag(p, filter, whole) })
	if err == nil && len(found.held.paged) > 0 {
		err = e.completePart(ctx, producer, &found.held, nil)
	}
	if queue, ok := e.spec.queue.(RecordWorkQueue); ok && err == nil && found.span.After < found.span.Last {
		if err = found.addStored(ctx, queue, filter.Tag); err == nil && whole {
			err = found.addResults(ctx, queue, filter.Tag)
		}
		if err == nil { // they must not have been swept during the read
			filter.After = found.rest.withAfter(found.span.After).String()
			_, err = query(ctx, producer, func(p *core.Producer, _ time.Duration) (cursor, error) { return tagCursor(p, filter) })
		}
	}
	if err != nil {
		return tagPart{}, err
	}
	for i := range found.held.jobs {
		if j := &found.held.jobs[i]; j.State != "" {
			found.members = append(found.members, member{storedOutcome: storedOutcome{Info: *j}, sequence: found.held.sequences[i]})
		}
	}
	slices.SortStableFunc(found.members, func(a, b member) int { return cmp.Compare(a.sequence, b.sequence) })
	found.members = slices.CompactFunc(found.members, func(a, b member) bool { return a.sequence == b.sequence }) // a stored outcome is the later news
	found.members = slices.DeleteFunc(found.members, func(m member) bool { return m.sequence > found.span.Last })
	found.rest.After = found.span.Last
	return found, nil
}

func (c cursor) withAfter(after uint64) cursor {
	c.After = after
	return c
}

// tagCursor returns the place at which a filter begins. The place is valid only until the tag's outcomes are forgotten.
func tagCursor(p *core.Producer, filter job.Filter) (cursor, error) {
	first := firstCursor(p)
	first.session += p.TagSince(filter.Tag)
	return parseCursor(filter, first)
}

func examineTag(p *core.Producer, filter job.Filter, whole bool) (found tagPart, err error) {
	if found.rest, err = tagCursor(p, filter); err != nil {
		return found, err
	}
	tagged := p.Tagged(filter.Tag, found.rest.Span)
	if whole && tagged.Cut {
		return found, ErrOutcomesGone
	}
	found.span = tagged.Span
	found.held.describe(p, tagged.Held)
	for i := range tagged.Kept {
		o := &tagged.Kept[i]
		found.members = append(found.members, member{storedOutcome{o.Describe(), o.Result != nil}, o.Sequence, o.Result})
	}
	return found, nil
}

// read returns the first records of one sort within the span, and ends the span with them if there may be more.
func (p *tagPart) read(ctx context.Context, queue RecordWorkQueue, record, tag string) ([]Record, error) {
	records, err := queue.Records(WithPayloadsLimit(ctx, OutcomesBytes), memberKey(record, tag, p.span.After+1), memberKey(record, tag, p.span.Last+1))
	bytes := 0
	for _, r := range records {
		bytes += len(r.Value)
	}
	if len(records) == MaxPage || bytes >= OutcomesBytes {
		p.span.Last = sequenceOf(records[len(records)-1].Key)
	}
	return records, err
}

func (p *tagPart) addStored(ctx context.Context, queue RecordWorkQueue, tag string) error {
	records, err := p.read(ctx, queue, outcomeRecord, tag)
	p.members = make([]member, len(records))
	for i := 0; err == nil && i < len(records); i++ {
		p.members[i].sequence, err = sequenceOf(records[i].Key), json.Unmarshal(records[i].Value, &p.members[i].storedOutcome)
	}
	return err
}

func (p *tagPart) addResults(ctx context.Context, queue RecordWorkQueue, tag string) error {
	if !slices.ContainsFunc(p.members, func(m member) bool { return m.HasResult }) {
		return nil
	}
	records, err := p.read(ctx, queue, resultRecord, tag)
	for i := 0; err == nil && i < len(records); i++ {
		var result wire.Result
		err = proto.Unmarshal(records[i].Value, &result)
		if at, ok := slices.BinarySearchFunc(p.members, sequenceOf(records[i].Key), func(m member, n uint64) int { return cmp.Compare(m.sequence, n) }); ok {
			p.members[at].result = codec.DecodeResult(&result)
		}
	}
	return err
}

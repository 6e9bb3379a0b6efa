package ended

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"
)

// ErrResultGone means that a job was confirmed with a result which has expired.
var ErrResultGone = errors.New("the result has expired")

// search calls visit for the entries that may belong to a job, the latest first, until that reports false. It skips the
// segments that end before the stamp in oldest, which visit may raise, and the closed ones that begin after latest.
func (j *Journal) search(ctx context.Context, s *state, id string, oldest *stamp, latest stamp, visit func(entry) (more bool, err error)) error {
	h := hashOf(id)
	for _, e := range slices.Backward(s.open.entries) {
		if e.hash&^hasResult != h {
			continue
		}
		if more, err := visit(e); !more || err != nil {
			return err
		}
	}
	if len(s.closed) == 0 || s.closed[len(s.closed)-1].last < *oldest {
		return nil
	}
	bucket := bucketKey(h.bucket())
	return j.read.each(ctx, Range{withNumber(bucket, ^latest), all(bucket).To}, func(row Row) (bool, error) {
		found, err := matching(row, h)
		for _, e := range slices.Backward(found) {
			if more, err := visit(e); !more || err != nil {
				return false, err
			}
		}
		return ^lastNumber(row.Key) > *oldest, err
	})
}

// Find returns the record of the latest job with an id, or nil.
func (j *Journal) Find(ctx context.Context, id string) (*Record, error) {
	r, _, err := j.find(ctx, id)
	return r, err
}

func (j *Journal) find(ctx context.Context, id string) (found *Record, at stamp, err error) {
	s, now := j.view()
	since := s.since(now, j.Age)
	err = j.search(ctx, &s, id, &since, never, func(e entry) (bool, error) {
		if e.block < since {
			return false, nil
		}
		value, readErr := j.read.value(ctx, summaries.key(e.block))
		b, blockErr := decodeBlock(value)
		all, err := compressedItems(b.summaries)
		if item := itemOf(all, id); item != nil {
			found, at = new(Record), e.block
			return false, found.DecodeSummary(item)
		}
		return true, cmp.Or(readErr, blockErr, err)
	})
	return found, at, err
}

// Body returns the body of the latest job with an id. It is empty if it is not kept.
func (j *Journal) Body(ctx context.Context, id string) (Body, error) {
	r, at, err := j.find(ctx, id)
	if _, now := j.view(); r == nil || err != nil || at < before(now, j.Retention) || !j.KeepsBodies() {
		return Body{}, err
	}
	value, readErr := j.read.value(ctx, bodies.key(at))
	all, err := compressedItems(value)
	e, f := Ending{Record: r}, reader(itemOf(all, id))
	e.bodyFields(f)
	return e.Body, cmp.Or(readErr, err, f.err())
}

// Result returns the encoded result of the latest job with an id, or nil if the journal knows of none. The error is
// ErrResultGone if it has expired.
func (j *Journal) Result(ctx context.Context, id string) (result []byte, err error) {
	s, now := j.view()
	gone, oldest := false, stamp(0)
	err = j.search(ctx, &s, id, &oldest, never, func(at entry) (bool, error) {
		if oldest == 0 {
			gone, oldest = at.hash&hasResult != 0, before(now, j.Retention)
		}
		if at.block < oldest || at.hash&hasResult == 0 { // the entry may be that of another job with the same hash
			return at.block >= oldest, nil
		}
		value, readErr := j.read.value(ctx, results.key(at.block))
		all, err := items(value)
		e, f := Ending{Record: new(Record)}, reader(itemOf(all, id))
		if e.resultFields(f); e.ResultKey != "" {
			e.Result, readErr = j.read.value(ctx, e.ResultKey)
		}
		result = e.Result
		return len(all) > 0 && e.ID == "", cmp.Or(readErr, err, f.err())
	})
	if err == nil && result == nil && gone {
		err = ErrResultGone
	}
	return result, err
}

// ResultsSince returns the time before which a job may have had a result, although Result knows of none.
func (j *Journal) ResultsSince() time.Time {
	s, now := j.view()
	since := before(now, j.Retention)
	if yielded := s.swept[results]; yielded > since && j.ResultRoom > 0 {
		return wallTime(yielded, now).Add(time.Second) // the queue notes its time after the block has got its stamp
	}
	return wallTime(since, now)
}

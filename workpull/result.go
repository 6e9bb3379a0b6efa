package workpull

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/codec"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// ErrResultsUnsupported is wrapped in the error of Result if the endpoint's queue cannot store results.
var ErrResultsUnsupported = errors.New("the queue cannot store results")

// ResultTooLargeError means that a job was confirmed with a result above the producer's limit.
type ResultTooLargeError struct {
	// Limit is the limit at that time, in bytes.
	Limit int
}

func (e *ResultTooLargeError) Error() string {
	return (&core.Result{Exceeded: e.Limit}).Discarded()
}

// ResultEncodingError means that a job was confirmed, but its handler could not encode the result.
type ResultEncodingError struct {
	// Reason is the handler's text.
	Reason string
}

func (e *ResultEncodingError) Error() string { return (&core.Result{Error: e.Reason}).Discarded() }

// WithReliableResults keeps the result of each confirmed job for the retention, if its body has at most
// maxBytes. The job's MessageID stays known for as long, as with WithReliableDeduplicationWindow.
//
// A queue must be a CompleteWorkQueue. It stores a result with the record of the job's end. Without
// a queue, the latest 64 MiB of results stay in memory, in the endpoint's History if it has one.
func WithReliableResults(retention time.Duration, maxBytes int) ProducerOption {
	return func(s *spec) error {
		if retention <= 0 || maxBytes < 1 || maxBytes > job.MaxResultBytes {
			return &OptionError{
				Option: "WithReliableResults", Got: fmt.Sprintf("%v, %d", retention, maxBytes),
				Want: fmt.Sprintf("a retention of more than zero, and 1 to %d bytes", job.MaxResultBytes),
			}
		}
		s.producer.Results = core.Results{Retention: retention, MaxBytes: maxBytes}
		return nil
	}
}

// ResultLimit returns how many bytes the body of the job's result may have. It is 0 if the producer
// keeps no results.
func (m *Delivery) ResultLimit() int { return m.resultLimit }

// WithResult returns the same confirmation with a copy of a result. Of a body above
// Delivery.ResultLimit, the producer learns only that it was too large. The job is confirmed either way.
func (m *Confirmed) WithResult(result job.Result) *Confirmed {
	with := *m
	with.result = nil
	if len(result.Body) > 0 {
		result.ContentType = codec.ContentType(result.ContentType)
		with.result = (&core.Result{Result: result}).Within(m.resultLimit)
	}
	if with.result != nil {
		with.result.Body = bytes.Clone(with.result.Body)
	}
	return &with
}

// WithResultError returns the same confirmation with the reason why the result could not be encoded.
// The job is confirmed, and Result returns the first KiB of the reason in a *ResultEncodingError.
func (m *Confirmed) WithResultError(reason string) *Confirmed {
	with := *m
	with.result = (&core.Result{Error: cmp.Or(codec.Cut(reason), "the handler gave no reason")}).Within(m.resultLimit)
	return &with
}

// Result returns the result of a confirmed job. Its Body is empty if the job has none, and must not be changed.
// If the job had a result that is not there, the error wraps ErrResultGone, a *ResultTooLargeError or
// a *ResultEncodingError. If Lookup does not report the job as confirmed, the error wraps ErrUnknownJob.
func Result(ctx context.Context, producer *actor.PID, messageID string) (job.Result, error) {
	r, err := findResult(ctx, producer, messageID)
	switch {
	case err != nil:
	case r == nil:
		return job.Result{}, nil
	case r.Exceeded > 0:
		err = &ResultTooLargeError{Limit: r.Exceeded}
	case r.Error != "":
		err = &ResultEncodingError{Reason: r.Error}
	default:
		return r.Result, nil
	}
	return job.Result{}, fmt.Errorf("read the result of %s: %w", messageID, err)
}

// findResult returns nil for a confirmed job without a result.
func findResult(ctx context.Context, producer *actor.PID, id string) (*core.Result, error) {
	where, err := query(ctx, producer, func(p *core.Producer, _ time.Duration) (whereEnded, error) {
		if p.Job(id) != nil {
			return whereEnded{}, ErrUnknownJob
		}
		return endedIn(p), nil
	})
	if err != nil {
		return nil, err
	}
	e, _ := endpointOf(producer)
	if err := e.spec.refusePlain(ErrResultsUnsupported); err != nil {
		return nil, err
	}
	record, result := where.memory.Find(time.Now(), id)
	if where.records != nil {
		value, err := where.records.Result(ctx, id)
		if value != nil || err != nil {
			return decodeResult(value, err)
		}
		if record == nil {
			if record, err = where.records.Find(ctx, id); err != nil {
				return nil, err
			}
		}
	}
	switch {
	case record == nil && where.records != nil:
		return e.spec.resultWithoutRecord(ctx, where.records, id)
	case record == nil || record.State != job.Confirmed:
		return nil, ErrUnknownJob
	case record.HasResult && result == nil, record.Detail == job.Erased:
		return nil, ErrResultGone
	}
	return result, nil
}

// resultWithoutRecord is findResult for a job of which at most the id is known. v0.6.0 has stored its result with that id.
func (s *spec) resultWithoutRecord(ctx context.Context, records *endedRecords, id string) (*core.Result, error) {
	if value, ok, err := s.store.Result(ctx, id); ok || err != nil {
		return decodeResult(value, err)
	}
	info, err := completed(ctx, s.store, id)
	switch {
	case err != nil:
		return nil, err
	case info.State != job.Confirmed:
		return nil, ErrUnknownJob
	case s.producer.Results.Retention > 0 && info.Confirmed.Before(records.ResultsSince()):
		return nil, ErrResultGone
	}
	return nil, nil
}

// decodeResult takes the answer of a read.
func decodeResult(value []byte, err error) (*core.Result, error) {
	if err != nil {
		return nil, err
	}
	var m wire.Result
	if err := proto.Unmarshal(value, &m); err != nil {
		return nil, fmt.Errorf("decode the stored result: %w", err)
	}
	return codec.DecodeResult(&m), nil
}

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
// A queue must be a CompleteWorkQueue. It stores a result in the commit that confirms the job. Without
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

// findResult returns nil for a confirmed job without a result. The history can know a job for longer
// than the queue does.
func findResult(ctx context.Context, producer *actor.PID, id string) (*core.Result, error) {
	found, err := query(ctx, producer, func(p *core.Producer, now time.Duration) (core.Finding, error) {
		return p.FindResult(now, id), nil
	})
	switch {
	case err != nil:
		return nil, err
	case found.Result != nil:
		return found.Result, nil
	case found.State != "" && found.State != job.Confirmed:
		return nil, ErrUnknownJob
	}
	e, _ := endpointOf(producer)
	r, err := e.spec.readResult(ctx, id)
	switch {
	case r != nil || err != nil:
		return r, err
	case found.Had:
		return nil, ErrResultGone
	case found.State == job.Confirmed:
		return nil, nil
	}
	info, err := completed(ctx, e.spec.store, id) // afterwards, because the queue may just have forgotten the job
	if err == nil && info.State != job.Confirmed {
		err = ErrUnknownJob
	}
	return nil, err
}

// readResult returns the result that the queue has, or nil.
func (s *spec) readResult(ctx context.Context, id string) (*core.Result, error) {
	if err := s.refusePlain(ErrResultsUnsupported); err != nil || s.store == nil {
		return nil, err
	}
	value, ok, err := s.store.Result(ctx, id)
	if !ok {
		return nil, err
	}
	var m wire.Result
	if err := proto.Unmarshal(value, &m); err != nil {
		return nil, fmt.Errorf("decode the stored result: %w", err)
	}
	return codec.DecodeResult(&m), nil
}

// storedResults encodes results for the queue.
func (s *spec) storedResults(results map[string]*core.Result) (map[string]JobResult, error) {
	if len(results) == 0 {
		return nil, nil
	}
	stored := make(map[string]JobResult, len(results))
	for id, r := range results {
		value, err := proto.Marshal(codec.EncodeResult(r))
		if err != nil {
			return nil, fmt.Errorf("encode the result of %q: %w", id, err)
		}
		stored[id] = JobResult{string(value), s.producer.Results.Retention}
	}
	return stored, nil
}

package workpull

import (
	"errors"
	"fmt"
	"time"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// ErrOptionsUnsupported is wrapped in the error of Produced.WithOptions if the endpoint's queue cannot store options.
var ErrOptionsUnsupported = errors.New("the queue cannot store a job's options")

// WithOptions returns the same answer with options for the job. The error is a *MessageError for a value
// that is out of range. It wraps ErrOptionsUnsupported if the endpoint has a queue that would lose them.
func (m *Produced) WithOptions(options job.Options) (*Produced, error) {
	with := *m
	if options == (job.Options{}) {
		with.options = nil
		return &with, nil
	}
	options, err := joboption.Normalize(options, time.Now())
	if err != nil {
		return nil, &MessageError{Message: "Produced", Field: "options", Reason: "are invalid: " + err.Error()}
	}
	if err := m.spec.refusePlain(ErrOptionsUnsupported); err != nil && !dispensable(&options) {
		return nil, err
	}
	with.options = core.NewOptions(options)
	return &with, nil
}

// storeRequest returns the request to store a job with its options and its digest.
func (s *spec) storeRequest(j *core.StoredJob) (request StoreRequest, err error) {
	request = StoreRequest{id: j.ID, sequence: j.Sequence, payload: ReliablePayload{j.Payload}}
	var options []byte
	if j.Options != nil && s.store != nil {
		if options, err = joboption.Encode(*j.Options); err != nil {
			return request, err
		}
	}
	if s.storesDigests && j.Digest != 0 {
		request.digest = encodeDigest(j.Digest, options)
	}
	return request.WithOptions(options)
}

// dispensable reports whether a job still runs correctly if the queue loses its options.
func dispensable(o *job.Options) bool { return *o == job.Options{Source: o.Source, Kind: o.Kind} }

// optionsDecoder decodes the options of loaded jobs. Jobs with the same options usually share one value.
type optionsDecoder map[string]*job.Options

// sharedOptions bounds the different options that an optionsDecoder remembers.
const sharedOptions = 4096

func (decoded optionsDecoder) of(m *UnconfirmedMessage) (*job.Options, error) {
	encoded := m.readDetails().options
	if encoded == "" || decoded[encoded] != nil {
		return decoded[encoded], nil
	}
	options, err := joboption.Decode(m.Options())
	if err != nil {
		return nil, fmt.Errorf("job %q: %w: %w", m.id, err, ErrQueueConflict)
	}
	if len(decoded) == sharedOptions {
		clear(decoded)
	}
	decoded[encoded] = &options
	return &options, nil
}

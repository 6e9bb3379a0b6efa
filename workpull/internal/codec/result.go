package codec

import (
	"strings"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
	"github.com/workpull/operator/workpull/internal/wire"
)

// ContentType returns a content type that is fit for the wire and for an HTTP header, or "".
func ContentType(s string) string {
	if len(s) > job.MaxContentTypeBytes || strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' }) {
		return ""
	}
	return s
}

// EncodeResult is the wire form of a result, nil for none.
func EncodeResult(r *core.Result) *wire.Result {
	switch {
	case r == nil:
		return nil
	case r.Error != "":
		return &wire.Result{Error: r.Error, Exceeded: job.MaxResultBytes}
	}
	return &wire.Result{Body: r.Body, ContentType: r.ContentType, Exceeded: uint32(r.Exceeded)}
}

// DecodeResult returns nil if there is neither a body nor a reason for its absence.
func DecodeResult(m *wire.Result) *core.Result {
	switch {
	case len(m.GetBody()) > 0:
		return &core.Result{Result: job.Result{Body: m.GetBody(), ContentType: ContentType(m.GetContentType())}}
	case Cut(m.GetError()) != "":
		return &core.Result{Error: Cut(m.GetError())}
	case m.GetExceeded() > 0:
		return &core.Result{Exceeded: int(min(m.GetExceeded(), job.MaxResultBytes))}
	}
	return nil
}

func encodeResults(list []core.SequenceResult) (encoded []*wire.Result) {
	for _, r := range list {
		m := EncodeResult(r.Result)
		m.Sequence = r.Sequence
		encoded = append(encoded, m)
	}
	return encoded
}

// decodeResults reports false unless the sequences ascend and each has a result.
func decodeResults(encoded []*wire.Result) (list []core.SequenceResult, ok bool) {
	last := uint64(0)
	for _, m := range encoded {
		r := DecodeResult(m)
		if r == nil || m.GetSequence() <= last {
			return nil, false
		}
		last = m.GetSequence()
		list = append(list, core.SequenceResult{Sequence: last, Result: r})
	}
	return list, true
}

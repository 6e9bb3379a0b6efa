package codec

import (
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/wire"
)

// encodeProgress is the wire form of clean progress, nil for none.
func encodeProgress(p *job.Progress) *wire.Progress {
	if p == nil {
		return nil
	}
	return &wire.Progress{Fraction: p.Fraction, Text: p.Text}
}

// decodeProgress cleans the text, and drops progress whose fraction is invalid. The rest of the message still counts.
func decodeProgress(m *wire.Progress) *job.Progress {
	p := job.Progress{Fraction: m.GetFraction(), Text: m.GetText()}
	if m == nil || p.Validate() != nil {
		return nil
	}
	return new(p.Clean())
}

// decodeCheckpoint drops a value that is too long for any worker. Escapes can make a checkpoint longer than it was given.
func decodeCheckpoint(value string) string {
	if len(value) > 6*job.MaxCheckpointBytes {
		return ""
	}
	return value
}

package workpull

import (
	"context"
	"encoding/binary"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

// DigestWorkQueue is a queue that keeps a job's digest for as long as it knows the MessageID. The digest shows whether
// a later job with that MessageID is the same work. It is a string of any bytes, and less than 2 KiB long.
//
// Store and Commit write a request's digest with the job, and the first write counts. Once the job is confirmed, each
// StoreResult and CompletedMessage for it has that digest.
type DigestWorkQueue interface {
	DeduplicatingWorkQueue

	// AllCompleted is Completed for many jobs at once. The answer lacks the jobs that Completed would not report.
	AllCompleted(ctx context.Context, messageIDs []string) (map[string]CompletedMessage, error)
}

// WithDigest returns the same request with a digest. An empty digest is none.
func (r StoreRequest) WithDigest(digest string) StoreRequest {
	r.digest = digest
	return r
}

// Digest returns the job's digest, or "".
func (r StoreRequest) Digest() string { return r.digest }

// WithDigest returns the same result with the digest of the first write.
func (r StoreResult) WithDigest(digest string) StoreResult {
	r.digest = digest
	return r
}

// Digest returns the digest of the first write, or "". A queue may leave it out until the job is confirmed.
func (r StoreResult) Digest() string { return r.digest }

// WithDigest returns the same job with the digest of its first write.
func (m CompletedMessage) WithDigest(digest string) CompletedMessage {
	m.digest = digest
	return m
}

// Digest returns the digest of the job's first write, or "".
func (m CompletedMessage) Digest() string { return m.digest }

// WithReliableStoredDigests has a CompleteWorkQueue keep the digest of Produced.WithReceipt, and the job's options, after
// the job has finished. Stored.Known and LookupAll then report them after a restart too, so every process must compute
// the same digest for the same work. The option does not move with a relocated endpoint.
func WithReliableStoredDigests() ProducerOption {
	return func(s *spec) error {
		s.storesDigests = true
		return nil
	}
}

// digestBytes is the size of the program's digest. In a queue's digest, the job's encoded options follow it.
const digestBytes = 8

func encodeDigest(digest uint64, options []byte) string {
	return string(append(binary.BigEndian.AppendUint64(make([]byte, 0, 64), digest), options...))
}

// decodeDigest returns 0 and nil for a digest that is missing or unreadable, so that its job counts as not compared.
func decodeDigest(stored string) (digest uint64, options *job.Options) {
	if len(stored) < digestBytes {
		return 0, nil
	}
	if len(stored) > digestBytes {
		decoded, err := joboption.Decode([]byte(stored[digestBytes:]))
		if err != nil {
			return 0, nil
		}
		options = &decoded
	}
	return binary.BigEndian.Uint64([]byte(stored[:digestBytes])), options
}

package pebble

import "sync"

// The bounds of a digestCache.
const cachedDigests, cachedDigestBytes = 1 << 16, 2 << 20

// digestCache has the digests of the jobs whose payloads were written or read last. Those are the jobs that finish next,
// so their confirmations need not read the payloads again. It is safe for concurrent use.
type digestCache struct {
	mu      sync.Mutex
	entries []cachedDigest // by sequence modulo cachedDigests; nil until the first digest
	bytes   int
}

type cachedDigest struct {
	sequence uint64
	digest   string
}

func (c *digestCache) put(sequence uint64, digest string) {
	if digest == "" {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil {
		c.entries = make([]cachedDigest, cachedDigests)
	}
	e := &c.entries[sequence%cachedDigests]
	if c.bytes += len(digest) - len(e.digest); c.bytes > cachedDigestBytes {
		clear(c.entries) // otherwise the digests of jobs that wait for long would keep all others out
		c.bytes = len(digest)
	}
	*e = cachedDigest{sequence, digest}
}

// putFrom caches the digest in the row of a payload.
func (c *digestCache) putFrom(sequence uint64, row []byte) {
	digest, _ := cutDigest(row)
	c.put(sequence, string(digest))
}

// take removes a job's digest and returns it. It returns "" if the cache lacks it.
func (c *digestCache) take(sequence uint64) (digest string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if i := sequence % cachedDigests; c.entries != nil && c.entries[i].sequence == sequence {
		digest, c.entries[i] = c.entries[i].digest, cachedDigest{}
		c.bytes -= len(digest)
	}
	return digest
}

// takeDigest returns the digest of a stored job for its confirmation, or "" if the job has none.
func (s *store) takeDigest(sequence uint64) (digest string, err error) {
	if digest = s.digests.take(sequence); digest != "" || s.storedFormat < digestFormat {
		return digest, nil
	}
	_, err = s.get(numberKey(tagPayload, sequence), func(row []byte) error {
		found, _ := cutDigest(row)
		digest = string(found)
		return nil
	})
	return digest, err
}

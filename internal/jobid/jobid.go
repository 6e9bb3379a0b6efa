// Package jobid generates the ids of jobs that have none.
package jobid

import (
	"crypto/rand"
	"time"
)

const (
	// digits are those of base32 (RFC 4648), in ascending order.
	digits = "234567ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	// An id has the time in its first 50 bits, in units of 2^14 ns. It wraps around in the year 2554.
	timeDigits, timeShift = 10, 14
	// The other 80 bits are random, so that an id cannot be guessed.
	randomDigits = 16
)

// New returns an id of 26 characters. Later ids sort after earlier ones, so a queue's index grows at its end.
// Uniqueness does not depend on the clock.
func New(now time.Time) string {
	var id [timeDigits + randomDigits]byte
	_, _ = rand.Read(id[timeDigits:]) // it never fails
	for i, t := timeDigits-1, uint64(now.UnixNano())>>timeShift; i >= 0; i, t = i-1, t>>5 {
		id[i] = byte(t)
	}
	for i, b := range id {
		id[i] = digits[b%32]
	}
	return string(id[:])
}

// Package budget divides a producer's memory limit among everything that grows with its load.
// docs/operate/sizing.md describes the shares for users.
package budget

import "math"

const (
	// usualLimit is the memory limit at which the buffers of payloads reach their full size.
	usualLimit = 512 << 20
	// connectionBytes is the part of the limit that allows one more connection. Most use a quarter of that.
	connectionBytes = 160 << 10
)

// Budget has the shares of one producer, in bytes. Each buffer always has room for one item, whatever its size.
// The shares count each byte once. The rest of the limit is for the copies that encoding makes, the queue and the runtime.
type Budget struct {
	// Limit is the memory of the whole process.
	Limit int
	// Jobs is for unfinished and dead jobs. It includes their payloads, unless a queue keeps these.
	Jobs int
	// Payloads is for the payloads that are in memory although the queue has them.
	Payloads int
	// Sending is for the payloads on their way to workers.
	Sending int
	// Results is for the results that wait for the queue.
	Results int
	// Uploads is for the large request bodies that are being read or stored. Medium ones have a quarter as much
	// beside it, and the lines of batches half as much.
	Uploads int
	// Unread is for the request bodies that wait for their turn. The kernel charges their buffers to the container.
	Unread int
	// Downloads is for the results that are being sent to clients.
	Downloads int
	// Slot is for the payloads that one slot of a worker holds. It is the worker's memory.
	Slot int
	// Pressure is the memory in use from which a producer with many clients refuses new requests.
	Pressure int
	// Connections is a number of clients, and no size.
	Connections int
}

// WithoutQueue returns the budget of a producer whose jobs keep their payloads. They get the memory
// of the cache and of the queue.
func (b Budget) WithoutQueue() Budget {
	b.Jobs += min(b.Limit, usualLimit) / 4
	return b
}

// Of returns the budget for a memory limit in bytes. With 0, only the buffers are bounded.
func Of(limit int) Budget {
	if limit == 0 {
		limit = math.MaxInt
	}
	usual := min(limit, usualLimit)
	return Budget{
		Limit:       limit,
		Jobs:        limit/4*3 - usual/2,
		Payloads:    usual / 16,
		Sending:     usual / 64 * 3,
		Results:     min(limit/32, 32<<20),
		Uploads:     min(limit/16, 64<<20),
		Unread:      limit / 8,
		Downloads:   min(limit/32, 64<<20),
		Pressure:    limit / 8 * 5,
		Slot:        1 << 20,
		Connections: limit / connectionBytes,
	}
}

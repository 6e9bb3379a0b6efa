// Package budget divides a producer's memory limit among everything that grows with its load.
// docs/decisions/035-memory.md lists the shares.
package budget

import "math"

const (
	// usualLimit is the memory limit at which the buffers of payloads reach their full size.
	usualLimit = 512 << 20
	// connectionBytes is the part of the limit that allows one more connection. Most use a quarter of that.
	connectionBytes = 160 << 10
	// backlogBytes holds the longest backlog that can be configured: a million plain jobs, with ids of up to 79 bytes.
	backlogBytes = 320 << 20
	// leastLender is the memory limit up to which the buffers have nothing to lend.
	leastLender = 320 << 20
)

// Budget has the shares of one producer, in bytes. Each buffer always has room for one item, whatever its size.
// The shares count each byte once. The rest of the limit is for the copies that encoding makes, the queue and the runtime.
type Budget struct {
	// Limit is the memory of the whole process.
	Limit int
	// Jobs is for unfinished and dead jobs. It includes their payloads, unless a queue keeps these.
	Jobs int
	// Loan is how much more the jobs without options may take. They borrow it from the buffers; see Squeeze.
	Loan int
	// Payloads is for the payloads that are in memory although the queue has them.
	Payloads int
	// Sending is for the payloads on their way to workers.
	Sending int
	// Results is for the results that wait for the queue.
	Results int
	// Arrivals is for the large results that are being read from workers. Medium ones have as much beside it.
	Arrivals int
	// Uploads is for the large request bodies that are being read or stored. Medium ones have a quarter as much
	// beside it, and the lines of batches half as much.
	Uploads int
	// Unread is for the request bodies that wait for their turn. The kernel charges their buffers to the container.
	// The results that wait for their turn have as much beside it.
	Unread int
	// Downloads is for the results that are being sent to clients.
	Downloads int
	// History is for the summaries and bodies of finished jobs, if the queue is in memory.
	History int
	// Slot is for the payloads that one slot of a worker holds. It is the worker's memory.
	Slot int
	// Pressure is the memory in use from which a producer with many clients refuses new requests.
	Pressure int
	// Ceiling is the memory, garbage included, above which large transfers wait while the jobs use their loan. It is just
	// above the producer's GOMEMLIMIT.
	Ceiling int
	// Connections is a number of clients, and no size.
	Connections int
}

// WithoutQueue returns the budget of a producer whose jobs keep their payloads. They get the memory
// of the cache and of the queue.
func (b Budget) WithoutQueue() Budget {
	b.Jobs += min(b.Limit, usualLimit) / 4
	b.Loan, b.History = 0, min(b.Limit, usualLimit)/32
	return b
}

// Of returns the budget for a memory limit in bytes. With 0, only the buffers are bounded.
func Of(limit int) Budget {
	if limit == 0 {
		limit = math.MaxInt
	}
	usual := min(limit, usualLimit)
	jobs := limit/4*3 - usual/2
	return Budget{
		Limit:       limit,
		Jobs:        jobs,
		Loan:        max(0, min(limit-leastLender, backlogBytes-jobs)),
		Payloads:    usual / 16,
		Sending:     usual / 64 * 3,
		Results:     min(limit/32, 32<<20),
		Arrivals:    limit / 16,
		Uploads:     min(limit/16, 64<<20),
		Unread:      limit / 8,
		Downloads:   min(limit/32, 64<<20),
		Pressure:    limit / 8 * 5,
		Ceiling:     limit / 32 * 27,
		Slot:        1 << 20,
		Connections: limit / connectionBytes,
	}
}

// Unpaged returns how much of Jobs may be in use before failures are left to the queue. Below that, failed jobs are
// retried and described without a read.
func (b Budget) Unpaged() int { return b.Jobs / 16 }

// Lent returns how many bytes of the plain jobs, which have no options, do not count against Jobs. It is a fixed part
// of each, so that the share fills evenly, and a backlog of other jobs gets no loan.
func (b *Budget) Lent(plain int) int { return min(b.Loan, plain/5*3) }

// Squeeze returns the number from 1 to 4 by which Payloads, Sending, Results, Arrivals, Uploads, Unread and Connections
// are divided. It is 1 while the jobs fit their share and the sixteenth for high priority without the loan.
// The arguments are the bytes of all jobs and of the plain ones.
func (b *Budget) Squeeze(all, plain int) int {
	borrowed := min(all-b.Jobs-b.Jobs/16, b.Lent(plain))
	if borrowed <= 0 {
		return 1
	}
	return 2 + 3*(borrowed-1)/b.Loan
}

// Overdrawn reports whether the jobs leave no memory for more failures. A failure triples a job's size. The limit allows
// for that with as many jobs as fit their share, but not with those that the loan has admitted.
func (b *Budget) Overdrawn(all, plain int) bool {
	return b.Loan > 0 && all > b.Limit/4*3 && plain > b.Jobs+b.Jobs/16
}

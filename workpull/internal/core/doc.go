// Package core holds the two controllers of the work-pulling pattern as pure state machines. They have no
// goroutine, clock, I/O, randomness or actor type inside.
//
// Each event is a method that takes the time and the event's data. It appends effects to a list. The
// caller gets that list with Take, and carries the effects out in order. Random values (sessions,
// binding ids, incarnations) come in with the events. Time is a monotonic duration since an origin
// that the caller chooses. Neither machine is safe for concurrent use.
//
// [Consumer], in consumer*.go, is the worker's side. [Producer], in producer*.go, handles the events of the
// producer's side. It keeps its state in parts:
//
//	handshakes*.go  the jobs that the producer actor is submitting
//	held*.go        every unfinished job by its id, with its state and its payload
//	backlog*.go     the jobs without a worker, and their order
//	workers*.go     the bindings, their processes and pods, and the jobs at each
//	storage*.go     the operations on the durable queue
//	rate*.go        the starts that count against the rate limit
//	totals*.go      the counters of a session
//
// Any code may read a part, but only the part's own files assign to its fields. No part refers to the Producer.
// A test checks both rules. The parts share one package, because jobs and bindings point to each other.
package core

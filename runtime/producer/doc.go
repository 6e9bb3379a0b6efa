// Package producer is the program of a Producer's pod. It accepts jobs over HTTP,
// keeps them in a queue, and dispatches them to workers.
//
// The settings select the queue. With the memory queue, an accepted job survives
// the death of any worker, but is lost when this process exits. The process logs
// that risk when it starts, and the number of lost jobs when it stops. With the
// embedded or the PostgreSQL queue, a job also survives a restart, and the client
// is told that a job is accepted only after it is stored.
//
// While the queue is unavailable, the producer rejects new jobs and keeps trying
// to reopen the queue. With standbys, a Lease elects the active process, and the
// queue rejects writes from any other (docs/decisions/006-producer-failover.md).
//
// This package opens the queue, takes part in the election, and wires three internal packages together. Package
// httpserver manages the connections, package intake serves the routes, and package jobs decides on each request.
package producer

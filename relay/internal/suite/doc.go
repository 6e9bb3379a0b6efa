// Package suite has the tests that each source of the relay must pass. The relay, the producer, the worker and the
// source's server are real processes. To add a source, implement the interface in source_test.go.
//
// `make test-all` runs the suite for the outbox, with a few kills. `make test-relay` runs it for each source, with 100.
// Moto stands in for SQS.
package suite

// Package suite has the tests that each source of the relay must pass. The relay, the producer, the worker and the
// source's server are real processes. To add a source, implement the interface in source_test.go.
//
// `make test` runs the suite with a few kills, and `make test-relay` with 100.
package suite

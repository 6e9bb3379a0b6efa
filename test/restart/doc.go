// Package restart ends jobs in each way while their producer is away, and checks that none runs again. It also kills
// the producer of unique keys, joins and periodic entries, and checks their rules. The producer,
// the workers and PostgreSQL are real processes. Run it with `make crash`.
//
// This package is the operator's own, and is not meant for other programs.
package restart

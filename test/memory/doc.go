// Package memory gives a producer the heaviest loads that its default limits admit, and checks that its peak
// resident memory stays below 512 MiB. The producer and the workers are real processes. Run it with `make memory`, on Linux.
//
// This package is the operator's own, and is not meant for other programs.
package memory

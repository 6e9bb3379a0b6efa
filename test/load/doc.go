// Package load measures the operator with 10,000 workers. The API server, etcd and the operator are real processes.
// kwok plays the kubelets, and controltest the producers. Run it with `make bench-elastic BENCH=Load`.
//
// This package is the operator's own, and is not meant for other programs.
package load

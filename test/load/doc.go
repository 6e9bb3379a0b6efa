// Package load runs the operator on simulated nodes. The API server, etcd and the operator are real processes.
// kwok plays the kubelets, and controltest the producers.
//
//   - `make bench-elastic BENCH=Load` measures the operator with 10,000 workers.
//   - `make test-karpenter` adds Karpenter, the scheduler and the controller manager, and checks how pools get and free nodes.
//
// The output of the programs is in build/load.
//
// This package is the operator's own, and is not meant for other programs.
package load

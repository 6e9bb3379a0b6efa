// Package sim tests the operator in a closed loop. The real reconcilers of WorkerPools, WorkerBudgets and scaling act on a model of
// a cluster, and see the results of what they did. Time is virtual, and the same seed always gives the same run.
//
// The model has an API server with a cache that lags, a quota, a scheduler, nodes and their kubelets, a node autoscaler, and producers with their Deployments and workers.
// It leaves out the reconciler of Producers, rejected jobs, and the jobs that workers buffer.
//
// rules_test.go has what every run must keep. scenarios_test.go, room_test.go and templates_test.go play one fault at a time.
// waits_test.go has the rules for how long jobs wait, and for pods that are not needed.
// lanes_test.go plays pools that serve different lanes.
// cloud_scenarios_test.go plays nodes that come late and leave.
// seeds_test.go draws pools, loads and faults at random. The files budget_*_test.go do the same for pools that share a WorkerBudget.
package sim

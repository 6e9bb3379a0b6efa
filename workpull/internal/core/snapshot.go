package core

import "github.com/workpull/operator/internal/report"

type (
	// Snapshot is the state of a producer controller at one moment.
	Snapshot = report.Producer
	// WorkerSnapshot is one binding in a Snapshot.
	WorkerSnapshot = report.Worker
	// Totals are the counts of a session.
	Totals = report.Totals
	// RateLimit limits the starts of attempts.
	RateLimit = report.RateLimit
)

// Pulse is a small summary of the controller's state. The autoscaler uses it to start an empty pool at once, and to see
// that a worker is idle.
type Pulse struct {
	// Waiting is set if a job has no worker and is not blocked. Idle is set if a worker holds no job and asks for one.
	Waiting, Idle bool
	sets          uint64 // changes when that changes for one of several sets of lanes
}

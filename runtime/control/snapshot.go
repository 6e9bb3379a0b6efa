package control

import (
	"time"

	"github.com/workpull/operator/internal/report"
)

// Snapshot is the controller's report, with what the producer's process adds to it. It is never changed once it was
// published. Its times are by the producer's clock, so take ages as differences to At. Its workers are in ascending
// order of identity.
type Snapshot struct {
	report.Producer
	Rates
	// InSources counts the messages that stay in their sources, because waiting jobs fill the backlog.
	InSources int
	// Manifest describes the periodic entries of the Producer's spec.
	Manifest ManifestEntries
	// Intake says why the intake refuses clients.
	Intake IntakeTrouble
	// UnknownQueues quotes the Django queues whose tasks have lately gone to the default lane because no other lane fits.
	UnknownQueues string
	// Sets describes each set of lanes that the same pools serve. It is nil if the producer has no lanes. Lanes itself
	// is not sent to clients.
	Sets []Set
}

// IntakeTrouble is zero while the intake serves its clients.
type IntakeTrouble struct {
	// Refusals describes refusals that last, with their remedy.
	Refusals string
	// PodsUnknown is set if the intake admits pods by their addresses, and has not been able to read them for a while.
	PodsUnknown bool
}

// Set is a report.Demand with its rates.
type Set struct {
	// Pools serve the lanes. It is nil if every pool does.
	Pools              []string
	LaneNames, Failing []string
	// Snapshot has no Workers and no Sets.
	Snapshot
}

// Unserved returns the set of the lanes that no pool serves, or nil.
func (s *Snapshot) Unserved() *Set {
	for i := range s.Sets {
		if set := &s.Sets[i]; set.Pools != nil && len(set.Pools) == 0 {
			return set
		}
	}
	return nil
}

// Rates are moving averages over meter.Window. Each is nil until it was measured.
type Rates struct {
	// ArrivalRate and ServiceRate are the jobs that arrive and that are confirmed, per second. BlockedRate is the
	// part of ArrivalRate that a full group blocked on arrival.
	ArrivalRate, ServiceRate, BlockedRate *float64
	// JobTime is how long a job keeps a worker. The mean covers at least ten jobs.
	JobTime *time.Duration
}

// Worker is one worker in a Snapshot.
type Worker = report.Worker

package chaos

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// The faults that only the production set-up can have.
const (
	DatabaseAway    Kind = "database-away"       // the primary crashes, and starts again later
	DatabaseCut     Kind = "database-cut"        // the active producer alone cannot reach the database
	Promotion       Kind = "database-promotion"  // a replica that lacks the last commits becomes the primary
	NewPassword     Kind = "new-password"        // the password changes, and the database ends all sessions
	Rollout         Kind = "rollout"             // of the producer
	BadRollout      Kind = "bad-rollout"         // the new pod has a wrong password; the change is reverted
	CrashNode       Kind = "producer-node-crash" // the active producer's node loses its power
	FreezeProducer  Kind = "producer-freeze"     // SIGSTOP of the active producer
	OperatorNode    Kind = "operator-node-crash" // the node with the leading operator and the active producer loses its power
	APIOutage       Kind = "api-outage"          // the API server is frozen
	RestartInOutage Kind = "restart-in-outage"   // SIGKILL of the active producer while the API server is frozen
	BadRelease      Kind = "bad-release"         // the pool's new template fails every job; a corrected one follows
)

// ProductionKinds has every kind of fault of the production set-up.
var ProductionKinds = slices.Concat(PlainKinds, []Kind{
	DatabaseAway, DatabaseCut, Promotion, NewPassword, Rollout, BadRollout, CrashNode,
	FreezeProducer, OperatorNode, APIOutage, RestartInOutage, BadRelease,
})

// ParseKinds returns the kinds that a list names, separated by commas. An empty list is ProductionKinds.
func ParseKinds(list string) ([]Kind, error) {
	if list == "" {
		return ProductionKinds, nil
	}
	var kinds []Kind
	for name := range strings.SplitSeq(list, ",") {
		if !slices.Contains(ProductionKinds, Kind(name)) {
			return nil, fmt.Errorf("there is no fault %q: want some of %v", name, ProductionKinds)
		}
		kinds = append(kinds, Kind(name))
	}
	return kinds, nil
}

// Rounds yields lists of faults without end. Each list has every kind once. Its faults follow each other, so they have no time.
func Rounds(seed uint64, kinds []Kind) iter.Seq[[]Step] {
	return func(yield func([]Step) bool) {
		for random := rand.New(rand.NewPCG(seed, 1)); ; {
			var steps []Step
			for _, i := range random.Perm(len(kinds)) {
				steps = append(steps, newStep(random, kinds[i], 0))
			}
			if !yield(steps) {
				return
			}
		}
	}
}

// Call is one submission of the client, with all its retries.
type Call struct {
	Job      string
	From, To time.Time
	Error    string // empty if the job was accepted
}

// pauses returns a table with the longest time in which the client could not submit, for each kind of fault.
// A call counts for the last fault that began before the call returned.
func (o Outcome) pauses() string {
	longest := map[Kind]time.Duration{}
	for _, call := range o.Calls {
		var last Fault
		for _, f := range o.Faults {
			if f.From.Before(call.To) && f.From.After(last.From) {
				last = f
			}
		}
		longest[last.Kind] = max(longest[last.Kind], call.To.Sub(call.From))
	}
	table := "longest time in which the client could not submit:"
	for _, kind := range o.Kinds {
		table += fmt.Sprintf("\n  %-22s %5.1f s", kind, longest[kind].Seconds())
	}
	return table
}

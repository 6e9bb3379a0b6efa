package workerpool

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// churnWindow is the time over which churn counts pods.
const churnWindow = time.Minute

// churn has the pods that were created within churnWindow and have not been ready, the oldest first. It bounds how fast
// a pool creates pods, whatever makes it delete them again. Pods that get ready are bounded by their start time.
type churn []creation

type creation struct {
	uid     types.UID
	at      time.Time
	desired int // workers of the pool at that time
}

func (c churn) advance(s *state) churn {
	if len(c) == 0 {
		return nil
	}
	served := map[types.UID]bool{}
	for _, w := range s.workers {
		served[w.pod.UID] = w.serving()
	}
	return slices.DeleteFunc(slices.Clone(c), func(made creation) bool { return served[made.uid] || !s.within(made.at, churnWindow) })
}

// allowed returns how many pods the pool may create now. In each window it can fill twice, with a few pods to spare.
func (c churn) allowed(desired int) int {
	for _, made := range c {
		desired = max(desired, made.desired)
	}
	return max(2*desired+5-len(c), 0)
}

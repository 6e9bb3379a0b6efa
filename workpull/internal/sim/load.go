package sim

import (
	"time"

	described "github.com/workpull/operator/job"
)

// Load describes each job of a run by its number. The jobs arrive evenly during Options.Faulty, however
// many the workers can take.
type Load func(n int32) Shape

// Shape is a job of a Load.
type Shape struct {
	Length time.Duration
	// Lifetime is the time from the job's arrival to its deadline; 0 is no deadline.
	Lifetime time.Duration
	Group    string
}

func (s Shape) options(arrival time.Duration) described.Options {
	o := described.Options{Group: s.Group}
	if s.Lifetime > 0 {
		o.Deadline = wall(arrival + s.Lifetime)
	}
	return o
}

// lengthOf returns how long a job runs.
func (w *World) lengthOf(n int32, drawn time.Duration) time.Duration {
	if w.opt.Load != nil {
		return w.opt.Load(n).Length
	}
	return drawn
}

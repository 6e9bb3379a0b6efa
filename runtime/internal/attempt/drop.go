package attempt

import "github.com/workpull/operator/job"

// Drop is the error of a handler that has dealt with its job's end itself. The job is dropped with the detail.
type Drop struct {
	Reason error
	Detail job.Detail
}

func (d *Drop) Error() string { return d.Reason.Error() }

// Outcome implements choice.
func (d *Drop) Outcome() Outcome { return Outcome{Name: Dead, Drop: d.Detail} }

package workpull

import (
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// outdatedWarningInterval is the least time between two warnings about outdated workers.
const outdatedWarningInterval = time.Minute

// warnOfOutdatedWorker logs that a job needs what its worker does not know.
func (c *producerController) warnOfOutdatedWorker(to *carrier, d *core.Delivery) {
	if d.Timeout == 0 && d.ResultLimit == 0 || time.Since(c.outdatedWarned) < outdatedWarningInterval {
		return
	}
	lack := "ignores the time-out"
	if d.Timeout == 0 {
		lack = "does not return the result"
	}
	c.outdatedWarned = time.Now()
	c.node.system.Logger().Warnf("%s: worker %s is v0.2.0 or older, and %s of job %.200q; upgrade the worker",
		c.endpoint.spec.name, to.outdated, lack, d.ID)
}

package workpull

import (
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// Volume describes the room of a queue, in bytes.
//
// A CompleteWorkQueue that knows its size should have the method Volume() (Volume, bool), which returns at once and
// reports whether it knows. The controller then keeps the results of one tag from filling the queue.
type Volume struct {
	// Size is the whole room.
	Size int64
	// Free is what new jobs may still take. It is negative while the queue lacks room that it needs for itself.
	Free int64
	// Jobs is about what the unfinished and dead jobs take, and Records what the records take. Both may be 0.
	Jobs, Records int64
}

// usage returns what takes the queue's room. It is zero as far as that is not known.
func (c *producerController) usage() (v Volume, records RecordUsage) {
	if queue, ok := c.endpoint.spec.queue.(interface{ Volume() (Volume, bool) }); ok {
		if known, ok := queue.Volume(); ok {
			v = known
		}
	}
	if r := recordsOf(c.core); r != nil {
		records = RecordUsage(r.Usage())
	}
	// Only the queue counts the results that have outlasted their sets.
	records.Results = max(records.Results, v.Records-records.Summaries-records.Bodies-int64(c.core.TagBytes()))
	return v, records
}

// A volume shows the room of a write only later, when the queue has moved it from its log. Other jobs also need
// room beside the sets. So one part in lagShare does not count as free, up to largestLag bytes.
const lagShare, largestLag = 8, 128 << 20

// room is the core's Room. The history counts as free, because it yields.
func (c *producerController) room() core.Room {
	v, records := c.usage()
	margin := min(v.Size/lagShare, largestLag)
	free := v.Free + records.Summaries + records.Bodies - margin
	return core.Room{Size: int(v.Size), Free: int(free), Spare: int(margin / 4), Results: int(records.Results)}
}

// describeRoom adds what the core does not know.
func (c *producerController) describeRoom(r *job.Room) {
	v, records := c.usage()
	r.Size, r.Free, r.Jobs = int(v.Size), int(max(0, v.Free)), int(v.Jobs)
	r.Results, r.History = int(records.Results), int(records.Summaries+records.Bodies)
}

package core

import "time"

const (
	// crashesBytes bounds the memory of all remembered crashes. crashBytes is the memory of one crash without its
	// strings.
	crashesBytes, crashBytes = 256 << 10, 96
	// crashSlack allows for the difference between two machines' clocks, and for Kubernetes rounding times down to
	// seconds.
	crashSlack = 2 * time.Second
)

// crashes remembers the latest runs that ended because their process died, the oldest first. The operator learns the
// cause only later, and Producer.ExplainCrash then looks the runs up here.
type crashes struct {
	runs  []crash
	bytes int
}

type crash struct {
	id, pod        string
	note           string // begins the reason; it is a constant
	attempt        uint32
	began, noticed time.Duration
}

func (c *crash) bytes() int { return crashBytes + len(c.id) + len(c.pod) }

// note remembers a run. Call it before the job is charged.
func (c *crashes) note(now time.Duration, b *binding, j *Job) {
	c.runs = append(c.runs, crash{id: j.ID, pod: b.pod.name, attempt: j.Attempt, began: b.startedAt, noticed: now})
	for c.bytes += c.runs[len(c.runs)-1].bytes(); c.bytes > crashesBytes; c.runs = c.runs[1:] {
		c.bytes -= c.runs[0].bytes()
	}
}

// annotate has the reason of the latest run say so if it has made its job a culprit.
func (c *crashes) annotate(j *Job) {
	if n := len(c.runs); n > 0 && c.runs[n-1].id == j.ID && c.runs[n-1].attempt == j.Attempt {
		c.runs[n-1].note = j.runs.crash.reason("")
	}
}

// during reports whether the run may have been ended by a crash in a pod at a time.
func (c *crash) during(pod string, at time.Duration) bool {
	return c.pod == pod && c.began <= at+crashSlack && c.noticed >= at-crashSlack/2
}

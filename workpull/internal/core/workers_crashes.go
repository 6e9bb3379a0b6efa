package core

import "time"

const (
	// crashesBytes bounds the memory of the remembered crashes, and crashBytes is that of one beside its texts.
	crashesBytes, crashBytes = 256 << 10, 80
	// crashSlack covers the difference of two machines' clocks, and that Kubernetes rounds times down to seconds.
	crashSlack = 2 * time.Second
)

// crashes has the latest runs that ended with their process, the oldest first. The operator learns later why a process ended.
type crashes struct {
	runs  []crash
	bytes int
}

type crash struct {
	id, pod        string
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

// during reports whether the run may have been ended by a crash in a pod at a time.
func (c *crash) during(pod string, at time.Duration) bool {
	return c.pod == pod && c.began <= at+crashSlack && c.noticed >= at-crashSlack/2
}

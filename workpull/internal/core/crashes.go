package core

import (
	"slices"
	"time"
)

const (
	// crashesBytes bounds the memory of the remembered crashes, and crashBytes is that of one beside its texts.
	crashesBytes, crashBytes = 256 << 10, 80
	// crashSlack covers the difference of two machines' clocks, and that Kubernetes rounds times down to seconds.
	crashSlack = 2 * time.Second
)

// crashes has the latest runs that ended with their process, the oldest first. Only its pod's owner can know why that ended.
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

// ExplainCrash tells why a process in a pod ended at a time, and returns the ids of the jobs that it ran. Those that were
// charged for it get the cause as the reason of their failure.
func (p *Producer) ExplainCrash(now time.Duration, pod string, at time.Duration, cause string) (ids []string) {
	for _, c := range p.crashes.runs {
		if p.stopped || c.pod != pod || c.began > at+crashSlack || c.noticed < at-crashSlack/2 {
			continue
		}
		if !slices.Contains(ids, c.id) {
			ids = append(ids, c.id)
		}
		j := p.jobs.Get(c.id)
		if j == nil {
			continue
		}
		if i := slices.IndexFunc(j.Failures(), func(f Failure) bool { return f.Attempt == c.attempt && f.At == c.noticed }); i >= 0 {
			j.runs.failures[i].Reason = cause
			p.memory.recount(j.runs, j.state)
			p.markUnsaved(j)
		}
	}
	if len(ids) > 0 {
		p.writeNext(now)
	}
	return ids
}

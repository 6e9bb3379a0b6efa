package core

import (
	"time"

	"github.com/workpull/operator/job"
)

// A million jobs can have the same options but for their run-at times. So a job keeps that time apart, and
// shares the other options with its neighbours in its group.

// Receipt is what the producer actor gave with a job, beside its payload. The queue stores only the options.
type Receipt struct {
	Received time.Duration // 0 is unknown
	Digest   uint64
	Options  *job.Options // nil is none; it lacks RunAt once the job is stored
	runAt    wallTime
}

func (r *Receipt) options() *job.Options {
	if r == nil {
		return nil
	}
	return r.Options
}

// setOptions gives a new or loaded job its options, which may be nil.
func (p *Producer) setOptions(j *Job, options *job.Options) {
	if options == nil {
		return
	}
	rest := *options
	rest.RunAt = time.Time{}
	shared := p.sharedOptions[rest.Group]
	if shared == nil || rest != *shared.Options {
		shared = &Receipt{Options: new(rest)}
		if p.sharedOptions == nil || len(p.sharedOptions) > MaxGroups {
			p.sharedOptions = map[string]*Receipt{}
		}
		p.sharedOptions[rest.Group] = shared
	}
	if j.loaded {
		j.receipt, j.storedOrRunAt = shared, int64(wallTimeOf(options.RunAt))
		return
	}
	j.receipt = &Receipt{Received: j.receipt.Received, Digest: j.receipt.Digest, Options: shared.Options, runAt: wallTimeOf(options.RunAt)}
}

// runAt returns the job's run-at time, or 0.
func (j *Job) runAt() wallTime {
	switch {
	case j.loaded:
		return wallTime(j.storedOrRunAt)
	case j.receipt != nil:
		return j.receipt.runAt
	}
	return 0
}

// setRunAt replaces the run-at time of a job that has one.
func (j *Job) setRunAt(at wallTime) {
	if j.loaded {
		j.storedOrRunAt = int64(at)
	} else {
		j.receipt.runAt = at
	}
}

// storedAt returns when the job was stored, or 0 if it was loaded.
func (j *Job) storedAt() time.Duration {
	if j.loaded {
		return 0
	}
	return time.Duration(j.storedOrRunAt)
}

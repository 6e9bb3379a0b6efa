package core

import (
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/workpull/operator/job"
)

// reportedReason is how many bytes of a reason are compared and reported.
const reportedReason = 256

// brief leaves out the middle of a long reason. A stack trace has its error at the beginning or, in Python, at the end.
func brief(reason string) string {
	const gap = " … "
	if half := (reportedReason - len(gap)) / 2; len(reason) > reportedReason {
		reason = reason[:half] + gap + reason[len(reason)-half:]
	}
	return strings.ToValidUTF8(reason, "")
}

// reasons finds the commonest reason of a streak in constant memory. A new reason takes the place of the rarest one.
type reasons [8]struct {
	key     uint64
	count   int
	weight  int    // its count, and those of the reasons whose place it has taken
	example string // the first, so that a report does not change with each failure
}

func (all *reasons) add(id, reason string) {
	reason = brief(reason)
	key, rarest := reasonKey(id, reason), &all[0]
	for i := range all {
		r := &all[i]
		if r.key == key {
			r.count, r.weight = r.count+1, r.weight+1
			return
		}
		if r.weight <= rarest.weight {
			rarest = r
		}
	}
	rarest.key, rarest.count, rarest.weight, rarest.example = key, 1, rarest.weight+1, reason
}

func (all *reasons) commonest() string {
	best := &all[0]
	for i := range all {
		if all[i].count >= best.count {
			best = &all[i]
		}
	}
	return best.example
}

// reasonKey hashes the pattern of a job's reason, so that a streak has the same reasons as a list of dead jobs.
func reasonKey(id, reason string) uint64 {
	return xxhash.Sum64((&job.Info{ID: id, State: job.Dead, Reason: reason}).AppendPattern(make([]byte, 0, reportedReason)))
}

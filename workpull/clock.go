package workpull

import (
	"slices"
	"time"

	"github.com/workpull/operator/workpull/internal/core"
)

// clock converts between the controllers' monotonic time and the wall time that a queue stores. Setting the machine's
// clock while the process runs changes no lease and no running backoff. Setting it between two processes ends stored
// backoffs early, or lengthens them up to the policy's longest.
type clock struct{ origin time.Time }

// now returns the present as the controllers' time and as wall time.
func (c clock) now() (time.Duration, time.Time) {
	wall := time.Now()
	return wall.Sub(c.origin), wall.Round(0)
}

// resume converts a job's stored attempts into the core's form.
func (c clock) resume(v *progressValues, now time.Duration, wall time.Time) *core.Progress {
	k := &core.Progress{
		Attempt: v.Attempt, Interruptions: v.Interruptions, Deaths: v.Deaths,
		Dead: v.Fate == FateDead, Dropped: v.Fate == FateDropped, Canceled: v.Canceled, Done: v.Done,
		RunAt: v.RunAt, Scheduled: v.Scheduled, Paged: v.paged, ReplacedBy: v.ReplacedBy, Erased: v.Erased, Failed: v.Failed, Checkpoint: string(v.Checkpoint),
		SavedBy: core.RunID{Epoch: v.SavedBy[0], Token: v.SavedBy[1]},
	}
	k.Failures = slices.Grow(k.Failures, len(v.Failures))
	for _, f := range v.Failures {
		held := core.Failure{Attempt: uint32(f.Attempt), Worker: f.Worker, At: f.Time.Sub(c.origin.Round(0)), Reason: f.Reason}
		if !f.Started.IsZero() {
			held.Ran = f.Time.Sub(f.Started)
		}
		k.Failures = append(k.Failures, held)
	}
	if v.RetryAt != nil {
		k.Delayed, k.Snoozed, k.Due = true, v.Snoozed, now+v.RetryAt.Sub(wall)
		k.Revision = core.Revision(v.RetryAt.Sub(time.Unix(0, 0)))
	}
	return k
}

// progress converts jobs' attempts from the core's form into the one that a queue stores.
func (c clock) progress(saves []core.SavedProgress) ([]JobProgress, error) {
	list := make([]JobProgress, len(saves))
	for i, k := range saves {
		failures := core.DescribeFailures(c.origin.Round(0), k.Failures)
		var retryAt time.Time
		if k.Scheduled {
			retryAt = k.RunAt
		} else if k.Revision != 0 && !k.Dead && !k.Dropped { // it has passed, unless the job is delayed
			retryAt = time.Unix(0, int64(k.Revision))
		}
		fate := FateNone
		switch {
		case k.Dropped:
			fate = FateDropped
		case k.Dead:
			fate = FateDead
		}
		var err error
		counts := ProgressCounts{Attempt: k.Attempt, Interruptions: k.Interruptions, Deaths: k.Deaths}
		if list[i], err = NewJobProgress(k.ID, counts, failures, retryAt, fate); err != nil {
			return nil, err
		}
		v := &list[i].values
		v.Snoozed, v.Canceled, v.Done = k.Snoozed || k.Scheduled, k.Canceled, k.Done
		v.RunAt, v.Scheduled, v.ReplacedBy, v.Erased, v.Failed = k.RunAt, k.Scheduled, k.ReplacedBy, k.Erased, k.Failed
		if k.Checkpoint != "" {
			v.Checkpoint, v.SavedBy = []byte(k.Checkpoint), [2]uint64{k.SavedBy.Epoch, k.SavedBy.Token}
		}
	}
	return list, nil
}

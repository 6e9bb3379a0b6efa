package control

import (
	"cmp"
	"errors"
	"time"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/internal/lanes"
	"github.com/workpull/operator/internal/report"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/runtime/control/controlpb"
)

// state pairs each number of a Snapshot with its field in the message.
func (c *codec) state(s *Snapshot, m *controlpb.State) {
	c.time(&s.At, &m.AtUnixMs)
	c.total(&s.Session, &m.Session)
	c.total(&s.Epoch, &m.Epoch)

	c.count(&s.Waiting, &m.Waiting)
	c.count(&s.InFlight, &m.InFlight)
	c.count(&s.Buffered, &m.Buffered)
	c.count(&s.Running, &m.Running)
	c.count(&s.Delayed, &m.Delayed)
	c.count(&s.Dead, &m.Dead)
	c.count(&s.Scheduled, &m.Scheduled)
	c.count(&s.Dependent, &m.Dependent)
	c.count(&s.Periodic, &m.Periodic)
	c.count(&s.FailingPeriodic, &m.FailingPeriodic)
	c.count(&s.InSources, &m.InSources)
	c.millis(&s.NextDue, &m.NextDueMs)
	c.millis(&s.OldestAge, &m.OldestAgeMs)
	c.millis(&s.UnstartedAge, &m.UnstartedAgeMs)
	c.flag(&s.OlderThanStart, &m.OlderThanStart)
	c.millis(&s.RunningAge, &m.RunningAgeMs)

	c.text(&s.LanesVersion, &m.LanesVersion, maxText)
	c.text(&s.Manifest.Version, &m.PeriodicVersion, maxText)
	c.text(&s.Manifest.Fault, &m.PeriodicFault, maxFault)
	c.text(&s.Intake.Refusals, &m.IntakeRefusals, maxFault)
	c.flag(&s.Intake.PodsUnknown, &m.PodsUnknown)
	c.text(&s.UnknownQueues, &m.UnknownQueues, maxFault)
	c.count(&s.LimitedLanes, &m.LimitedLanes)
	c.count(&s.Groups, &m.Groups)
	c.count(&s.FullGroups, &m.FullGroups)
	c.count(&s.Blocked, &m.Blocked)
	c.count(&s.GroupConcurrency, &m.GroupConcurrency)
	c.classes(&s.FullGroupClasses, &m.FullGroupClasses)
	c.count(&s.RateLimit.Jobs, &m.RateLimitJobs)
	c.millis(&s.RateLimit.Interval, &m.RateLimitIntervalMs)
	c.real(&s.StartsPerSecond, &m.StartsPerSecond)
	c.millis(&s.RateWait, &m.RateWaitMs)

	c.count(&s.DeclinedInARow, &m.DeclinedInARow)
	c.count(&s.FailingJobs, &m.FailingJobs)
	c.millis(&s.FailingFor, &m.FailingForMs)
	c.text(&s.FailingReason, &m.FailingReason, maxText)
	c.stuck(&s.Stuck, &m.Stuck)
	c.flag(&s.BreakerTripped, &m.BreakerTripped)
	c.flag(&s.BreakerOpen, &m.BreakerOpen)
	c.flag(&s.Overdrawn, &m.Overdrawn)
	c.count(&s.Unstored, &m.Unstored)
	c.real(&s.JobMemory, &m.JobMemory)

	c.count(&s.Room.Size, &m.RoomSize)
	c.count(&s.Room.Free, &m.RoomFree)
	c.count(&s.Room.Jobs, &m.RoomJobs)
	c.count(&s.Room.Results, &m.RoomResults)
	c.count(&s.Room.Outcomes, &m.RoomOutcomes)
	c.count(&s.Room.History, &m.RoomHistory)
	c.count(&s.Room.DeferredResults, &m.RoomDeferredResults)
	c.count(&s.Room.HeldJobs, &m.RoomHeldJobs)
	c.count(&s.Room.HeldTagBytes, &m.RoomHeldTagBytes)
	c.text(&s.Room.HeldTag, &m.RoomHeldTag, maxText)

	c.count(&s.DeadlineSlots, &m.DeadlineSlots)
	c.count(&s.Urgent, &m.Urgent)
	c.millis(&s.UrgentLifetime, &m.UrgentLifetimeMs)
	c.count(&s.Alone, &m.Alone)
	c.count(&s.AvoidedSlots, &m.AvoidedSlots)

	c.total(&s.Accepted, &m.Accepted)
	c.total(&s.Arrived, &m.Arrived)
	c.total(&s.ArrivedBlocked, &m.ArrivedBlocked)
	c.total(&s.Confirmed, &m.Confirmed)
	c.total(&s.Requeued, &m.Requeued)
	c.total(&s.Rejected, &m.Rejected)
	c.total(&s.Recalled, &m.Recalled)
	c.total(&s.Adopted, &m.Adopted)
	c.total(&s.Snoozed, &m.Snoozed)
	c.total(&s.Canceled, &m.Canceled)
	c.total(&s.Expired, &m.Expired)
	c.total(&s.DiscardedResults, &m.DiscardedResults)
	c.total(&s.IllegalStateChanges, &m.IllegalStateChanges)
	c.total(&s.Timed, &m.Timed)
	c.duration(&s.Worked, &m.WorkedUs, time.Microsecond)

	c.rate(&s.ArrivalRate, &m.ArrivalRate)
	c.rate(&s.ServiceRate, &m.ServiceRate)
	c.rate(&s.BlockedRate, &m.BlockedRate)
	c.mean(&s.JobTime, &m.JobTimeUs)
}

// worker pairs the fields of a Worker with those of the message, except Identity, Running and Progress.
func (c *codec) worker(w *Worker, m *controlpb.Worker) {
	c.text(&w.Endpoint, &m.Endpoint, maxIdentity)
	c.text(&w.Pod, &m.Pod, maxIdentity)
	c.text(&w.Pool, &m.Pool, maxIdentity)
	c.text(&w.RunningKind, &m.RunningKind, maxText)
	c.text(&w.Host, &m.Host, maxIdentity)
	c.count(&w.Demand, &m.Demand)
	c.count(&w.InFlight, &m.InFlight)
	c.text(&w.RunningID, &m.RunningId, maxText)
	c.count(&w.RunningAttempt, &m.RunningAttempt)
	c.time(&w.RunningSince, &m.RunningSinceUnixMs)
	c.time(&w.IdleSince, &m.IdleSinceUnixMs)
	c.time(&w.Since, &m.SinceUnixMs)
	c.flag(&w.Suspended, &m.Suspended)
	c.flag(&w.Draining, &m.Draining)
	c.flag(&w.Unavailable, &m.Unavailable)
	c.flag(&w.Retired, &m.Retired)
	c.flag(&w.Uncertain, &m.Uncertain)
	c.total(&w.Done, &m.Done)
	c.total(&w.Failed, &m.Failed)
	c.count(&w.Pauses, &m.Pauses)
	c.flag(&w.Paused, &m.Paused)
	c.time(&w.PausedUntil, &m.PausedUntilUnixMs)
	c.flag(&w.Unready, &m.Unready)
}

func encodeState(s *Snapshot) *controlpb.State {
	m := &controlpb.State{}
	(&codec{encodes: true}).state(s, m)
	for i := range s.Sets {
		set := &s.Sets[i]
		m.Sets = append(m.Sets, &controlpb.Set{State: encodeState(&set.Snapshot), Lanes: set.LaneNames, Failing: set.Failing, Pools: set.Pools, EveryPool: set.Pools == nil})
	}
	return m
}

// decodeState refuses a message without the numbers that decide whether a worker may be removed.
func decodeState(m *controlpb.State) (s Snapshot, _ error) {
	if m.Session == nil || m.Waiting == nil || m.Buffered == nil || m.Running == nil {
		return s, errors.New("the session or a number of jobs is missing")
	}
	var c codec
	c.state(&s, m)
	c.check(len(m.GetSets()) <= lanes.MaxLanes+2, len(m.GetSets()))
	for i := 0; c.err == nil && i < len(m.GetSets()); i++ {
		from := m.GetSets()[i]
		set := Set{LaneNames: from.GetLanes(), Failing: from.GetFailing()}
		if !from.GetEveryPool() {
			set.Pools = append([]string{}, from.GetPools()...)
		}
		c.state(&set.Snapshot, cmp.Or(from.GetState(), &controlpb.State{}))
		s.Sets = append(s.Sets, set)
	}
	return s, c.err
}

func encodeWorker(w *Worker) *controlpb.Worker {
	m := &controlpb.Worker{Identity: w.Identity}
	(&codec{encodes: true}).worker(w, m)
	if p := w.Progress; p != nil {
		m.ProgressFraction, m.ProgressText = &p.Fraction, new(Cut(p.Text, maxText))
	}
	return m
}

// decodeWorker refuses a message that does not say what the worker holds. It leaves out progress that is invalid.
func decodeWorker(m *controlpb.Worker) (Worker, error) {
	w := Worker{Identity: m.GetIdentity(), Running: m.RunningSinceUnixMs != nil}
	if m.InFlight == nil || m.Uncertain == nil {
		return w, errors.New("its number of jobs is missing")
	}
	var c codec
	c.worker(&w, m)
	if m.ProgressFraction != nil {
		if p := (job.Progress{Fraction: m.GetProgressFraction(), Text: Cut(m.GetProgressText(), maxText)}); p.Validate() == nil {
			w.Progress = &p
		}
	}
	return w, c.err
}

// stuck copies at most as many entries as a producer reports for its five causes.
func (c *codec) stuck(all *[]job.Stuck, list *[]*controlpb.Stuck) {
	for i := range min(max(len(*all), len(*list)), 5*report.MostStuck) {
		if c.encodes {
			*list = append(*list, &controlpb.Stuck{})
		} else {
			*all = append(*all, job.Stuck{})
		}
		s, m := &(*all)[i], (*list)[i]
		c.text((*string)(&s.Cause), &m.Cause, maxText)
		c.text(&s.Lane, &m.Lane, maxText)
		c.text(&s.Kind, &m.Kind, maxText)
		c.count(&s.Jobs, &m.Jobs)
		c.real(&s.Seconds, &m.Seconds)
		c.real(&s.UsualSeconds, &m.UsualSeconds)
		c.text(&s.Reason, &m.Reason, maxText)
	}
}

func (c *codec) classes(all *fullgroups.Classes, list *[]*controlpb.FullGroups) {
	switch {
	case !c.encodes:
		for i, m := range (*list)[:min(len(*list), len(all))] {
			all[i] = fullgroups.Class{Slots: int(m.GetSlots()), Dispatched: int(m.GetDispatched()), Blocked: int(m.GetBlocked())}
		}
	case *all != fullgroups.Classes{}:
		for _, g := range all {
			*list = append(*list, &controlpb.FullGroups{Slots: uint32(g.Slots), Dispatched: uint32(g.Dispatched), Blocked: uint32(g.Blocked)})
		}
	}
}

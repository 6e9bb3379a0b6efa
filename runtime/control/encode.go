package control

import (
	"iter"
	"strings"
	"time"

	"github.com/workpull/operator/internal/fullgroups"
	"github.com/workpull/operator/runtime/control/controlpb"
)

const (
	// updateBytes is how large one Update becomes at most, about.
	updateBytes = 1 << 20
	// maxText bounds what is shown of a MessageID or of progress in a Worker, and
	// maxReason what is told of a reason, in bytes.
	maxText   = 256
	maxReason = 1 << 10
)

// updates encodes a delta as the updates of a version, each made when it is
// asked for. Base 0 is none.
func (d *delta) updates(version, base uint64) iter.Seq[*controlpb.Update] {
	return func(yield func(*controlpb.Update) bool) {
		changed, gone := d.changed, d.gone
		for {
			u := &controlpb.Update{Version: &version}
			if base != 0 {
				u.Base = &base
			}
			size := 0
			for len(changed) > 0 && size < updateBytes {
				w := &changed[0]
				size += 128 + len(w.Identity) + len(w.Pod) + len(w.Host) + len(w.RunningID) + len(w.Progress.value.Text)
				u.Workers = append(u.Workers, encodeWorker(w))
				changed = changed[1:]
			}
			for len(gone) > 0 && size < updateBytes {
				size += 8 + len(gone[0])
				u.Gone = append(u.Gone, gone[0])
				gone = gone[1:]
			}
			if u.More = len(changed)+len(gone) > 0; !u.More {
				u.State = encodeState(&d.state)
			}
			if !yield(u) || !u.More {
				return
			}
		}
	}
}

func encodeState(s *State) *controlpb.State {
	return &controlpb.State{
		AtUnixMs: millis(s.At),
		Session:  pointer(s.Session), Epoch: pointer(s.Epoch),
		Waiting: number(s.Waiting), Buffered: number(s.Buffered), Running: number(s.Running), Delayed: number(s.Delayed), Dead: number(s.Dead),
		Scheduled: number(s.Scheduled), NextDueMs: durationMillis(s.NextDue), DeadlineSlots: number(s.DeadlineSlots), AvoidedSlots: number(s.AvoidedSlots),
		Urgent: number(s.Urgent), UrgentLifetimeMs: durationMillis(s.UrgentLifetime), Alone: number(s.Alone), InSources: number(s.InSources),
		ArrivalRate: pointer(s.ArrivalRate), ServiceRate: pointer(s.ServiceRate),
		OldestAgeMs: durationMillis(s.OldestAge), UnstartedAgeMs: durationMillis(s.UnstartedAge),
		Accepted: pointer(s.Accepted), Confirmed: pointer(s.Confirmed), Requeued: pointer(s.Requeued),
		Rejected: pointer(s.Rejected), Recalled: pointer(s.Recalled),
		Timed: pointer(s.Timed), WorkedUs: micros(s.Worked), JobTimeUs: micros(s.JobTime),
		RateLimit: pointer(s.RateLimit), RateWaitMs: durationMillis(s.RateWait), DeclinedInARow: number(s.DeclinedInARow),
		FailingJobs: number(s.FailingJobs), FailingForMs: durationMillis(s.FailingFor), FailingReason: text(Cut(s.FailingReason, maxText)),
		BreakerTripped: pointer(s.BreakerTripped), BreakerOpen: pointer(s.BreakerOpen), Overdrawn: pointer(s.Overdrawn), Unstored: number(s.Unstored),
		Authenticates: pointer(s.Authenticates),
		Blocked:       number(s.Blocked), FullGroups: encodeFullGroups(&s.FullGroups), AcceptedBlocked: pointer(s.AcceptedBlocked), BlockedRate: pointer(s.BlockedRate),
	}
}

func encodeWorker(w *Worker) *controlpb.Worker {
	m := &controlpb.Worker{
		Identity: w.Identity, Pod: text(w.Pod), Host: text(w.Host),
		Demand: number(w.Demand), Held: number(w.Held),
		RunningId: text(w.RunningID), RunningAttempt: small(w.RunningAttempt), RunningSinceUnixMs: millis(w.RunningSince),
		IdleSinceUnixMs: millis(w.IdleSince), BoundSinceUnixMs: millis(w.BoundSince), Done: pointer(w.Done),
		Suspended: pointer(w.Suspended), Draining: pointer(w.Draining), Retired: pointer(w.Retired), Uncertain: pointer(w.Uncertain),
		Failed: pointer(w.Failed), Pauses: number(w.Pauses), Paused: pointer(w.Paused), Unready: pointer(w.Unready),
	}
	if p, ok := w.Progress.Get(); ok {
		m.ProgressFraction, m.ProgressText = new(p.Fraction), text(Cut(p.Text, maxText))
	}
	return m
}

func encodeHistory(history []FailedAttempt) []*controlpb.FailedAttempt {
	list := make([]*controlpb.FailedAttempt, len(history))
	for i := range history {
		f := &history[i]
		list[i] = &controlpb.FailedAttempt{
			Attempt: small(f.Attempt), Worker: text(valid(f.Worker)), AtUnixMs: millis(f.At), Reason: text(Cut(f.Reason, maxReason)),
		}
	}
	return list
}

func pointer[T comparable](k Known[T]) *T {
	if v, ok := k.Get(); ok {
		return &v
	}
	return nil
}

// number is absent for what cannot be a number of anything.
func number(k Known[int]) *uint64 {
	if v, ok := k.Get(); ok && v >= 0 {
		n := uint64(v)
		return &n
	}
	return nil
}

func small(k Known[int]) *uint32 {
	if v, ok := k.Get(); ok && v >= 0 && v <= 1<<31 {
		n := uint32(v)
		return &n
	}
	return nil
}

func millis(k Known[time.Time]) *int64 {
	if v, ok := k.Get(); ok {
		n := v.UnixMilli()
		return &n
	}
	return nil
}

func durationMillis(k Known[time.Duration]) *uint64 {
	if v, ok := k.Get(); ok && v >= 0 {
		n := uint64(v.Milliseconds())
		return &n
	}
	return nil
}

func micros(k Known[time.Duration]) *uint64 {
	if v, ok := k.Get(); ok && v >= 0 {
		n := uint64(v.Microseconds())
		return &n
	}
	return nil
}

func text(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

// valid makes a text one that protobuf can carry: a queue may hold jobs whose
// MessageID another program wrote.
func valid(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }

// Cut returns the first bytes of a text, and no broken character.
func Cut(s string, bytes int) string {
	if len(s) > bytes {
		return strings.ToValidUTF8(s[:bytes], "")
	}
	return valid(s)
}

func encodeFullGroups(all *fullgroups.Classes) (list []*controlpb.FullGroups) {
	if *all == (fullgroups.Classes{}) {
		return nil
	}
	for _, c := range all {
		list = append(list, &controlpb.FullGroups{Slots: uint32(c.Slots), Dispatched: uint32(c.Dispatched), Blocked: uint32(c.Blocked)})
	}
	return list
}

package workpull

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/tochemey/goakt/v3/actor"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

// These errors refuse a request about a periodic entry.
var (
	// ErrUnknownPeriodic means that the endpoint has no entry with that name.
	ErrUnknownPeriodic = core.ErrUnknownEntry
	// ErrFixedPeriodic means that the entry is one of WithReliablePeriodic, which only Tune can change.
	ErrFixedPeriodic = core.ErrManifestEntry
	// ErrInvalidPeriodic means that the entry cannot run, because it has a fault and no earlier form.
	ErrInvalidPeriodic = core.ErrInvalidEntry
	// ErrTooManyPeriodic means that there are job.MaxPeriodic entries, or that they have used up their share of the memory.
	ErrTooManyPeriodic = core.ErrTooManyEntries
	// ErrPeriodicUnsupported means that the endpoint has a queue that is no CompleteWorkQueue.
	ErrPeriodicUnsupported = errors.New("the queue cannot store periodic entries")
)

// PeriodicEntry makes a job at each time of a schedule. That job has the id job.RunID, and the entry's name as its
// unique key, behind job.PeriodicKeyPrefix. So the runs never overlap, and at most one waits. After an outage, only the
// latest missed run is made.
type PeriodicEntry struct{ entry *core.Entry }

// NewPeriodicEntry returns an entry whose runs have a payload and options. The options must have no RunAt, StartBy, Deadline,
// UniqueKey or Source. With a lifetime above zero, each run has a deadline that long after its due time.
// The error is a *MessageError, or wraps ErrPayloadTooLarge above job.MaxPeriodicBytes.
func NewPeriodicEntry(name string, schedule job.Schedule, payload proto.Message, options job.Options, lifetime time.Duration) (PeriodicEntry, error) {
	refuse := func(field, reason string) (PeriodicEntry, error) {
		return PeriodicEntry{}, &MessageError{Message: "PeriodicEntry", Field: field, Reason: reason}
	}
	if !job.ValidPeriodicName(name) {
		return refuse("name", fmt.Sprintf("is %.100q, wanted %s", name, job.WantedPeriodicName))
	}
	if _, err := recurrence.Parse(schedule); err != nil {
		return refuse("schedule", "is invalid: "+err.Error())
	}
	options, err := joboption.Normalize(options, time.Now())
	switch {
	case err != nil:
		return refuse("options", "are invalid: "+err.Error())
	case !options.RunAt.IsZero() || !options.Expires().IsZero() || options.UniqueKey != "" || options.Source != "":
		return refuse("options", "have RunAt, StartBy, Deadline, UniqueKey or Source, wanted none of them")
	case lifetime < 0 || lifetime > job.MaxAhead:
		return refuse("lifetime", fmt.Sprintf("is %v, wanted zero to 366 days", lifetime))
	}
	encoded, err := encodePayload("PeriodicEntry", payload, true) // so that an unchanged entry is equal
	if err == nil && len(encoded.Value) > job.MaxPeriodicBytes {
		err = fmt.Errorf("the payload has %d bytes, wanted at most %d: %w", len(encoded.Value), job.MaxPeriodicBytes, ErrPayloadTooLarge)
	}
	if err != nil {
		return PeriodicEntry{}, err
	}
	return PeriodicEntry{&core.Entry{Name: name, Schedule: schedule, Payload: encoded, Options: options, Lifetime: lifetime}}, nil
}

// WithStartBy returns an entry whose runs have a start-by time that long after their due times. With zero or less they have none.
func (e PeriodicEntry) WithStartBy(d time.Duration) PeriodicEntry {
	changed := *e.entry
	changed.StartBy = min(max(0, d), job.MaxAhead)
	return PeriodicEntry{&changed}
}

// UnchangedPeriodicEntry stands for the stored entry with a name in WithReliablePeriodic or Tune, and for none if there
// is no such entry. Use it in place of an entry that is invalid, so that a mistake does not remove the last good one.
func UnchangedPeriodicEntry(name string) PeriodicEntry { return PeriodicEntry{&core.Entry{Name: name}} }

// WithFault returns an UnchangedPeriodicEntry with the same name. It is listed with the fault even if nothing is stored.
func (e PeriodicEntry) WithFault(fault error) PeriodicEntry {
	return PeriodicEntry{&core.Entry{Name: e.entry.Name, Fault: fault.Error()}}
}

// WithReliablePeriodic gives a producer endpoint fixed periodic entries, which Schedule and Unschedule cannot change.
// A stored entry of an earlier list is removed if this list lacks its name. A queue must be a CompleteWorkQueue. An
// endpoint with such entries is not relocated.
func WithReliablePeriodic(entries ...PeriodicEntry) ProducerOption {
	return func(s *spec) error {
		s.producer.Periodic = []*core.Entry{}
		for _, e := range entries {
			if e.entry == nil {
				return &OptionError{Option: "WithReliablePeriodic", Got: "the zero value", Want: "results of NewPeriodicEntry"}
			}
			fixed := *e.entry
			fixed.Manifest = true
			s.producer.Periodic = append(s.producer.Periodic, &fixed)
		}
		return nil
	}
}

// Schedule makes a periodic entry, or replaces the one with its name. A new entry is first due at the next time of its
// schedule. A replaced one keeps its next time if its schedule stays, so a program can call this at each start.
//
// Schedule returns when the queue has stored the change. When ctx ends first, the change may still be made.
func Schedule(ctx context.Context, producer *actor.PID, e PeriodicEntry) error {
	if e.entry == nil {
		return &MessageError{Message: "Schedule", Field: "entry", Reason: "is the zero value, wanted a value from NewPeriodicEntry"}
	}
	return changeEntry(ctx, producer, "schedule", e.entry.Name, func(p *core.Producer, now time.Duration) error { return p.PutEntry(now, e.entry) })
}

// Unschedule removes a periodic entry, and cancels its waiting run. It succeeds if there is no such entry, so a call can
// be repeated. It returns like Schedule.
func Unschedule(ctx context.Context, producer *actor.PID, name string) error {
	return changeEntry(ctx, producer, "unschedule", name, func(p *core.Producer, now time.Duration) error { return p.RemoveEntry(now, name) })
}

// RunPeriodic makes a run of a periodic entry now, and returns its id. The entry's next time stays. It returns like Schedule.
func RunPeriodic(ctx context.Context, producer *actor.PID, name string) (string, error) {
	var id string // not to be read after an error: the order may still be under way
	if err := changeEntry(ctx, producer, "run", name, func(p *core.Producer, now time.Duration) (err error) {
		id, err = p.RunEntry(now, name)
		return err
	}); err != nil {
		return "", err
	}
	return id, nil
}

// changeEntry returns when the queue has a change. It repeats the change in a new session, because a controller that
// reloads its queue forgets what was not stored.
func changeEntry(ctx context.Context, producer *actor.PID, what, name string, change func(*core.Producer, time.Duration) error) error {
	var refused error // not to be read after an error: the order may still be under way
	var session, version uint64
	err := orderUntil(ctx, producer, func(p *core.Producer, now time.Duration) (over bool) {
		if e, _ := endpointOf(producer); e.spec.plainQueue() {
			refused = ErrPeriodicUnsupported
			return true
		}
		if loading(producer, p) {
			return false
		}
		if session != p.Session() {
			session, refused = p.Session(), change(p, now)
			version, _ = p.EntryVersion(name)
		}
		changes, written := p.EntryVersion(name)
		return refused != nil || written >= version || changes < version
	})
	if err == nil {
		err = refused
	}
	if err != nil {
		return fmt.Errorf("%s the periodic entry %s: %w", what, name, err)
	}
	return nil
}

// LookupPeriodic describes a periodic entry, or returns ErrUnknownPeriodic.
func LookupPeriodic(ctx context.Context, producer *actor.PID, name string) (job.Periodic, error) {
	return query(ctx, producer, func(p *core.Producer, now time.Duration) (job.Periodic, error) {
		described, ok := p.Entry(now, name)
		if !ok {
			return described, ErrUnknownPeriodic
		}
		return described, nil
	})
}

// ListPeriodic returns a page of the periodic entries. Of the filter it uses Prefix for their names, After and Limit.
// The default limit is job.MaxLimit. The error is a *job.FilterError for any other field.
func ListPeriodic(ctx context.Context, producer *actor.PID, filter job.Filter) (job.PeriodicPage, error) {
	if filter != (job.Filter{Prefix: filter.Prefix, After: filter.After, Limit: filter.Limit}) {
		return job.PeriodicPage{}, &job.FilterError{Problem: "periodic entries cannot be listed with this selection", Wanted: "only prefix, limit and after"}
	}
	if err := filter.Validate(); err != nil {
		return job.PeriodicPage{}, err
	}
	limit := cmp.Or(filter.Limit, job.MaxLimit)
	return query(ctx, producer, func(p *core.Producer, now time.Duration) (job.PeriodicPage, error) {
		page := job.PeriodicPage{Entries: p.Entries(now, filter.Prefix, filter.After, limit+1)}
		if len(page.Entries) > limit {
			page.Entries, page.Next = page.Entries[:limit], page.Entries[limit-1].Name
		}
		return page, nil
	})
}

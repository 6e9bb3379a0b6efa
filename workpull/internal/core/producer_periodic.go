package core

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/internal/admission"
	"github.com/workpull/operator/internal/recurrence"
	"github.com/workpull/operator/job"
)

// The runs of a periodic entry are ordinary jobs with one unique key. So they never overlap, and a new one replaces the one that waits.

// These errors refuse a change of a periodic entry.
var (
	ErrUnknownEntry   = errors.New("there is no periodic entry with that name")
	ErrManifestEntry  = errors.New("the periodic entry belongs to the manifest")
	ErrInvalidEntry   = errors.New("the periodic entry is invalid")
	ErrTooManyEntries = errors.New("the periodic entries are at their limit")
)

// PutEntry makes a periodic entry, or replaces the one with its name. The entry must not be changed afterwards.
// A durable controller needs ProducerConfig.Complete for this.
func (p *Producer) PutEntry(now time.Duration, e *Entry) error {
	if old := p.periodic.get(e.Name); old != nil && old.Manifest || p.periodic.invalid.get(e.Name).text != "" {
		return ErrManifestEntry
	}
	err := p.putEntry(now, e)
	p.pump(now)
	return err
}

func (p *Producer) putEntry(now time.Duration, e *Entry) error {
	series, err := recurrence.Parse(e.Schedule)
	if err != nil {
		return err
	}
	entries, grows := len(p.periodic.byName)+1, e.size()
	if old := p.periodic.get(e.Name); old != nil {
		entries, grows = entries-1, grows-old.size()
	}
	if !e.Manifest && grows > 0 && (entries > job.MaxPeriodic || p.periodic.bytes+grows > p.Budget.Jobs/4) {
		return ErrTooManyEntries
	}
	p.periodic.put(p.clock.wall(now), e, series, p.lanes.route(&e.Options))
	return nil
}

// RemoveEntry removes a periodic entry if there is one, and cancels its waiting run. A running one goes on, but is not retried.
func (p *Producer) RemoveEntry(now time.Duration, name string) error {
	switch e := p.periodic.get(name); {
	case e != nil && e.Manifest || p.periodic.invalid.get(name).text != "":
		return ErrManifestEntry
	case e != nil:
		p.removeEntry(now, e)
	}
	p.pump(now)
	return nil
}

func (p *Producer) removeEntry(now time.Duration, e *entry) {
	p.periodic.remove(e)
	p.cancelWaitingRun(now, e)
}

// cancelWaitingRun has the queue store the cancellation before the removal of the entry. If a run is held back, it may
// be running, so both wait for the end of the hold-back.
func (p *Producer) cancelWaitingRun(now time.Duration, e *entry) {
	heldBack := false
	for j := range p.keys.unfinished(job.PeriodicKeyPrefix + e.Name) {
		if !p.mayRun(j) {
			p.cancel(now, j)
		} else if j.state != jobDispatched {
			heldBack = true
		}
	}
	e.holdRemoval(heldBack)
	p.storage.saveFirst() // also for a run that was dropped just before
}

// resumeRemovals continues the removals that have waited for the end of the hold-back.
func (p *Producer) resumeRemovals(now time.Duration) {
	for _, name := range p.periodic.names() {
		if e := p.periodic.byName[name]; e.removed {
			p.cancelWaitingRun(now, e)
		}
	}
}

func (p *Producer) dropUselessRuns(now time.Duration) {
	for _, j := range p.periodic.takeUseless() {
		if j.state == jobDead {
			p.backlogOf(j).remove(j)
			p.drop(now, j)
		} else if !p.mayRun(j) {
			p.cancel(now, j)
		}
	}
}

// RunEntry makes a run of a periodic entry now, and returns its id. The entry's next time stays.
func (p *Producer) RunEntry(now time.Duration, name string) (id string, err error) {
	e := p.periodic.get(name)
	if f := p.periodic.invalid.get(name); e == nil && f.text != "" {
		return "", fmt.Errorf("%w: %s", ErrInvalidEntry, f.text)
	} else if e == nil {
		return "", ErrUnknownEntry
	}
	id = job.RunID(name, p.periodic.ask(p.clock.wall(now), e))
	p.pump(now)
	return id, nil
}

// EntryVersion returns the number of the changes of an entry in this session, and of those that the queue has. Both are 0
// once the queue has removed it.
func (p *Producer) EntryVersion(name string) (changes, written uint64) {
	if e := p.periodic.byName[name]; e != nil {
		return e.version, e.written
	}
	return 0, 0
}

// followManifest makes the entries of the manifest equal to ProducerConfig.Periodic. An entry with an invalid schedule
// stays as it was.
func (p *Producer) followManifest(now time.Duration) {
	p.periodic.setInvalid(p.clock.wall(now), p.cfg.Periodic)
	listed := map[string]bool{}
	for _, e := range p.cfg.Periodic {
		listed[e.Name] = true
		_ = p.putEntry(now, e)
	}
	for _, name := range p.periodic.names() {
		if e := p.periodic.get(name); e != nil && e.Manifest && !listed[name] {
			p.removeEntry(now, e)
		}
	}
}

// loadEntries takes on the stored entries.
func (p *Producer) loadEntries(now time.Duration, stored []StoredEntry) {
	for _, e := range stored {
		p.periodic.load(p.clock.wall(now), e, p.lanes.route(&e.Options))
	}
}

// takeEntries returns the changes of entries for the next commit. A full backlog refuses no run, but runs wait once
// the jobs have used even the memory for high priority.
func (p *Producer) takeEntries(now time.Duration, room int) []*EntryChange {
	if memoryLevel(p.JobBytes(), p.Budget.Jobs) == admission.MemoryExceeded {
		room = 0
	}
	return p.periodic.take(p.clock.wall(now), room)
}

// holdRun holds the run that a change has stored.
func (p *Producer) holdRun(now time.Duration, c *EntryChange, run *StoredJob) {
	j := &Job{ID: run.ID, StoreSequence: run.Sequence, Attempt: 1, storedOrRunAt: int64(now), receipt: &Receipt{}, accepted: p.cfg.Durable}
	p.hold(now, j, run.Payload, run.Options)
	if p.admitKeyed(now, j); c.entry.removed {
		p.cancelWaitingRun(now, c.entry)
	}
}

// followEntries notes the entries that are due, and sets the alarm for the next.
func (p *Producer) followEntries(now time.Duration) {
	p.periodic.followClock(p.clock.wall(now))
	if !p.cfg.Complete {
		p.changeEntriesInMemory(now)
	}
	if len(p.periodic.timetable) > 0 {
		p.setAlarm(now, wallTimeOf(p.periodic.timetable[0].next))
	}
}

// changeEntriesInMemory carries out the changes of entries if there is no queue.
func (p *Producer) changeEntriesInMemory(now time.Duration) {
	for _, c := range p.takeEntries(now, maxBatch) {
		p.periodic.apply(p.clock.wall(now), c)
		if run, ok := c.run(); ok && p.heldOrRemembered(now, run.ID) == nil {
			if run.Sequence, ok = p.storage.nextSequence(); ok {
				p.holdRun(now, c, &run)
			}
		}
	}
	if len(p.periodic.unwritten) > 0 {
		p.setAlarm(now, p.clock.wall(now))
	}
}

// noteRun records an outcome if the job is a run.
func (p *Producer) noteRun(now time.Duration, j *Job, outcome, reason string) {
	if e := p.periodic.of(j); e != nil {
		p.periodic.note(p.clock.wall(now), e, j, outcome, reason)
	}
}

// noteRunEnd records the end of a job if it is a run. An end from before the load is recorded already, or lost.
func (p *Producer) noteRunEnd(now time.Duration, j *Job) {
	e, wall := p.periodic.of(j), p.clock.wall(now)
	switch {
	case e == nil || j.state == jobStored:
	case !j.dropped:
		p.periodic.noteSuccess(wall, e, j, now-j.storedAt())
	case j.replaced() && j.token == 0 && j.runs == nil:
		p.periodic.noteSkip(wall, e, slices.ContainsFunc(slices.Collect(p.keys.unfinished(j.uniqueKey())), func(elder *Job) bool {
			return elder.StoreSequence < j.StoreSequence && p.mayRun(elder) && now-elder.storedAt() < 2*e.state.Took
		}))
	case j.replaced() && j.state == jobDelayed && j.mayHaveInherited(): // the handler has asked for the pause
		p.periodic.noteSkip(wall, e, true)
	case j.replaced() || !j.canceled || j.readRuns().canceledSpared: // its last failure is its outcome
	case p.clock.hasExpired(now, j):
		p.noteRun(now, j, job.RunExpired, "")
	default:
		p.noteRun(now, j, job.RunCanceled, "")
	}
}

// Entries describes at most limit periodic entries in the order of their names. It leaves out the names that lack a
// prefix, and those up to after.
func (p *Producer) Entries(now time.Duration, prefix, after string, limit int) []job.Periodic {
	all, names := []job.Periodic{}, p.periodic.names()
	first, _ := slices.BinarySearch(names, max(prefix, after+"\x00"))
	for _, name := range names[first:] {
		if len(all) == limit || !strings.HasPrefix(name, prefix) {
			break
		}
		if described, ok := p.Entry(now, name); ok {
			all = append(all, described)
		}
	}
	for _, e := range p.periodic.invalid {
		if e.name > after && strings.HasPrefix(e.name, prefix) && p.periodic.get(e.name) == nil {
			all = append(all, e.describe())
		}
	}
	slices.SortFunc(all, func(a, b job.Periodic) int { return strings.Compare(a.Name, b.Name) })
	return all[:min(len(all), limit)]
}

// Entry describes a periodic entry, and reports whether there is one with that name.
func (p *Producer) Entry(now time.Duration, name string) (job.Periodic, bool) {
	e := p.periodic.get(name)
	if e == nil {
		invalid := invalidEntry{name, p.periodic.invalid.get(name)}
		return invalid.describe(), invalid.text != ""
	}
	s, f := &e.state, p.periodic.faultOf(p.clock.wall(now), e)
	described := job.Periodic{
		Name: name, Schedule: e.Schedule, Manifest: e.Manifest, Kind: e.Options.Kind, Lane: e.lane.name, Next: e.next,
		LastOutcome: s.LastOutcome, LastSuccess: s.LastSuccess, FailingSince: e.failingSince(p.clock.wall(now), f), Skipped: s.Skipped,
		Fault: f.text, Warning: e.series.Warning(),
	}
	for j := range p.keys.unfinished(job.PeriodicKeyPrefix + name) {
		if j.state == jobDispatched {
			described.Running = j.ID
		} else if described.Waiting == "" {
			described.Waiting = j.ID
		}
	}
	return described, true
}

package core

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// scriptRecords has the records of the commits that a transcript has answered without an error.
type scriptRecords struct {
	tags    map[string]StoredTag
	entries map[string]StoredEntry
}

func (r *scriptRecords) write(o *QueueOperation) {
	if o == nil {
		return
	}
	if r.tags == nil {
		r.tags, r.entries = map[string]StoredTag{}, map[string]StoredEntry{}
	}
	for _, c := range o.Tags {
		if r.tags[c.Name] = c.StoredTag; c.Gone {
			delete(r.tags, c.Name)
		}
	}
	for _, c := range o.Entries {
		if r.entries[c.Name] = c.StoredEntry; c.Removed {
			delete(r.entries, c.Name)
		}
	}
}

func (r *scriptRecords) addTo(state QueueState) QueueState {
	state.Tags, state.Entries = slices.Collect(maps.Values(r.tags)), slices.Collect(maps.Values(r.entries))
	return state
}

func describeRecords(o *QueueOperation) (s string) {
	for _, c := range o.Tags {
		s += fmt.Sprintf(" tag=%s[outcomes=%d", c.Name, c.Outcomes)
		if c.Sweep > 0 {
			s += fmt.Sprintf(" sweep=%d", c.Sweep)
		}
		if c.Gone {
			s += " gone"
		}
		s += "]"
	}
	for _, c := range o.Entries {
		if c.Removed {
			s += " remove-entry=" + c.Name
		} else {
			s += fmt.Sprintf(" entry=%s[last=%s]", c.Name, sinceZero(c.State.Last))
		}
	}
	return s
}

func sinceZero(t time.Time) time.Duration { return t.Sub(time.Unix(0, 0)) }

// changeEntry returns the error or the id of a run. The command manifest lists one entry, or none.
func (s *producerScript) changeEntry(a args) (answer string) {
	e := &Entry{
		Schedule: job.Schedule{Every: job.Duration(a.duration("every", 0))}, Manifest: a.d.Cmd == "manifest", Lifetime: a.duration("lifetime", 0),
		Payload: Payload{TypeURL: "job", Value: make([]byte, a.num("size", 0))},
	}
	var err error
	switch a.d.Cmd {
	case "schedule":
		e.Name = a.first()
		err = s.p.PutEntry(s.now, e)
	case "unschedule":
		err = s.p.RemoveEntry(s.now, a.first())
	case "run-now":
		answer, err = s.p.RunEntry(s.now, a.first())
	default:
		c := s.p.cfg
		t := Tuning{RetryInterval: c.RetryInterval, StoreAhead: c.StoreAhead, FirstBackoff: c.FirstBackoff, LastBackoff: c.LastBackoff, Periodic: []*Entry{}}
		if len(a.keys()) > 0 {
			e.Name, t.Periodic = a.first(), []*Entry{e}
		}
		s.p.Tune(s.now, t)
	}
	if err != nil {
		return err.Error()
	}
	return answer
}

func (s *producerScript) entries() string {
	var b strings.Builder
	for _, e := range s.p.Entries(s.now, "", "", 10) {
		fmt.Fprintf(&b, "%s: next=%s running=%q waiting=%q last=%q skipped=%d failing=%v\n",
			e.Name, sinceZero(e.Next), e.Running, e.Waiting, e.LastOutcome.Outcome, e.Skipped, !e.FailingSince.IsZero())
	}
	return b.String()
}

// outcomes shows what the controller has of a tag.
func (s *producerScript) outcomes(tag string) string {
	var b strings.Builder
	part, n := s.p.Tagged(tag, s.p.All()), s.p.CountByTag(tag)
	fmt.Fprintf(&b, "unfinished=%d dead=%d confirmed=%d dropped=%d cut=%v\n", n.Scheduled+n.Waiting+n.Running+n.Delayed, n.Dead, n.Confirmed, n.Dropped, part.Cut)
	for _, o := range part.Kept {
		fmt.Fprintf(&b, "%s %s%s\n", o.ID, o.Describe().State, describeResult(o.Result))
	}
	for _, j := range part.Held {
		fmt.Fprintf(&b, "%s %s\n", j.ID, j.Phase())
	}
	return b.String()
}

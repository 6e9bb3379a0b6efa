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
	tags    MemoryTags
	entries map[string]StoredEntry
}

func (r *scriptRecords) write(o *QueueOperation) {
	if o == nil {
		return
	}
	if r.tags.Write(o.Tags); r.entries == nil {
		r.entries = map[string]StoredEntry{}
	}
	for _, c := range o.Entries {
		if r.entries[c.Name] = c.StoredEntry; c.Removed {
			delete(r.entries, c.Name)
		}
	}
}

func (r *scriptRecords) addTo(state QueueState) QueueState {
	state.Tags, state.TagBytes = r.tags.Read(&TagRead{Names: slices.Sorted(maps.Keys(r.tags.tags))}).Tags, r.tags.Bytes
	state.Entries = slices.Collect(maps.Values(r.entries))
	return state
}

func describeRead(o *QueueOperation) string {
	s := fmt.Sprintf("ReadTags operation=%d %v", o.Number, o.Read.Names)
	for shelf, asked := range o.Read.Reviews {
		if asked.Until != 0 {
			s += " reviews=" + shelfNames[shelf]
		}
	}
	return s
}

var shelfNames = [...]string{"recent", "spare", "marks"}

func describeSet(c *SetChange) string {
	s := fmt.Sprintf(" set=%s/%d[outcomes=%d", c.Tag, c.Number, c.Outcomes)
	if c.Closed != 0 {
		s += " closed"
	}
	if c.Sweep > 0 {
		s += fmt.Sprintf(" sweep=%d", c.Sweep)
	}
	if c.Gone {
		return s + " gone]"
	}
	return s + " " + shelfNames[c.Shelf] + "]"
}

func describeRecords(o *QueueOperation) (s string) {
	if o.Tags != nil {
		for _, c := range o.Tags.Sets {
			s += describeSet(c)
		}
		for _, c := range o.Tags.Joins {
			if !c.Gone {
				s += fmt.Sprintf(" join@%d=%v", c.Sequence, c.Ranges)
			}
		}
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
		Payload: Payload{TypeURL: "job", Value: make([]byte, a.num("size", 0))}, Options: job.Options{After: a.str("joins", "")},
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

// serveTags answers reads of tags and commits without new jobs, until the controller asks for no more.
func (s *producerScript) serveTags() {
	for o := s.p.storage.underWay.operation; o != nil; o = s.p.storage.underWay.operation {
		if o.Read != nil {
			s.p.TagsRead(s.now, s.p.session, o.Number, new(s.records.tags.Read(o.Read)), nil, 777)
		} else {
			s.records.write(o)
			s.p.Committed(s.now, s.p.session, o.Number, nil, nil, 777)
		}
	}
}

// outcomes shows the counts of a tag, and the outcomes that a job reads.
func (s *producerScript) outcomes(tag, join string) string {
	if !s.p.LoadTag(s.now, tag) {
		return ""
	}
	var b strings.Builder
	n := s.p.CountByTag(tag)
	fmt.Fprintf(&b, "unfinished=%d dead=%d confirmed=%d dropped=%d\n", n.Scheduled+n.Waiting+n.Running+n.Delayed, n.Dead, n.Confirmed, n.Dropped)
	sets, err := s.p.SetsOf(tag, join)
	if err != nil {
		fmt.Fprintln(&b, err)
	}
	for sets.Sets > 0 {
		part := s.p.Tagged(tag, sets, s.p.All())
		for _, o := range slices.Concat(part.Kept, s.records.tags.Outcomes(part.Set, part.Span)) {
			fmt.Fprintf(&b, "%s %s%s\n", o.ID, o.State, describeResult(o.Result))
		}
		for _, j := range part.Held {
			fmt.Fprintf(&b, "%s %s\n", j.ID, j.Phase())
		}
		sets = part.Rest
	}
	return b.String()
}

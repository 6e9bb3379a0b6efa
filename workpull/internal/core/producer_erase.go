package core

import (
	"slices"
	"strings"
	"time"

	"github.com/workpull/operator/job"
)

// Erase cancels a job, and has its record keep only its id and its end. It has no effect once that record is made.
func (p *Producer) Erase(now time.Duration, j *Job) {
	if p.stopped || j.state == jobStored || j.state >= jobEnding || j.erased() {
		return
	}
	j.editRuns().erased = true
	p.storage.discardRuns(j)
	p.storage.markUnsaved(j)
	p.cancel(now, j)
	p.lanes.noteGivenUp(j)
	p.pump(now)
}

func (j *Job) erased() bool { return j.runs != nil && j.runs.erased }

// EntriesOf returns the names of the periodic entries whose runs have the group, tag, kind and lane of a filter.
func (p *Producer) EntriesOf(f *job.Filter) (names []string) {
	for name, e := range p.periodic.byName {
		if !e.removed && f.Matches(&job.Info{Options: e.Options, Lane: e.lane.name}) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// EntryWithReasonOf returns the name of the periodic entry that shows the error of a job, or "".
func (p *Producer) EntryWithReasonOf(id string) string {
	name, _, _ := strings.Cut(id, "@")
	if e := p.periodic.get(name); e == nil || e.state.LastOutcome.ID != id || e.state.LastOutcome.Reason == "" {
		return ""
	}
	return name
}

// EraseReason removes the error of a job from its periodic entry.
func (p *Producer) EraseReason(now time.Duration, id string) {
	if name := p.EntryWithReasonOf(id); name != "" {
		p.periodic.eraseReason(p.periodic.get(name))
		p.pump(now)
	}
}

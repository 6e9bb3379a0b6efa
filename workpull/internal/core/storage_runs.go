package core

import (
	"slices"

	"github.com/workpull/operator/workpull/internal/ended"
)

const (
	// pendingRunBytes bounds the runs that wait for a commit. From half of it on, they lose their logs.
	pendingRunBytes = 2 << 20
	// runBytes is about the memory of a run beside its texts.
	runBytes = 256
)

func (s *storage) addRun(r ended.Run) {
	if s.runBytes >= pendingRunBytes/2 {
		r.Log = ""
	}
	if s.runBytes < pendingRunBytes {
		s.runs, s.runBytes, s.tidies = append(s.runs, r), s.runBytes+runBytes+len(r.Reason)+len(r.Log), true
	}
}

func (s *storage) discardRuns(j *Job) {
	s.runs = slices.DeleteFunc(s.runs, func(r ended.Run) bool { return r.Sequence == j.StoreSequence })
}

package core

import (
	"reflect"

	table "github.com/workpull/operator/internal/lanes"
)

// pastLanes keeps the lanes that the queue shall store for the next controller. They share the record of the starts.
type pastLanes struct {
	memory           table.Memory
	enabled, unsaved bool
	changed          bool // since the load
	refused          bool // the queue had no room for the record, so the next tick offers it again
}

// load notes what the queue has.
func (s *pastLanes) load(stored table.Memory) { *s = pastLanes{memory: stored, enabled: true} }

func (s *pastLanes) set(memory table.Memory) {
	if s.enabled && !reflect.DeepEqual(memory, s.memory) {
		s.memory, s.unsaved, s.changed = memory, true, true
	}
}

// save returns the lanes for a write.
func (s *pastLanes) save() table.Memory {
	s.unsaved, s.refused = false, false
	return s.memory
}

// refuse notes that the queue has not taken the last write.
func (s *pastLanes) refuse() { s.refused = s.changed }

func (s *pastLanes) tick() { s.unsaved = s.unsaved || s.refused }

package pebble

import (
	"errors"
	"sync"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// listener tells what Pebble meets in the background.
func (s *store) listener() *pebble.EventListener {
	log := s.log
	var failures, stalls seldom
	return &pebble.EventListener{
		BackgroundError: func(err error) {
			if !s.opened.Load() && errors.Is(err, syscall.ENOSPC) {
				select {
				case s.noRoom <- explain(s.dir, err):
				default:
				}
			}
			if failures.begin() {
				log.Error(err, "Pebble cannot write or merge a table; retrying", "directory", s.dir)
			}
		},
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			log.Error(info.Details, "A table is corrupt", "directory", s.dir, "path", info.Path)
		},
		TableCreated: func(info pebble.TableCreateInfo) {
			if s.mergePause != nil && info.Reason == "compacting" {
				s.mergePause()
			}
		},
		WriteStallBegin: func(info pebble.WriteStallBeginInfo) {
			if stalls.begin() {
				log.Info("Writes are stalled until tables are written", "directory", s.dir, "reason", info.Reason)
			}
		},
		WriteStallEnd: func() {
			if stalls.end() {
				log.Info("Writes have resumed", "directory", s.dir)
			}
		},
	}
}

// seldomPause is the least time between two log lines about a repeating event.
const seldomPause = time.Minute

// seldom tells the first of what may happen many times a second.
type seldom struct {
	mu   sync.Mutex
	told time.Time
	on   bool // its end was not told yet
}

func (s *seldom) begin() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.told.IsZero() && time.Since(s.told) < seldomPause {
		return false
	}
	s.told, s.on = time.Now(), true
	return true
}

func (s *seldom) end() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	was := s.on
	s.on = false
	return was
}

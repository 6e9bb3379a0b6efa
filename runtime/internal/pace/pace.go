// Package pace bounds the rate of log lines.
package pace

import (
	"sync"
	"time"

	"k8s.io/utils/clock"
)

const (
	// Interval is the time between two log lines of one kind.
	Interval = time.Minute
	// maxKinds bounds the kinds that are logged in one interval. Some are named
	// by clients.
	maxKinds = 20
)

// Log bounds how often a log reports what others do repeatedly.
type Log struct {
	clock clock.PassiveClock

	mu    sync.Mutex
	kinds map[string]*logged
}

// logged is when a line of a kind was last written, and how many were not since.
type logged struct {
	at       time.Time
	unlogged int
}

// New returns a Log that has passed no line.
func New(c clock.PassiveClock) *Log {
	return &Log{clock: c, kinds: map[string]*logged{}}
}

// Pass reports whether a line of this kind is to be written now, and how many
// like it were not written since the last one.
func (p *Log) Pass(kind string) (unlogged int, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.clock.Now()
	if last := p.kinds[kind]; last != nil {
		if now.Sub(last.at) < Interval {
			last.unlogged++
			return 0, false
		}
		unlogged = last.unlogged
		delete(p.kinds, kind)
	}
	if len(p.kinds) >= maxKinds {
		for other, last := range p.kinds {
			if now.Sub(last.at) >= Interval {
				delete(p.kinds, other)
			}
		}
	}
	if len(p.kinds) >= maxKinds {
		return 0, false
	}
	p.kinds[kind] = &logged{at: now}
	return unlogged, true
}

package pebble

import "sync"

// keptLogs postpones the removal of logs while Pebble opens a store. Pebble may remove the logs that it has replayed
// before it creates the next one. After a crash in between, the store would look as if its log had been lost.
type keptLogs struct {
	mu     sync.Mutex
	opened bool
	names  []string
}

// keep reports whether the removal of a log is postponed.
func (k *keptLogs) keep(name string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.opened {
		k.names = append(k.names, name)
	}
	return !k.opened
}

// release returns the logs that must be removed now that the store has its next one.
func (k *keptLogs) release() []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.opened = true
	return k.names
}

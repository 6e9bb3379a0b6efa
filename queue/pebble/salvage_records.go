package pebble

import (
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// recordInventory finds the latest write of each record among the writes of a store.
type recordInventory struct {
	byKey map[string]recordTrace // by the row's key
	swept []sweptRange
	// flushed counts the commits that the tables have, and logged those up to the one that is being read in a log. Pebble
	// keeps old logs for reuse. Their writes would pass for the latest, because a merged table forgets the order of its own.
	flushed, logged uint64
	latest          tally
}

// recordTrace is the latest write of a record.
type recordTrace struct {
	order uint64
	size  int // of its row, or zero if it was removed
}

// sweptRange is the removal of the rows from a key up to before another.
type sweptRange struct {
	from, to string
	order    uint64
}

// note takes a write of a record or of the tally. Those of the tables come first.
func (v *recordInventory) note(w *write) {
	switch {
	case w.key[0] == tagTally:
		v.noteTally(w)
	case w.inLog && v.logged <= v.flushed:
	case w.kind == pebble.InternalKeyKindRangeDelete:
		v.swept = append(v.swept, sweptRange{string(w.key), string(w.value), w.order})
	case w.order < v.byKey[string(w.key)].order:
	case w.sets():
		v.byKey[string(w.key)] = recordTrace{w.order, len(w.key) + len(w.value)}
	default:
		v.byKey[string(w.key)] = recordTrace{order: w.order}
	}
}

func (v *recordInventory) noteTally(w *write) {
	t, err := decodeTally(w.value)
	if err != nil {
		return
	}
	if v.logged = t.commits; !w.inLog {
		v.flushed = max(v.flushed, t.commits)
	}
	if t.commits >= v.latest.commits {
		v.latest = t
	}
}

// keepStored leaves only the records that were not removed, and returns their number.
func (v *recordInventory) keepStored() int {
	maps.DeleteFunc(v.byKey, func(_ string, t recordTrace) bool { return t.size == 0 })
	keys := slices.Sorted(maps.Keys(v.byKey))
	for _, r := range v.swept {
		first, _ := slices.BinarySearch(keys, r.from)
		for i := first; i < len(keys) && keys[i] < r.to; i++ {
			if v.byKey[keys[i]].order < r.order {
				delete(v.byKey, keys[i])
			}
		}
	}
	return len(v.byKey)
}

// bytes returns the size of the records' rows.
func (v *recordInventory) bytes() (sum uint64) {
	for _, t := range v.byKey {
		sum += uint64(t.size)
	}
	return sum
}

// take reports whether a write is the latest of a stored record. It does so once for each record.
func (v *recordInventory) take(w *write) bool {
	t, ok := v.byKey[string(w.key)]
	if !ok || t.order != w.order || !w.sets() {
		return false
	}
	delete(v.byKey, string(w.key))
	return true
}

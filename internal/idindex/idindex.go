// Package idindex finds values by the job id that each contains. A Go map would store each id a second time, double its
// size when it grows, and never shrink. In a growing index, a pointer takes 14 to 17 bytes.
package idindex

import (
	"hash/maphash"
	"iter"
)

// Keyed is a value with an id, which must not change while the value is in an index.
type Keyed interface{ Key() string }

// tables is the number of parts of an index. Each is resized alone, which divides the pause and the memory of a copy.
const tables = 16

// Index is a set of values with distinct ids. The zero value is empty. Like a map, it allows concurrent reads but no concurrent change.
type Index[V Keyed] struct {
	seed   maphash.Seed // random, because clients choose the ids
	tables []table[V]
}

// WithRoom returns an index that has room for about n values.
func WithRoom[V Keyed](n int) Index[V] {
	x := Index[V]{seed: maphash.MakeSeed(), tables: make([]table[V], tables)}
	for i := range x.tables {
		x.tables[i].resize(n / tables)
	}
	return x
}

// Len returns the number of values.
func (x *Index[V]) Len() (n int) {
	for i := range x.tables {
		n += x.tables[i].length
	}
	return n
}

// Get returns the value with an id, or the zero value.
func (x *Index[V]) Get(id string) (none V) {
	if x.tables == nil {
		return none
	}
	t, hash := x.locate(id)
	if slot, found := t.find(hash, id); found {
		return t.values[slot]
	}
	return none
}

// Put adds a value, or replaces the one with its id.
func (x *Index[V]) Put(value V) {
	if x.tables == nil {
		*x = WithRoom[V](0)
	}
	t, hash := x.locate(value.Key())
	t.put(hash, value)
}

// Delete removes the value with an id, if there is one.
func (x *Index[V]) Delete(id string) {
	if x.tables == nil {
		return
	}
	t, hash := x.locate(id)
	if slot, found := t.find(hash, id); found {
		t.remove(slot)
	}
}

// All yields the values in a random order. The index must not change meanwhile.
func (x *Index[V]) All() iter.Seq[V] {
	return func(yield func(V) bool) {
		for i := range x.tables {
			for slot, hash := range x.tables[i].hashes {
				if hash != 0 && !yield(x.tables[i].values[slot]) {
					return
				}
			}
		}
	}
}

// locate returns the table of an id, and its hash there, which is not 0.
func (x *Index[V]) locate(id string) (*table[V], uint32) {
	hash := maphash.String(x.seed, id)
	return &x.tables[hash%tables], uint32(hash>>32) | 1
}

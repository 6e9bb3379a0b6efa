package idindex

// These are percentages of used slots. Above fullLoad or below sparseLoad, a table is resized to usualLoad.
const sparseLoad, usualLoad, fullLoad = 15, 70, 85

// A table has at least leastSlots. Up to keptSlots it does not shrink, because each batch of jobs would make it grow again.
const leastSlots, keptSlots = 4, 512

// table is a hash table with linear probing. One slot is always free.
type table[V Keyed] struct {
	hashes []uint32 // 0 marks a free slot
	values []V
	length int
}

func (t *table[V]) put(hash uint32, value V) {
	if 100*(t.length+1) > fullLoad*len(t.hashes) {
		t.resize(t.length + 1)
	}
	slot, found := t.find(hash, value.Key())
	if !found {
		t.length++
	}
	t.hashes[slot], t.values[slot] = hash, value
}

// remove frees a slot. A search ends at a free slot, so a later value whose search passes this slot moves into it.
func (t *table[V]) remove(free int) {
	for slot := t.next(free); t.hashes[slot] != 0; slot = t.next(slot) {
		if t.distance(t.home(t.hashes[slot]), slot) >= t.distance(free, slot) {
			t.hashes[free], t.values[free] = t.hashes[slot], t.values[slot]
			free = slot
		}
	}
	var none V
	t.hashes[free], t.values[free] = 0, none
	if t.length--; 100*t.length < sparseLoad*len(t.hashes) && len(t.hashes) > keptSlots {
		t.resize(t.length)
	}
}

// find returns the slot that has an id, or else the free slot for it.
func (t *table[V]) find(hash uint32, id string) (slot int, found bool) {
	for slot = t.home(hash); t.hashes[slot] != 0; slot = t.next(slot) {
		if t.hashes[slot] == hash && t.values[slot].Key() == id {
			return slot, true
		}
	}
	return slot, false
}

// home returns the slot at which a search begins. It ascends with the hash, so resize reads and writes memory in order.
func (t *table[V]) home(hash uint32) int { return int(uint64(hash) * uint64(len(t.hashes)) >> 32) }

func (t *table[V]) next(slot int) int {
	if slot++; slot == len(t.hashes) {
		return 0
	}
	return slot
}

func (t *table[V]) distance(from, to int) int {
	if to < from {
		to += len(t.hashes)
	}
	return to - from
}

// resize moves the values to a table that n values fill to usualLoad.
func (t *table[V]) resize(n int) {
	hashes, values, slots := t.hashes, t.values, max(leastSlots, 100*n/usualLoad)
	t.hashes, t.values = make([]uint32, slots), make([]V, slots)
	for from, hash := range hashes {
		if hash == 0 {
			continue
		}
		slot := t.home(hash)
		for t.hashes[slot] != 0 {
			slot = t.next(slot)
		}
		t.hashes[slot], t.values[slot] = hash, values[from]
	}
}

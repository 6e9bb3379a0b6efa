package core

import "math/bits"

// positionSet is a set of bindings. It is a bitmap over their positions in registration order, with a summary
// bitmap above it. So the next member after any position is found in a few word operations, however many there are.
type positionSet struct {
	words   []uint64 // bit s%64 of word s/64: position s is in the set
	summary []uint64 // bit w%64 of summary w/64: words[w] is not zero
	length  int
}

func (e *positionSet) grow(position int) {
	for len(e.words) <= position/64 {
		e.words = append(e.words, 0)
	}
	for len(e.summary) <= position/64/64 {
		e.summary = append(e.summary, 0)
	}
}

// put adds or removes a position.
func (e *positionSet) put(position int, in bool) {
	switch {
	case in == e.has(position):
	case in:
		e.add(position)
	default:
		e.remove(position)
	}
}

func (e *positionSet) has(position int) bool {
	return position>>6 < len(e.words) && e.words[position>>6]&(1<<(position&63)) != 0
}

func (e *positionSet) empty() bool { return e.length == 0 }

// add and remove are for put, which calls them only for a change.
func (e *positionSet) add(position int) {
	e.grow(position)
	e.length++
	w := position / 64
	e.words[w] |= 1 << (position % 64)
	e.summary[w/64] |= 1 << (w % 64)
}

func (e *positionSet) remove(position int) {
	w := position / 64
	e.length--
	e.words[w] &^= 1 << (position % 64)
	if e.words[w] == 0 {
		e.summary[w/64] &^= 1 << (w % 64)
	}
}

// next returns the first position in the set at or after from, and wraps around at the end. It reports false if the set
// is empty.
func (e *positionSet) next(from int) (position int, ok bool) {
	if s, found := e.seek(from); found {
		return s, true
	}
	return e.seek(0)
}

// seek is like next, but does not wrap around.
func (e *positionSet) seek(from int) (int, bool) {
	w := from / 64
	if w >= len(e.words) {
		return 0, false
	}
	if rest := e.words[w] >> (from % 64); rest != 0 {
		return from + bits.TrailingZeros64(rest), true
	}
	w++
	for s := w / 64; s < len(e.summary); s++ {
		word := e.summary[s]
		if s == w/64 {
			word = word >> (w % 64) << (w % 64)
		}
		if word != 0 {
			w = s*64 + bits.TrailingZeros64(word)
			return w*64 + bits.TrailingZeros64(e.words[w]), true
		}
	}
	return 0, false
}

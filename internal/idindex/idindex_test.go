package idindex

import (
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

type entry struct {
	id      string
	version int
}

func (e entry) Key() string { return e.id }

// Each id has one of a few hashes, so searches collide and wrap around the table's end.
func TestATableWithCollisionsAnswersAsAMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		hashes := rapid.SliceOfN(rapid.SampledFrom([]uint32{1, 1 << 29, 1 << 31, 7 << 29, 1<<32 - 1}), 1, 20).Draw(t, "hashes")
		var got table[entry]
		got.resize(0)
		want := map[int]entry{}
		for version := range 100 {
			n := rapid.IntRange(0, len(hashes)-1).Draw(t, "id")
			if slot, found := got.find(hashes[n], strconv.Itoa(n)); found && rapid.Bool().Draw(t, "remove") {
				got.remove(slot)
				delete(want, n)
			} else {
				want[n] = entry{strconv.Itoa(n), version}
				got.put(hashes[n], want[n])
			}
			for n, hash := range hashes {
				if slot, _ := got.find(hash, strconv.Itoa(n)); got.values[slot] != want[n] || got.length != len(want) {
					t.Fatalf("found %v among %d, wanted %v among %d", got.values[slot], got.length, want[n], len(want))
				}
			}
		}
	})
}

func TestAnIndexGrowsAndShrinksWithItsValues(t *testing.T) {
	const n = 30_000
	var x Index[entry]
	slots := func() (sum int) {
		for _, table := range x.tables {
			sum += len(table.values)
		}
		return sum
	}
	x.Delete("0")
	require.Zero(t, x.Get("0"))
	for i := range n {
		x.Put(entry{strconv.Itoa(i), i})
	}
	require.Equal(t, n, x.Len())
	require.Less(t, slots(), n*3/2)

	left := map[int]entry{}
	for i := range n {
		id := strconv.Itoa(i)
		require.Equal(t, entry{id, i}, x.Get(id))
		if i%300 == 0 {
			left[i] = x.Get(id)
			continue
		}
		x.Delete(id)
		x.Delete(id)
		require.Zero(t, x.Get(id))
	}
	require.ElementsMatch(t, slices.Collect(maps.Values(left)), slices.Collect(x.All()))
	require.LessOrEqual(t, slots(), tables*keptSlots)
}

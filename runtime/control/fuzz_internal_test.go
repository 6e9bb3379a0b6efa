package control

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/workpull/operator/runtime/control/controlpb"
)

// FuzzUpdates checks that every snapshot of a stream has its workers in order, and within the bounds.
func FuzzUpdates(f *testing.F) {
	encode := func(d delta, version uint64) []byte {
		data, err := proto.Marshal(slices.Collect(d.updates(version, version-1))[0])
		require.NoError(f, err)
		return data
	}
	f.Add(encode(delta{changed: []Worker{{Identity: "a", InFlight: 1}, {Identity: "c", RunningID: "7"}}}, 1),
		encode(delta{changed: []Worker{{Identity: "b"}}, gone: []string{"c"}, state: Snapshot{InSources: 3, Rates: Rates{ArrivalRate: new(0.5)}}}, 2))
	f.Fuzz(func(t *testing.T, first, second []byte) {
		var a assembly
		for _, data := range [][]byte{first, second} {
			var update controlpb.Update
			if proto.Unmarshal(data, &update) != nil {
				return
			}
			snapshot, err := a.add(&update)
			if err != nil {
				return
			} else if snapshot == nil {
				continue
			}
			again, err := decodeState(encodeState(snapshot))
			require.NoError(t, err)
			again.Workers = snapshot.Workers
			require.Empty(t, compare(snapshot, &again))
			last := ""
			for _, w := range snapshot.Workers {
				require.Greater(t, w.Identity, last)
				require.LessOrEqual(t, max(len(w.Identity), len(w.Pod), len(w.Host)), maxIdentity)
				require.LessOrEqual(t, len(w.RunningID), maxText)
				last = w.Identity
			}
		}
	})
}

package postgres

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzSerializedQueue checks that a queue which was read can be written and read again, with the same flow.
func FuzzSerializedQueue(f *testing.F) {
	f.Add(`{"url":"postgres://u@h/db?sslmode=disable","flow":"shop/jobs","loadBudget":1}`)
	f.Fuzz(func(t *testing.T, text string) {
		var first, second Queue
		if first.UnmarshalBinary([]byte(magic+text)) != nil {
			return
		}
		data, err := first.MarshalBinary()
		require.NoError(t, err)
		require.NoError(t, second.UnmarshalBinary(data))
		require.Equal(t, first.address.flow, second.address.flow)
		require.Equal(t, first.budget, second.budget)
	})
}

package joboption_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
)

// FuzzStoredOptions checks that valid options which were loaded survive another round trip.
func FuzzStoredOptions(f *testing.F) {
	f.Add([]byte(`{"timeout":"30s","runAt":"2027-02-01T08:00:00Z","deadline":"2027-02-01T11:00:00+01:00","maxAttempts":3,"priority":"high","group":"a"}`))
	f.Fuzz(func(t *testing.T, stored []byte) {
		o, err := joboption.Decode(stored)
		if err == nil {
			o, err = joboption.Normalize(o, time.Unix(1.8e9, 0))
		}
		if err != nil {
			return
		}
		stored, err = joboption.Encode(o)
		require.NoError(t, err)
		again, err := joboption.Decode(stored)
		require.NoError(t, err)
		for _, option := range joboption.All() {
			require.Equal(t, option.Text(o), option.Text(again), option.Field)
		}
	})
}

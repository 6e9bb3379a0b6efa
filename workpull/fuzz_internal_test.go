package workpull

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
)

// FuzzCursor checks that a producer without jobs refuses every cursor, as the client's mistake.
func FuzzCursor(f *testing.F) {
	empty := cursor{}
	c, err := parseCursor(job.Filter{}, empty)
	require.NoError(f, err)
	c.Last = 9
	f.Add(c.String())
	f.Fuzz(func(t *testing.T, after string) {
		_, err := parseCursor(job.Filter{After: after}, empty)
		require.Equal(t, after != "", errors.As(err, new(*job.FilterError)))
	})
}

// FuzzJobProgress checks that progress which was loaded is valid and survives a round trip.
func FuzzJobProgress(f *testing.F) {
	at := time.Unix(1e9, 0)
	p := JobProgress{}
	p.values.Attempt, p.values.RetryAt, p.values.Failures = 2, &at, []FailedAttempt{{Time: at, Reason: "no"}}
	stored, err := p.MarshalJSON()
	require.NoError(f, err)
	f.Add(stored)
	f.Fuzz(func(t *testing.T, data []byte) {
		loaded, err := DecodeJobProgress("a", data)
		if err != nil {
			return
		}
		require.NoError(t, loaded.check())
		if data, err = loaded.MarshalJSON(); errors.As(err, new(*json.MarshalerError)) {
			return // package time reads zones that it does not write, such as +24:00
		}
		again, err := DecodeJobProgress("a", data)
		require.NoError(t, err)
		require.Equal(t, loaded.Counts(), again.Counts())
		require.True(t, loaded.RetryAt().Equal(again.RetryAt()))
	})
}

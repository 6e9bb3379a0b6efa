package codec

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/job"
	"github.com/workpull/operator/workpull/internal/core"
)

func TestTheProducerCleansProgressAndKeepsTheRestOfTheMessage(t *testing.T) {
	long := strings.Repeat("é", job.MaxProgressBytes)
	for sent, want := range map[*job.Progress]*job.Progress{
		nil:                                nil,
		{Fraction: 0, Text: "\x1b"}:        {Text: " "},
		{Fraction: 0.5, Text: "x" + long}:  {Fraction: 0.5, Text: "x" + long[:job.MaxProgressBytes-2]},
		{Fraction: 50}:                     nil,
		{Fraction: math.NaN(), Text: "no"}: nil,
	} {
		got, ok := DecodeControl(carry(t, EncodeControl(&core.Control{Kind: core.Ack, Confirmed: 7, Progress: sent})))
		require.True(t, ok)
		require.Equal(t, &core.Control{Kind: core.Ack, Confirmed: 7, Progress: want}, got)
	}
}

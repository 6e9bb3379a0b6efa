package dev

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTwoRunsGetNoPortInCommon(t *testing.T) {
	first, second := ports{}, ports{}
	set, err := first.take("A", "B")
	require.NoError(t, err)
	for _, port := range set {
		require.Error(t, second.claim(port), "no process listens yet")
	}
	held := first[set["A"]]
	first.release(set)
	require.Error(t, held.Close(), "it is closed already")
}

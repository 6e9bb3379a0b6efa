package workpull

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestACopyOfAMessageLeavesTheOriginal(t *testing.T) {
	paged, err := NewPagedMessage("a", 1, true)
	require.NoError(t, err)
	original, err := paged.WithOptions([]byte("first"))
	require.NoError(t, err)
	_, err = original.WithOptions([]byte("second"))
	require.NoError(t, err)
	_, err = original.WithProgress(JobProgress{id: "a"})
	require.NoError(t, err)
	require.Equal(t, messageDetails{options: "first"}, original.readDetails())
}

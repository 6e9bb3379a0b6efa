package display

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPlainKeepsWritingAndReplacesControls(t *testing.T) {
	for _, text := range []string{"\u0645\u06cc\u200c\u0631\u0648\u0645", "\U0001F469\u200d\U0001F4BB", "10\u00a0kg", "Rech\u00adnung\u200b", "\uf8ff\U0001FAFF"} {
		require.Equal(t, text, Plain(text, 100))
	}
	require.Equal(t, "ab\uFFFD[2J\uFFFD\uFFFD\uFFFD", Plain("ab\x1b[2J\u202e\u2028\u009b", 100))
}

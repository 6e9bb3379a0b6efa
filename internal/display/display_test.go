package display

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPlainKeepsWritingAndReplacesControls(t *testing.T) {
	for _, text := range []string{"\u0645\u06cc\u200c\u0631\u0648\u0645", "\U0001F469\u200d\U0001F4BB", "10\u00a0kg"} {
		require.Equal(t, text, Plain(text, 100))
	}
	require.Equal(t, "a\uFFFDb\uFFFD[2J\uFFFD\uFFFD\uFFFD", Plain("a\u200db\x1b[2J\u202e\u2028\u009b", 100))
}

package page

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnOutcomeIsGreenOnlyIfTheChangeIsMade(t *testing.T) {
	for raw, want := range map[string][]string{
		"change=redrive&state=dead&count=2":           {"good"},
		"change=redrive&state=dead&count=0&skipped=2": {"warn", "warn"},
		"change=cancel&state=running&count=2":         {""},
		"change=cancel&state=running&count=1&id=a":    nil,
	} {
		q, err := parse("done=1&" + raw)
		require.NoError(t, err)
		var tones []string
		for _, n := range q.Outcome() {
			tones = append(tones, n.Tone)
		}
		require.Equal(t, want, tones, raw)
	}
}

package page

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBodiesAreShownInBoundedSpace(t *testing.T) {
	deep := strings.Repeat("[", 9000) + strings.Repeat("]", 9000)
	for payload, want := range map[string]body{
		`{"a":1.10}`:               {Kind: "JSON", Text: "{\n  \"a\": 1.10\n}"},
		"hello":                    {Kind: "Text", Text: "hello"},
		"\xff":                     {Kind: "Binary", Text: "00000000  ff" + strings.Repeat(" ", 48) + "|.|\n"},
		deep:                       {Kind: "Text", Text: deep},
		strings.Repeat("a", 1<<20): {Kind: "Text", Text: strings.Repeat("a", shownText), Cut: true},
	} {
		want.Bytes = len(payload)
		require.Equal(t, want, bodyOf([]byte(payload)))
	}
}

package console

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

// FuzzLogLine checks that only JSON is rewritten, and that no line of a program is dropped.
func FuzzLogLine(f *testing.F) {
	f.Add(`{"time":"","level":"INFO","msg":"a","stack":"b\nc","n":[1],"text":"d e"}`)
	f.Fuzz(func(t *testing.T, line string) {
		shown := readable(line)
		require.True(t, shown[0] == line || shown[0] != "" && json.Valid([]byte(line)), shown)
	})
}

package joboption_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/workpull/operator/internal/joboption"
	"github.com/workpull/operator/job"
)

func TestTimeoutIsReadFromText(t *testing.T) {
	for text, want := range map[string]string{
		"1s": "1s", " 30s\t": "30s", "90s": "1m30s", "10m": "10m", "60m": "1h", "1.5h": "1h30m", "1h0m10s": "1h0m10s", "1500ms": "1.5s", "168h": "168h",
		"": "", "0": "", "0s": "", "30": "", "999ms": "", "-5s": "", "168h1s": "", "7d": "", "30 s": "", "30s, 1m": "", "PT30S": "", "9999999999h": "",
	} {
		o, ok := joboption.Timeout().Parse(job.Options{}, text, time.Time{})
		if require.Equal(t, want != "", ok, text); ok {
			require.Equal(t, want, joboption.Timeout().Text(o), text)
		}
	}
}

// Queues hold these bytes, so every later release must read them.
func TestStoredFormOfOptions(t *testing.T) {
	const stored = `{"timeout":"1m30s"}`
	options := job.Options{Timeout: job.Duration(90 * time.Second)}
	encoded, err := joboption.Encode(options)
	require.NoError(t, err)
	require.JSONEq(t, stored, string(encoded))
	decoded, err := joboption.Decode([]byte(stored))
	require.NoError(t, err)
	require.Equal(t, options, decoded)

	_, err = joboption.Decode([]byte(`{"timeout":"1s","invented":1}`))
	require.ErrorContains(t, err, `may need a later release: json: unknown field "invented"`)
}

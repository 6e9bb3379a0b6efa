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

func TestOptionsAreReadFromText(t *testing.T) {
	const nine = "2027-03-01T09:00:00Z"
	now := time.Date(2027, 3, 1, 8, 0, 0, 0, time.UTC)
	times := map[string]string{
		nine: nine, " 1h ": nine, "2027-03-01T10:00:00+01:00": nine, "2027-03-01T09:00:00.000Z": nine, "2027-03-01t09:00:00z": nine,
		"2027-03-01 09:00:00+00:00": nine, "2027-03-01T04:00:00-0500": nine, "2027-03-01 11:00:00+02": nine,
		"-1h": "2027-03-01T07:00:00Z", "8784h": "2028-03-01T08:00:00Z", "1900-01-01T00:00:00Z": "1900-01-01T00:00:00Z",
		"": "", "tomorrow": "", "2027-03-01": "", "2027-03-01T09:00:00": "", "1803891600000": "", "30": "", "2d": "", "8784h1s": "",
		"2028-03-01T08:00:01Z": "", "9999-12-31T23:59:59Z": "", "2027-02-30T09:00:00Z": "", "0000-01-01T00:00:00+01:00": "",
	}
	cases := map[string]map[string]string{
		"runAt": times, "startBy": times, "deadline": times,
		"maxAttempts": {"1": "1", "1000": "1000", "0": "", "-1": "", "1001": "", "2.5": "", "": ""},
		"priority":    {"high": "high", "HIGH": "high", "Normal": "normal", "low": "low", "1": "", "urgent": "", "": ""},
	}
	for _, option := range joboption.All() {
		for text, want := range cases[option.Field] {
			o, ok := option.Parse(job.Options{}, text, now)
			if require.Equal(t, want != "", ok, "%s %q", option.Field, text); ok {
				require.Equal(t, want, option.Text(o), text)
			}
		}
	}
}

// Queues hold these bytes, so every later release must read them.
func TestStoredFormOfOptions(t *testing.T) {
	const stored = `{"timeout":"1m30s","runAt":"2027-03-01T09:00:00Z","deadline":"2027-03-01T10:00:00Z","maxAttempts":3,"priority":"high","group":"acme"}`
	at := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	options := job.Options{Timeout: job.Duration(90 * time.Second), RunAt: at, Deadline: at.Add(time.Hour), MaxAttempts: 3, Priority: job.High, Group: "acme"}
	encoded, err := joboption.Encode(options)
	require.NoError(t, err)
	require.JSONEq(t, stored, string(encoded))
	decoded, err := joboption.Decode([]byte(stored))
	require.NoError(t, err)
	require.Equal(t, options, decoded)

	options.Source = `"mails"~0a1b2c3d`
	encoded, err = joboption.Encode(options)
	require.NoError(t, err)
	require.Equal(t, stored+options.Source, string(encoded))
	decoded, err = joboption.Decode(encoded)
	require.NoError(t, err)
	require.Equal(t, options, decoded)

	_, err = joboption.Decode([]byte(`{"timeout":"1s","invented":1}`))
	require.ErrorContains(t, err, `may need a later release: json: unknown field "invented"`)
}

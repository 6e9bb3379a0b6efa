package traces

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"
)

const header = "arrival_seconds,duration_seconds\n"

func open(t *testing.T, text string) (*Trace, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "jobs.csv")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return Open(path)
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("arrival_seconds\tduration_seconds\r\n5\t1.5\r\n7.25\t3\r\n")
	require.NoError(t, err)
	for name, text := range map[string]string{
		"plain":            header + "5,1.5\n7.25,3",
		"in another order": "id, Duration_Seconds, arrival_seconds\nb, 3, 7.25\n\"a,1\", 1.5, 5\n",
		"from Excel":       "\ufeffarrival_seconds;duration_seconds\r\n5;1,5\r\n7,25;3\r\n;\r\n",
		"for Excel":        "sep=,\r\n" + header + "5,1.5\n7.25,3",
		"from an old Mac":  "arrival_seconds,duration_seconds\r5,1.5\r7.25,3\r",
		"UTF-16":           wide,
		"Unix time":        header + "1772438405,1.5\n1772438407.25,3\n",
		"RFC 3339":         header + "2026-03-02T08:00:05Z,1.5\n2026-03-02T09:00:07.25+01:00,3\n",
		"from PostgreSQL":  header + "2026-03-02 08:00:05+00,1.5\n2026-03-02 08:00:07.25,3\n",
	} {
		t.Run(name, func(t *testing.T) {
			trace, err := open(t, text)
			require.NoError(t, err)
			require.Equal(t, []Job{{0, 1500 * time.Millisecond}, {2250 * time.Millisecond, 3 * time.Second}}, trace.Jobs)
		})
	}
}

func TestMistakesAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"":                                  "want a first line with the columns",
		"5,1\n6,1\n":                        `it begins with "5,1"`,
		header:                              "it has no job",
		header + "5,1\nnoon,1\n":            `line 3: arrival_seconds is "noon"`,
		header + "NaN,1\n":                  `line 2: arrival_seconds is "NaN"`,
		header + "5,-1\n":                   `line 2: duration_seconds is "-1"`,
		header + "5,\n":                     `line 2: duration_seconds is ""`,
		header + "5,25,1,5\n":               "line 2: it has 4 cells; want 2",
		header + "0,1\n86400000,1\n":        "over 1000 days; want at most 32, and times in seconds",
		header + strings.Repeat("1", 3<<20): "line 2: it is too long",
	} {
		_, err := open(t, text)
		require.ErrorContains(t, err, want)
	}
	_, err := Open("llm")
	require.ErrorContains(t, err, "want a CSV file, or one of [llm-code")
}

func TestWindowsAreWhole(t *testing.T) {
	for name, want := range map[string][2]int{
		"llm-code": {5740, 91}, "llm-chat": {19366, 82}, "ci-build": {4956, 495}, "ci-mobile": {1409, 263}, "ci-sparse": {63, 3},
	} {
		trace, err := Open(name)
		require.NoError(t, err)
		require.Equal(t, want, [2]int{len(trace.Jobs), trace.MostAtOnce()}, name)
	}
}

func TestOnlyTheMeasuredTimeCounts(t *testing.T) {
	const s = time.Second
	trace := Trace{Jobs: []Job{{0, 5 * s}, {10 * s, 10 * s}, {12 * s, 10 * s}}, From: 10 * s}
	pods := []Pod{{0, 30 * s, true}, {12 * s, 22 * s, false}}
	require.Equal(t, Figures{Cost: 1.5, Mean: 4, Created: 1, Unused: 1}, trace.Measure([]time.Duration{3 * s, 10 * s, 20 * s}, pods, 1))
}

// Package reftest checks in tests that the generated reference matches running code.
package reftest

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	heading = regexp.MustCompile(`^## (.+)`)
	row     = regexp.MustCompile("^\\| `(workpull_\\w+)`<br>(\\w+)([^|]*)\\|(.*)\\|")
	family  = regexp.MustCompile(`^# TYPE (\w+) (\w+)`)
	label   = regexp.MustCompile(`(\w+)="([^"]*)"`)
)

// implied are the labels that the rows omit.
var implied = []string{"namespace", "producer", "pool", "source", "budget", "resource", "le"}

type documented struct{ kind, labels, meaning string }

// RequireMetrics requires that the given sections of the page list exactly the workpull_* metrics in a response of
// /metrics, with their types, their labels, and the values of those labels that have a fixed set.
func RequireMetrics(t testing.TB, page, response string, sections ...string) {
	t.Helper()
	rows := readRows(t, page, sections)
	var served []string
	name := ""
	for line := range strings.Lines(response) {
		if m := family.FindStringSubmatch(line); m != nil && strings.HasPrefix(m[1], "workpull_") {
			name, served = m[1], append(served, m[1])
			require.Contains(t, slices.Sorted(maps.Keys(rows)), name, "%s lacks a metric: run make generate", page)
			require.Equal(t, m[2], rows[name].kind, "type of %s", name)
		}
		if !strings.HasPrefix(line, "workpull_") {
			continue
		}
		for _, pair := range label.FindAllStringSubmatch(line, -1) {
			if slices.Contains(implied, pair[1]) {
				continue
			}
			require.Contains(t, rows[name].labels, "`"+pair[1]+"`", "labels of %s", name)
			if !slices.Contains([]string{"code", "lane", "kind", "name"}, pair[1]) && !strings.HasSuffix(name, "_condition") { // conditions.md has those
				require.Regexp(t, `\b`+regexp.QuoteMeta(pair[2])+`\b`, rows[name].meaning, "the help text of %s lacks a value of %s", name, pair[1])
			}
		}
	}
	require.NotEmpty(t, served)
	require.ElementsMatch(t, slices.Collect(maps.Keys(rows)), served, "%s lists a metric that is not served", page)
}

func readRows(t testing.TB, page string, sections []string) map[string]documented {
	t.Helper()
	text, err := os.ReadFile(page)
	require.NoError(t, err)
	rows, section := map[string]documented{}, ""
	for line := range strings.Lines(string(text)) {
		if m := heading.FindStringSubmatch(line); m != nil {
			section = m[1]
		}
		if m := row.FindStringSubmatch(line); m != nil && slices.Contains(sections, section) {
			rows[m[1]] = documented{kind: m[2], labels: m[3], meaning: m[4]}
		}
	}
	return rows
}
